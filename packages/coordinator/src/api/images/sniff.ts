// Finds the true media type of a file from its bytes, without sharp. It does not prove that the file can be decoded.
import { fileTypeFromBuffer } from 'file-type'

/** The first bytes that are enough for nearly all files. With fewer than all, a raw photo may pass for a TIFF. */
export const sniffBytes = 65_536

/** Decoders and browsers do not distinguish these. */
const synonyms: ReadonlyMap<string, string> = new Map([['image/apng', 'image/png']])

/** Returns undefined for an unknown format. Never throws. */
export async function sniff(bytes: Buffer): Promise<string | undefined> {
  const known = heifTypeOf(bytes) ?? (isSvg(bytes) ? 'image/svg+xml' : undefined)
  if (known !== undefined) return known
  const found = await fileTypeFromBuffer(bytes).catch(() => undefined)
  return found && (synonyms.get(found.mime) ?? found.mime)
}

/** The major brand may be a generic one, in which case only the compatible brands name the codec. */
function heifTypeOf(bytes: Buffer): string | undefined {
  if (bytes.toString('latin1', 4, 8) !== 'ftyp') return undefined
  const brands = bytes.toString('latin1', 8, Math.min(bytes.readUInt32BE(0), 256)).match(/.{4}/gs) ?? []
  for (const brand of brands) {
    if (/^avi[fs]$/.test(brand)) return 'image/avif'
    if (/^he(i[cxms]|v[cxms])$/.test(brand)) return 'image/heic'
  }
  return undefined
}

/** Whether the root element is `svg`. Declarations, comments and a document type may precede it. */
function isSvg(bytes: Buffer): boolean {
  const text = bytes.toString('latin1', 0, sniffBytes)
  if (!/^(\xef\xbb\xbf)?\s*</.test(text)) return false
  for (let at = text.indexOf('<'); at >= 0; at = text.indexOf('<', at)) {
    const start = text.slice(at, at + 64)
    if (!/^<[?!]/.test(start)) return /^<([\w.-]+:)?svg[\s/>]/.test(start)
    if (start.startsWith('<!--')) at = text.indexOf('-->', at)
    else if (start.startsWith('<!ENTITY')) at = endOfEntity(text, at)
    else at++
    if (at < 0) break
  }
  return false
}

/** The value of an entity may contain markup. */
function endOfEntity(text: string, start: number): number {
  const entity = /<(?:[^"'>]|"[^"]*"|'[^']*')*>/y
  entity.lastIndex = start
  return entity.test(text) ? entity.lastIndex : -1
}
