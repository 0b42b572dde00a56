// The fence of a request that comes through node:http.
import {
  type BlobHeaders,
  type Fence,
  fenceHeader,
  headersInLines,
  parseFence,
  trailingDeadlineBytes,
} from '@backpack/protocol'
import type { IncomingHttpHeaders } from 'node:http'
import { StoreError } from '../errors.js'

const deadlinePattern = new RegExp(`^\\d{${trailingDeadlineBytes}}$`)

/** Throws FENCE_INVALID. */
export function fenceIn(headers: IncomingHttpHeaders): Fence | undefined {
  const text = headers[fenceHeader]
  if (text === undefined) return undefined
  const fence = parseFence(String(text))
  if (fence !== undefined) return fence
  throw new StoreError('FENCE_INVALID', 'X-Backpack-Fence is not <model>:<clock>:<deadline>:<expected>')
}

/** Yields the first `sizeBytes`, and reports the deadline and any headers that follow them before it ends. Throws FENCE_INVALID. */
export async function* beforeDeadline(
  chunks: AsyncIterable<Buffer>,
  sizeBytes: number,
  onTrailer: (atMs: number, headers: BlobHeaders | undefined) => void,
) {
  let restBytes = sizeBytes
  let text = ''
  for await (const chunk of chunks) {
    const data = chunk.subarray(0, restBytes)
    restBytes -= data.length
    text += chunk.toString('latin1', data.length)
    if (data.length > 0) yield data
  }
  const deadline = text.slice(0, trailingDeadlineBytes)
  if (!deadlinePattern.test(deadline)) throw new StoreError('FENCE_INVALID', 'No deadline follows the body')
  onTrailer(Number(deadline), headersInLines(Buffer.from(text.slice(trailingDeadlineBytes), 'latin1')))
}
