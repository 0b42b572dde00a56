import {
  countOf,
  exitCodes,
  formatCount,
  formatTable,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  Progress,
  showName,
} from '@backpack/command-line'
import { findName, type NameOnDisk, type NeedleOnDisk } from '../../maintenance/erase/find-name.js'
import { formatVersion, versionMs } from '../../engine/volume/blob-version.js'
import { encodeName } from '../../engine/volume/blob-name.js'
import * as z from 'zod'

const schema = z.object({ directory: pathArgument, name: z.string(), json: z.boolean() })

const meanings: Record<NeedleOnDisk['state'], string> = {
  present: 'the current blob',
  deleted: 'tombstone; contains only the name',
  erased: 'all zeros, except the name',
  old: 'OLD BYTES',
}

export async function runErased(given: unknown, signal: AbortSignal): Promise<number> {
  const { directory, name, json } = parseArguments(schema, given)
  const names = spellingsOf(name)
  const progress = new Progress({ label: 'searching volumes', enabled: !json })
  let found: NameOnDisk
  try {
    found = await findName(directory, names, {
      signal,
      onVolumes: (count) => progress.setTotal(count),
      onVolume: () => progress.advance(),
    })
  } finally {
    progress.stop()
  }
  const old = found.needles.filter(({ state }) => state === 'old')
  const isErased = old.length === 0 && found.unknownBytes === 0
  if (json)
    printJson({
      name,
      erased: isErased,
      unknownBytes: found.unknownBytes,
      needles: found.needles.map(toPlain),
    })
  else print(name, found, old)
  return isErased ? exitCodes.done : exitCodes.failed
}

function toPlain({ version, goneByMs, ...needle }: NeedleOnDisk): object {
  const goneBy = goneByMs === undefined ? undefined : new Date(goneByMs).toISOString()
  return { ...needle, version: formatVersion(version), storedAt: storedAt(version), goneBy }
}

function storedAt(version: bigint): string {
  return new Date(versionMs(version)).toISOString()
}

function print(name: string, { needles, unknownBytes }: NameOnDisk, old: readonly NeedleOnDisk[]): void {
  if (needles.length === 0) printLine(`No volume contains the name ${showName(name)}.`)
  else {
    const headings = ['>volume', '>offset', '>bytes', 'stored at', 'on the disk']
    for (const line of formatTable(
      headings,
      needles.map((needle) => describe(needle, name)),
    ))
      printLine(line)
  }
  if (old.length > 0) printLine(adviceFor(old))
  if (unknownBytes > 0) {
    printLine(
      `${formatCount(unknownBytes)} bytes in damaged parts of volumes may belong to any blob. \`backpack check\` shows where. A store with --erase-after overwrites them.`,
    )
  }
  if (old.length === 0 && unknownBytes === 0 && needles.length > 0) {
    const hasPresent = needles.some(({ state }) => state === 'present')
    printLine(hasPresent ? 'Only the current blob is on the disk.' : 'None of its data remains on the disk.')
  }
}

function describe(needle: NeedleOnDisk, name: string): string[] {
  const { volumeId, offsetBytes, lengthBytes, version, state, isSize = false } = needle
  const other = needle.name === name ? '' : ` (${showName(needle.name)})`
  const places = [isSize ? `sizes/${volumeId}` : volumeId, offsetBytes, lengthBytes].map(String)
  const of = isSize && state === 'present' ? 'a variant of ' : ''
  return [...places, storedAt(version), of + meanings[state] + other]
}

function adviceFor(old: readonly NeedleOnDisk[]): string {
  const times = old.map(({ goneByMs }) => goneByMs)
  const what = `Old bytes are left in ${countOf(old.length, 'place')}.`
  if (times.includes(undefined)) {
    return `${what} Serve the directory with --erase-after 24h, and they are overwritten within this time.`
  }
  const latestMs = Math.max(...times.map((ms) => ms ?? 0))
  const latest = new Date(latestMs).toISOString()
  return latestMs > Date.now()
    ? `${what} The store overwrites them by ${latest}, if it is running.`
    : `${what} The store should have overwritten them by ${latest}. If it has run since then, its log says why it could not.`
}

/**
 * People know a blob by its URL, and type its name on another system than the one that stored it. Returns the names that
 * somebody may mean: as given, percent-decoded as in a URL, and with composed or decomposed accents. The first is the name as
 * given. Throws NAME_INVALID and NAME_TOO_LONG.
 */
function spellingsOf(name: string): Buffer[] {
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
