// Completes a GIF file that lacks its last bytes. Pure.

export interface CompletedGif {
  readonly data: Buffer
  readonly frames: number
  /** The share of the first frame's pixels that the file does not have. */
  readonly missingShare: number
  /** Of an interlaced frame that has at least half of its pixels: every second row from `start` until before `end` is missing. */
  readonly gaps?: { readonly start: number; readonly end: number }
}

const extensionMark = 0x21
const frameMark = 0x2c
const trailer = 0x3b
const interlacedFlag = 0x40
const codesMax = 4_096
/** A frame of one transparent pixel. It makes libvips add an alpha channel, so that missing pixels are transparent instead of black. */
const transparentFrame = Buffer.from('21f90401000000002c0000000001000100000202440100', 'hex')

/** Keeps the complete frames, or else what there is of the first. Undefined unless the file is a GIF that ends early. */
export function completeGif(file: Buffer): CompletedGif | undefined {
  if (file.toString('latin1', 0, 4) !== 'GIF8') return undefined
  let at = 13 + paletteBytes(file[10])
  let frames = 0
  let framesEnd = 0
  while (at < file.length) {
    const start = at
    const isFrame = file[at] === frameMark
    if (!isFrame && file[at] !== extensionMark) return undefined
    at += isFrame ? 11 + paletteBytes(file[at + 9]) : 2
    const dataStart = at
    while (at < file.length && file[at] !== 0) at += 1 + (file[at] ?? 0)
    at++
    if (!isFrame) continue
    if (at <= file.length) [frames, framesEnd] = [frames + 1, at]
    else if (frames === 0 && dataStart < file.length) return completeFirstFrame(file, start, dataStart)
  }
  const data = Buffer.concat([file.subarray(0, framesEnd), Buffer.of(trailer)])
  return { data, frames, missingShare: frames === 0 ? 1 : 0 }
}

function paletteBytes(flags = 0): number {
  return flags & 0x80 ? 6 << (flags & 7) : 0
}

function completeFirstFrame(file: Buffer, start: number, dataStart: number): CompletedGif {
  const uint16At = (offset: number) => file.readUInt16LE(start + offset)
  const copy = Buffer.from(file)
  const codes = Buffer.alloc(file.length)
  let at = dataStart
  let codesBytes = 0
  while (at + 1 < copy.length) {
    const length = Math.min(copy[at] ?? 0, copy.length - at - 1)
    copy[at] = length
    codesBytes += copy.copy(codes, codesBytes, at + 1, at + 1 + length)
    at += 1 + length
  }
  const top = uint16At(3)
  const width = uint16At(5)
  const height = uint16At(7)
  const pixels = width * height
  const present = countPixels(codes.subarray(0, codesBytes), file[dataStart - 1] ?? 0)
  const missingShare = present >= pixels ? 0 : 1 - present / pixels
  const closed = (...more: Buffer[]) => ({
    data: Buffer.concat([copy.subarray(0, at), Buffer.of(0), ...more, Buffer.of(trailer)]),
    frames: 1,
    missingShare,
  })
  if (missingShare === 0) return closed()
  if (((file[start + 9] ?? 0) & interlacedFlag) === 0) return closed(transparentFrame)
  // The odd rows come last.
  const oddRows = Math.max(0, Math.floor(present / width) - Math.ceil(height / 2))
  return { ...closed(), gaps: { start: top + 2 * oddRows + 1, end: top + height } }
}

/** How many pixels LZW codes stand for. Only the length of each string is needed for that. */
function countPixels(codes: Buffer, rootBits: number): number {
  if (rootBits > 11) return 0
  const clear = 1 << rootBits
  const lengths = new Uint16Array(codesMax).fill(1)
  let pixels = 0
  let previous = 0
  let next = clear + 2
  let width = rootBits + 1
  let buffer = 0
  let bits = 0
  for (const byte of codes) {
    buffer |= byte << bits
    for (bits += 8; bits >= width;) {
      const code = buffer & ((1 << width) - 1)
      buffer >>= width
      bits -= width
      if (code === clear) {
        ;[previous, next, width] = [0, clear + 2, rootBits + 1]
        continue
      }
      if (previous > 0 && next < codesMax) lengths[next++] = previous + 1
      if (code === clear + 1 || code >= next) return pixels
      if (next >= 1 << width && width < 12) width++
      previous = lengths[code] ?? 0
      pixels += previous
    }
  }
  return pixels
}
