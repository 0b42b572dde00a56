// People know a blob by its URL, and type its name on another system than the one that stored it.
import { encodeName } from '../engine/volume/blob-name.js'

/**
 * Returns the names that somebody may mean: as given, percent-decoded as in a URL, and with composed or decomposed accents. The first is
 * the name as given. Throws NAME_INVALID and NAME_TOO_LONG.
 */
export function spellingsOf(name: string): Buffer[] {
  const plain = [name, decoded(name)].flatMap((text) => [text, text.replace(/^\//, '')])
  const others = plain.flatMap((text) => [text, text.normalize('NFC'), text.normalize('NFD')])
  return [encodeName(name), ...[...new Set(others)].filter((other) => other !== name).flatMap(encodedIfValid)]
}

function decoded(name: string): string {
  try {
    return decodeURIComponent(name)
  } catch {
    return name
  }
}

function encodedIfValid(name: string): Buffer[] {
  try {
    return [encodeName(name)]
  } catch {
    return []
  }
}
