// Removes broken metadata for which a decoder would reject a sound picture. Pure, and never throws.
// The decoders skip other broken metadata by themselves.
import { associationsIn, type Box, boxesIn, findBox, propertyNumberIn } from './iso-boxes.js'

/** The shortest body of each kind of `colr` box. A profile has at least a header and a count of tags. */
const colourBytesMin: ReadonlyMap<string, number> = new Map([
  ['nclx', 11],
  ['nclc', 10],
  ['prof', 136],
  ['rICC', 136],
])
const pictureChunks = new Set(['VP8 ', 'VP8L', 'ALPH', 'ANMF'])
const chunksMax = 65_536

/** Returns `file` itself if there is nothing to remove, and otherwise a copy. */
export function withoutBrokenMetadata(file: Buffer): Buffer {
  if (file.toString('latin1', 4, 8) === 'ftyp') return withoutBrokenColours(file)
  return file.toString('latin1', 8, 16) === 'WEBPVP8X' ? withoutCutChunk(file) : file
}

/** For HEIC and AVIF. `exiftool -all=` leaves a profile without content. The boxes keep their places, since offsets point past them. */
function withoutBrokenColours(file: Buffer): Buffer {
  if (!boxesIn(findBox(file, 'meta', 'iprp', 'ipco')).some(isBrokenColour)) return file
  const copy = Buffer.from(file)
  const iprp = findBox(copy, 'meta', 'iprp')
  const ipco = findBox(iprp, 'ipco')
  const properties = boxesIn(ipco)
  const isBroken = properties.map(isBrokenColour)
  for (const [index, { start }] of properties.entries())
    if (isBroken[index]) ipco.write('free', start + 4, 'latin1')
  // A decoder skips an unknown property unless it is marked as essential.
  for (const { entries } of associationsIn(findBox(iprp, 'ipma')))
    for (const entry of entries())
      if (isBroken[propertyNumberIn(entry) - 1]) entry.writeUInt8(entry.readUInt8() & 0x7f)
  return copy
}

function isBrokenColour({ type, body }: Box): boolean {
  return type === 'colr' && body.length < (colourBytesMin.get(body.toString('latin1', 0, 4)) ?? Infinity)
}

/** In a WebP file, EXIF and XMP follow the picture. Drops such a chunk if the file ends within it, or its length leads to no chunk. */
function withoutCutChunk(file: Buffer): Buffer {
  const riffEnd = Math.min(file.length, 8 + file.readUInt32LE(4))
  let metadataAt: number | undefined
  for (let at = 12, count = 0; at + 8 <= riffEnd && count < chunksMax; count++) {
    const type = file.toString('latin1', at, at + 4)
    if (type === 'EXIF' || type === 'XMP ') metadataAt = at
    else if (pictureChunks.has(type)) metadataAt = undefined
    const end = at + 8 + file.readUInt32LE(at + 4)
    if (end > riffEnd && metadataAt !== undefined) {
      const copy = Buffer.from(file.subarray(0, metadataAt))
      copy.writeUInt32LE(metadataAt - 8, 4)
      return copy
    }
    at = end + (end % 2)
  }
  return file
}
