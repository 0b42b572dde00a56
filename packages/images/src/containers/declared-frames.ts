// Counts the frames of the animations that browsers play, but of which the workers decode only the first. Pure.
import { boxesIn, findBox, uintAt } from './iso-boxes.js'

const pngSignatureBytes = 8
/** The length, the type and the CRC. */
const chunkFrameBytes = 12

/** 1 for a still image, and for a format whose decoder counts the frames. Never throws. */
export function declaredFrames(file: Buffer, type: string): number {
  if (type === 'image/png') return Math.max(1, framesOfPng(file))
  return type === 'image/avif' ? Math.max(1, ...framesOfTracks(file)) : 1
}

/** Each frame is a sample. */
function framesOfTracks(file: Buffer): number[] {
  return boxesIn(findBox(file, 'moov'))
    .filter(({ type }) => type === 'trak')
    .map(({ body }) => uintAt(findBox(body, 'mdia', 'minf', 'stbl', 'stsz'), 8, 4))
}

/** An APNG states the number in the chunk `acTL`, before its image data. */
function framesOfPng(file: Buffer): number {
  for (let at = pngSignatureBytes; at + chunkFrameBytes <= file.length;) {
    const type = file.toString('latin1', at + 4, at + 8)
    if (type === 'acTL') return file.readUInt32BE(at + 8)
    if (type === 'IDAT') break
    at += chunkFrameBytes + file.readUInt32BE(at)
  }
  return 1
}
