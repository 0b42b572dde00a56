// The animations that browsers play, but of which the workers decode only the first frame. Pure.
import { ClusterError } from '@backpack/protocol'
import { crc32 } from 'node:zlib'
import { boxesIn, findBox, uintAt } from './iso-boxes.js'

const pngSignatureBytes = 8
/** The length, the type and the CRC. */
const chunkFrameBytes = 12
const chunksMax = 65_536

/** 1 for a still image, and for a format whose decoder counts the frames. Never throws. */
export function declaredFrames(file: Buffer, type: string): number {
  if (type === 'image/png') return Math.max(1, framesOfPng(file))
  return type === 'image/avif' || type === 'image/heic' ? Math.max(1, ...framesOfTracks(file)) : 1
}

/** Each frame is a sample. */
function framesOfTracks(file: Buffer): number[] {
  return boxesIn(findBox(file, 'moov'))
    .filter(({ type }) => type === 'trak')
    .map(({ body }) => uintAt(findBox(body, 'mdia', 'minf', 'stbl', 'stsz'), 8, 4))
}

/** An APNG states the number in the chunk `acTL`, before its image data. */
function framesOfPng(file: Buffer): number {
  const found = chunksOf(file).find(({ type }) => type === 'acTL' || type === 'IDAT')
  return found?.type === 'acTL' ? uintAt(found.data, 0, 4) : 1
}

/**
 * An APNG can begin with a picture for old programs, which browsers never show. Returns a PNG with the first frame instead, or undefined
 * for any other file. Throws IMAGE_UNSUPPORTED.
 */
export function firstFrameOfPng(file: Buffer): Buffer | undefined {
  if (
    file.toString('latin1', 1, 4) !== 'PNG' ||
    chunksOf(file).find(({ type }) => /acTL|IDAT/.test(type))?.type !== 'acTL'
  )
    return undefined
  const chunks = chunksOf(file).take(chunksMax).toArray()
  const [first, second] = chunks.filter(({ type }) => type === 'fcTL')
  const hidden = chunks.find(({ type }) => type === 'IDAT')
  if (first === undefined || hidden === undefined || first.at < hidden.at) return undefined
  if (!first.data.subarray(4, 12).equals(file.subarray(16, 24)))
    throw new ClusterError(
      'IMAGE_UNSUPPORTED',
      'The first frame of this animated PNG is smaller than its canvas: export it as WebP',
      { quotesNothing: true },
    )
  const parts = chunks.filter(({ type, at }) => type === 'fdAT' && at < (second?.at ?? Infinity))
  const pixels = Buffer.concat(parts.map(({ data }) => data.subarray(4)))
  return Buffer.concat([
    file.subarray(0, hidden.at),
    chunkOf('IDAT', pixels),
    chunkOf('IEND', Buffer.alloc(0)),
  ])
}

function* chunksOf(file: Buffer): Generator<{ type: string; at: number; data: Buffer }> {
  for (let at = pngSignatureBytes; at + chunkFrameBytes <= file.length;) {
    const length = file.readUInt32BE(at)
    yield { type: file.toString('latin1', at + 4, at + 8), at, data: file.subarray(at + 8, at + 8 + length) }
    at += chunkFrameBytes + length
  }
}

function chunkOf(type: string, data: Buffer): Buffer {
  const chunk = Buffer.concat([Buffer.alloc(4), Buffer.from(type), data, Buffer.alloc(4)])
  chunk.writeUInt32BE(data.length)
  chunk.writeUInt32BE(crc32(chunk.subarray(4, -4)), chunk.length - 4)
  return chunk
}
