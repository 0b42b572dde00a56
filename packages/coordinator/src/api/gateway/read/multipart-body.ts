// The frame of a multipart/byteranges body (RFC 9110, section 14.6): the text before each part and after the last one, and
// the total length. Pure, except for the random boundary.
import { type ByteRange, formatContentRange } from '@backpack/protocol'
import { randomBytes } from 'node:crypto'

export interface MultipartFrame {
  readonly contentType: string
  readonly parts: readonly { readonly range: ByteRange /** Precedes the data. */; readonly head: Buffer }[]
  readonly tail: Buffer
  /** Includes the data. */
  readonly lengthBytes: number
}

/** Random, because data that contained the boundary would look like the frame. */
export function newBoundary(): string {
  return randomBytes(16).toString('hex')
}

export function frameMultipart(
  ranges: readonly ByteRange[],
  { sizeBytes, contentType, boundary }: { sizeBytes: number; contentType: string; boundary: string },
): MultipartFrame {
  const parts = ranges.map((range, at) => {
    const lines = [
      ...(at === 0 ? [] : ['']),
      `--${boundary}`,
      `Content-Type: ${contentType}`,
      `Content-Range: ${formatContentRange(range, sizeBytes)}`,
      '',
      '',
    ]
    return { range, head: Buffer.from(lines.join('\r\n'), 'latin1') }
  })
  const tail = Buffer.from(`\r\n--${boundary}--\r\n`)
  const partBytes = parts.map(({ range, head }) => head.length + range.end - range.start + 1)
  const lengthBytes = partBytes.reduce((sum, bytes) => sum + bytes, tail.length)
  return { contentType: `multipart/byteranges; boundary=${boundary}`, parts, tail, lengthBytes }
}
