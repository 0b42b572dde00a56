// Finds the true media type of a file from its bytes, without sharp. It does not prove that the file can be decoded.
import { fileTypeFromBuffer } from 'file-type'
import { tiffTypeOf } from './containers/tiff-structure.js'

/** The first bytes that are enough for nearly all files. With fewer than all, a raw photo may pass for a TIFF. */
export const sniffBytes = 65_536

/** The raw formats of cameras. The last stands for all that have no type of their own here. */
export const rawTypes: readonly string[] = [
  'image/x-adobe-dng',
  'image/x-canon-cr2',
  'image/x-canon-cr3',
  'image/x-fujifilm-raf',
  'image/x-nikon-nef',
  'image/x-olympus-orf',
  'image/x-panasonic-rw2',
  'image/x-sony-arw',
  'image/x-dcraw',
]

/** The videos that have a poster. */
export const videoTypes: readonly string[] = ['video/mp4', 'video/quicktime']

/** Decoders and browsers do not distinguish these. */
const synonyms: ReadonlyMap<string, string> = new Map([
  ['image/apng', 'image/png'],
  ['video/x-m4v', 'video/mp4'],
])

/** Returns undefined for an unknown format. Never throws. */
export async function sniff(bytes: Buffer): Promise<string | undefined> {
  const known = heifTypeOf(bytes) ?? tiffOrRawTypeOf(bytes) ?? (isSvg(bytes) ? 'image/svg+xml' : undefined)
  if (known !== undefined) return known
  const found = await fileTypeFromBuffer(bytes).catch(() => undefined)
  return found && (synonyms.get(found.mime) ?? found.mime)
}

/** file-type misses most NEF files, and takes a TIFF with a certain printer tag for ARW. */
function tiffOrRawTypeOf(bytes: Buffer): string | undefined {
  const start = bytes.toString('latin1', 0, 16)
  const beginsWith = (...signatures: string[]) => signatures.some((signature) => start.startsWith(signature))
  if (beginsWith('IIRO', 'IIRS', 'MMOR')) return 'image/x-olympus-orf'
  if (beginsWith('IIU\0')) return 'image/x-panasonic-rw2'
  // Canon's CRW, Sigma's X3F, Minolta's MRW and Phase One's IIQ.
  if (start.startsWith('HEAPCCDR', 6) || beginsWith('FOVb', '\0MRM') || /^II\*\0.{4}IIII/s.test(start))
    return 'image/x-dcraw'
  return beginsWith('II*\0', 'MM\0*') ? tiffTypeOf(bytes) : undefined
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
