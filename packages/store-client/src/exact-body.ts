import { ClusterError } from '@backpack/protocol'

/**
 * Yields the bytes of a body, if there are exactly as many as were announced. Otherwise it throws COPY_DAMAGED. The last chunk is
 * withheld until the source has ended, so the receiver never gets a body that looks complete but is not.
 */
export async function* exactBody(
  source: AsyncIterable<Buffer>,
  sizeBytes: number,
): AsyncGenerator<Buffer, void, undefined> {
  let seenBytes = 0
  let last: Buffer | undefined
  for await (const chunk of source) {
    seenBytes += chunk.length
    if (seenBytes > sizeBytes) throw wrongLength(`more than ${sizeBytes}`)
    if (seenBytes < sizeBytes) yield chunk
    else if (chunk.length > 0) last = chunk
  }
  if (seenBytes < sizeBytes) throw wrongLength(`${seenBytes} instead of ${sizeBytes}`)
  if (last !== undefined) yield last
}

function wrongLength(bytes: string): ClusterError {
  return new ClusterError('COPY_DAMAGED', `The body to send has ${bytes} bytes`)
}
