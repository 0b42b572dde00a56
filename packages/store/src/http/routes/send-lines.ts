// Responds with lines of JSON that are generated while the client reads them.
import type { FastifyReply } from 'fastify'
import { throttledStream } from './throttled-stream.js'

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
