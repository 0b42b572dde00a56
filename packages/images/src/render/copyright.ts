// Finds the copyright notice of a picture in EXIF, XMP or IPTC. It is the only part of them that a variant retains. Pure.
import { isUtf8 } from 'node:buffer'

interface Blocks {
  readonly exif?: Buffer | undefined
  readonly xmp?: Buffer | undefined
  readonly iptc?: Buffer | undefined
}

const charactersMax = 500
const exifCopyright = 0x8298
/** Record 2, data set 116. */
const iptcCopyright = Buffer.of(0x1c, 2, 116)
const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" }

/** Never throws. */
export function copyrightIn({ exif, xmp, iptc }: Blocks): string | undefined {
  for (const [block, read] of [
    [exif, inExif],
    [xmp, inXmp],
    [iptc, inIptc],
  ] as const) {
    try {
      const notice =
        block &&
        read(block)
          .replace(/\p{Cc}+/gu, ' ')
          .trim()
      if (notice) return notice.slice(0, charactersMax).toWellFormed()
    } catch {
      // A truncated block is no reason to reject an image.
    }
  }
  return undefined
}

/** The notice is in the first directory. Libraries read it as ASCII, which would lose the © that most notices begin with. */
function inExif(block: Buffer): string {
  const tiff = block.subarray(block.toString('latin1', 0, 4) === 'Exif' ? 6 : 0)
  const numberAt = (at: number, bytes: number) =>
    tiff[0] === 0x49 ? tiff.readUIntLE(at, bytes) : tiff.readUIntBE(at, bytes)
  const directory = numberAt(4, 4)
  for (let entry = 0; entry < numberAt(directory, 2); entry++) {
    const at = directory + 2 + 12 * entry
    if (numberAt(at, 2) !== exifCopyright) continue
    const length = numberAt(at + 4, 4)
    const start = length <= 4 ? at + 8 : numberAt(at + 8, 4)
    return textOf(tiff.subarray(start, start + length))
  }
  return ''
}

function inXmp(block: Buffer): string {
  const start = block.indexOf('<dc:rights>')
  const end = block.indexOf('</dc:rights>')
  const [, notice = ''] =
    start < 0 ? [] : (/<rdf:li[^<>]*>([^<]*)/.exec(block.toString('utf8', start, end)) ?? [])
  return notice.replace(/&(?:#(\w+)|(amp|lt|gt|quot|apos));/g, (_, code: string, name = '') => {
    return entities[name as string] ?? String.fromCodePoint(Number(`0${code}`))
  })
}

function inIptc(block: Buffer): string {
  const at = block.indexOf(iptcCopyright)
  return at < 0 ? '' : textOf(block.subarray(at + 5, at + 5 + block.readUInt16BE(at + 3)))
}

function textOf(bytes: Buffer): string {
  return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1')
}
