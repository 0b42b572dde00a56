// Reads the colours from an AV1 sequence header (AV1 specification, 5.3 and 5.5), for AVIF files without an `nclx` box. Pure.
import { bitReader, type ReadBits } from '../containers/iso-boxes.js'

/** As in ITU-T H.273. */
export interface CodePoints {
  readonly primaries: number
  readonly transfer: number
  readonly isFullRange: boolean
}

const sequenceHeaderType = 1
/** Only a delimiter, metadata or padding can precede the sequence header. */
const unitsMax = 8
const unspecified = 2

export function av1CodePoints(data: Buffer): CodePoints | undefined {
  let at = 0
  for (let units = 0; units < unitsMax && at < data.length; units++) {
    const header = data[at] ?? 0
    at += header & 4 ? 2 : 1
    let sizeBytes = 0
    for (let index = 0, hasMore = header & 2; hasMore && index < 8; index++) {
      const byte = data[at++] ?? 0
      sizeBytes += (byte & 0x7f) * 128 ** index
      hasMore = byte & 0x80
    }
    if (((header >> 3) & 15) === sequenceHeaderType) return readSequenceHeader(bitReader(data.subarray(at)))
    at += sizeBytes
  }
  return undefined
}

function readSequenceHeader(bits: ReadBits): CodePoints {
  const profile = bits(3)
  const isReduced = (bits(2) & 1) === 1
  if (isReduced) bits(5)
  else skipOperatingPoints(bits)
  bits(bits(4) + bits(4) + 2) // The largest width and height.
  if (!isReduced && bits(1)) bits(7) // Frame IDs.
  bits(3)
  if (!isReduced) skipInterFrameTools(bits)
  bits(3)
  if (bits(1) && profile === 2) bits(1) // The bit depth.
  const isGrey = profile !== 1 && bits(1) === 1
  const [primaries = unspecified, transfer = unspecified, matrix] = bits(1) ? [bits(8), bits(8), bits(8)] : []
  const isRgb = !isGrey && primaries === 1 && transfer === 13 && matrix === 0
  return { primaries, transfer, isFullRange: isRgb || bits(1) === 1 }
}

function skipOperatingPoints(bits: ReadBits): void {
  let delayBits = 0
  if (bits(1)) {
    bits(64) // The timing.
    if (bits(1)) {
      let zeros = 0
      while (zeros < 32 && bits(1) === 0) zeros++
      bits(zeros % 32)
    }
    if (bits(1)) {
      delayBits = bits(5) + 1
      bits(42) // The rest of the decoder model.
    }
  }
  const hasDisplayDelay = bits(1)
  for (let points = bits(5) + 1; points > 0; points--) {
    bits(12)
    if (bits(5) > 7) bits(1) // The level and its tier.
    if (delayBits > 0 && bits(1)) bits(2 * delayBits + 1)
    if (hasDisplayDelay && bits(1)) bits(4)
  }
}

function skipInterFrameTools(bits: ReadBits): void {
  const hasOrderHint = bits(5) & 1
  if (hasOrderHint) bits(2)
  const mayHaveScreenContent = bits(1) || bits(1)
  if (mayHaveScreenContent && bits(1) === 0) bits(1)
  if (hasOrderHint) bits(3)
}
