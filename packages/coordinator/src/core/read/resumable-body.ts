// A store closes a connection on which nothing moves for a minute. Because the kernel buffers megabytes, that also happens while a
// client steadily reads some kilobytes per second. The rest is then requested as a range, which the store verifies, too.
import { Readable } from 'node:stream'
import type { CoreContext } from '../core-context.js'
import { type OpenBlob, type ReadContext, readNeedle, type WantedNeedle } from './read-replicas.js'

/** Up to this size a needle fits into the buffers, and has no checksums for ranges. */
const bufferedBytesMax = 1024 * 1024

/** The body of `read`, for a reader of any speed. Other failures still end it with an error. */
export function resumableBody(
  context: ReadContext & Pick<CoreContext, 'limits'>,
  { shard, name, range }: WantedNeedle,
  read: OpenBlob,
): Readable {
  const { etag, version, sizeBytes } = read.blob
  const end = range?.end ?? sizeBytes - 1
  let start = range?.start ?? 0
  let { body } = read
  if (end - start < bufferedBytesMax) return body
  async function* chunks() {
    while (start <= end) {
      let waitedMs = 0
      try {
        for await (const chunk of body as AsyncIterable<Buffer>) {
          start += chunk.length
          const sinceMs = performance.now()
          yield chunk
          waitedMs += performance.now() - sinceMs
        }
        return
      } catch (error) {
        if (resumable.destroyed || start > end || waitedMs < context.limits.stalledMs / 2) throw error
        const rest = await readNeedle(context, {
          shard,
          name,
          etag,
          versionMin: version,
          range: { start, end },
        })
        if (rest === undefined) throw error
        body = rest.body
      }
    }
  }
  // Until the stream is read, it has no other error listener. The reader gets the error then.
  body.on('error', () => undefined)
  const resumable: Readable = Readable.from(chunks(), { objectMode: false })
  return resumable.once('close', () => body.destroy())
}
