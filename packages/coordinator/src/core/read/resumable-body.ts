// A store's response can end early. A later chunk may be damaged, the store may stop, or it closes a connection on which nothing has moved
// for a minute. Because the kernel buffers megabytes, that also happens while a client steadily reads some kilobytes per second. The
// rest is then requested as a range, from any node that has the same bytes.
import { type ChunkSink, forwardBody, StreamedBody } from '@backpack/store-client'
import type { Readable } from 'node:stream'
import { type OpenBlob, type ReadContext, readNeedle, type WantedNeedle } from './read-replicas.js'

/** Up to this size a needle fits into the buffers, and has no checksums for ranges. */
const bufferedBytesMax = 1024 * 1024

/** The body of `read`, for a reader of any speed. It fails if no node can deliver the rest. */
export function resumableBody(
  context: ReadContext,
  { shard, name, range }: WantedNeedle,
  read: OpenBlob,
): Readable {
  const { etag, version, sizeBytes } = read.blob
  const end = range?.end ?? sizeBytes - 1
  let start = range?.start ?? 0
  if (end - start < bufferedBytesMax) return read.body
  let isResumed = false
  return joinedBody(read.body, async ({ error, passedBytes }) => {
    if (error === undefined) return undefined
    start += passedBytes
    if (start > end || (isResumed && passedBytes === 0)) throw error
    isResumed = true
    const rest = await readNeedle(context, { shard, name, etag, versionMin: version, range: { start, end } })
    if (rest === undefined) throw error
    return rest.body
  })
}

export interface BodyEnd {
  /** Undefined if the body was complete. */
  readonly error: Error | undefined
  readonly passedBytes: number
}

/** One stream of several bodies. `next` is called after each, and returns the one that follows, if any. Its error fails the stream. */
export function joinedBody(first: Readable, next: (end: BodyEnd) => Promise<Readable | undefined>): Readable {
  let body: Readable | undefined = first
  const passAll = async () => {
    while (body !== undefined) {
      if (joined.destroyed) body.destroy()
      const end = await passOn(body, joined)
      body = joined.destroyed ? undefined : await next(end)
    }
    joined.push(null)
  }
  const joined: StreamedBody = new StreamedBody({
    highWaterMark: 64 * 1024,
    onStart: () => void passAll().catch((error: Error) => joined.destroy(error)),
    onClose: () => body?.destroy(),
  })
  // Until the stream is read, it has no other error listener. The reader gets the error then.
  first.on('error', () => undefined)
  return joined
}

/** Resolves when the reader has taken what `body` had, even if that has failed. */
async function passOn(body: Readable, joined: StreamedBody): Promise<BodyEnd> {
  let passedBytes = 0
  let taken: Promise<void> | undefined
  const sink: ChunkSink = (bytes, resume, isReused) => {
    let onTaken: (() => void) | undefined
    const onResume = () => {
      onTaken?.()
      resume()
    }
    passedBytes += bytes.length
    if (joined.add(bytes, onResume, isReused)) return true
    taken = new Promise((resolve) => (onTaken = resolve))
    return false
  }
  const error = await forwardBody(body, sink).then(
    () => undefined,
    (cause: Error) => cause,
  )
  await taken
  return { error, passedBytes }
}
