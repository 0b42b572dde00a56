// Responds with lines of JSON that are generated while the client reads them.
import type { FastifyReply } from 'fastify'
import type { ServerResponse } from 'node:http'
import { Readable } from 'node:stream'
import { withinHeartbeat } from '@backpack/http-server'

const heartbeat = Buffer.from('\n')

/** An error before the first line is sent as an error response. After a later error, the connection ends without the last chunk. */
export async function sendLines(
  reply: FastifyReply,
  lines: AsyncGenerator<Buffer, void, undefined>,
): Promise<FastifyReply> {
  const first = await lines.next()
  reply.header('Content-Type', 'application/x-ndjson')
  if (first.done === true) return reply.send(Buffer.alloc(0))
  return reply.send(throttledStream(first, lines, reply.raw))
}

/**
 * Produces the body of a response only as fast as the client reads it. `first` was already read to see whether there is any chunk.
 * `chunks` has the rest.
 */
function throttledStream(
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

/**
 * Keeps a response alive if its next chunk takes long. An empty line every second shows that the work continues. Yields what
 * `make` yields. The signal is aborted when nobody wants the rest.
 */
export async function* withHeartbeat(
  make: (signal: AbortSignal) => AsyncGenerator<Buffer, void, undefined>,
): AsyncGenerator<Buffer, void, undefined> {
  const abort = new AbortController()
  const chunks = make(abort.signal)
  let next: Promise<IteratorResult<Buffer, void>> | undefined
  try {
    while (true) {
      next ??= chunks.next()
      const result = await withinHeartbeat(next)
      if (result === undefined) {
        yield heartbeat
        continue
      }
      next = undefined
      if (result.done === true) return
      yield result.value
    }
  } finally {
    abort.abort(new Error('The client stopped reading the response'))
    next?.catch(() => undefined)
    await chunks.return().catch(() => undefined)
  }
}
