// Produces the body of a response only as fast as the client reads it.
import type { ServerResponse } from 'node:http'
import { Readable } from 'node:stream'

/** `first` was already read to see whether there is any chunk. `chunks` has the rest. */
export function throttledStream(
  first: IteratorResult<Buffer, void>,
  chunks: AsyncGenerator<Buffer, void, undefined>,
  response: ServerResponse,
): Readable {
  return Readable.from(throttled(first, chunks, response), { objectMode: false, highWaterMark: 1 })
}

/**
 * Reads a chunk only when the one before has been sent, so that a download holds one chunk. This is not a generator, because a
 * generator that was never read ends without telling `chunks`. And `chunks` holds memory and a volume.
 */
function throttled(
  first: IteratorResult<Buffer, void>,
  chunks: AsyncGenerator<Buffer, void, undefined>,
  response: ServerResponse,
): AsyncIterable<Buffer> {
  let ready: IteratorResult<Buffer, void> | undefined = first
  const iterator: AsyncIterator<Buffer, void> = {
    async next() {
      const next = ready
      ready = undefined
      if (next !== undefined) return next
      await drained(response)
      return chunks.next()
    },
    return: () => chunks.return(),
  }
  return { [Symbol.asyncIterator]: () => iterator }
}

/** Resolves when the kernel has taken everything that was written, or when the response is closed. */
async function drained(response: ServerResponse): Promise<void> {
  if (response.closed || !response.writableNeedDrain) return
  await new Promise<void>((resolve) => {
    const done = () => {
      response.off('drain', done).off('close', done)
      resolve()
    }
    response.on('drain', done).on('close', done)
  })
}
