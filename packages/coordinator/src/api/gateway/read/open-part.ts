// Reads one range of one version of a blob, from the first node that has exactly this, as a part of a larger response.
import { pathOfName, type ByteRange, parseContentRange, formatRange } from '@backpack/protocol'
import { once } from 'node:events'
import type { ServerResponse } from 'node:http'
import { drain, type ReadEnd, unwantedResponse } from '@backpack/store-client'
import type { BlobRead } from './blob-read.js'
import type { Core } from '../../../core/index.js'

export interface PartOrder {
  readonly range: ByteRange
  /** The ETag of the wanted version. */
  readonly etag: string
  readonly sizeBytes: number
  readonly response: ServerResponse
}

/** A range whose first bytes have arrived. The caller must send or close it. */
export interface PartBody {
  readonly first: Buffer
  readonly rest: AsyncIterator<Buffer>
}

/** Undefined if no node has this version any more. Throws NODES_AWAY. */
export async function openPart(
  core: Core,
  read: BlobRead,
  { range, etag, sizeBytes }: PartOrder,
): Promise<PartBody | undefined> {
  let part: PartBody | undefined
  await core.replicas.forward(read, async (node, stores): Promise<ReadEnd> => {
    try {
      const reply = await stores.ask(node, {
        method: 'GET',
        path: pathOfName(read.name),
        headers: { range: formatRange(range), 'if-match': etag },
      })
      const { status, headers, body } = reply
      const given = parseContentRange(headers['content-range'] as string | undefined)
      const matches =
        status === 206 &&
        headers['etag'] === etag &&
        given?.start === range.start &&
        given.end === range.end &&
        given.sizeBytes === sizeBytes
      if (!matches) {
        // A node that does not know If-Match sends an unwanted blob. This is not read.
        if (status < 300) body.destroy()
        else await drain(reply)
        return unwantedResponse(status) ?? { outcome: 'missing' }
      }
      const rest = body[Symbol.asyncIterator]() as AsyncIterator<Buffer>
      const first = await rest.next()
      if (first.done === true) return { outcome: 'failed', status, cause: new Error('No bytes came') }
      part = { first: first.value, rest }
      return { outcome: 'sent', whole: true }
    } catch (cause) {
      return { outcome: 'failed', status: undefined, cause }
    }
  })
  return part
}

/** Sends as fast as the client reads. Returns false if the node fails in the middle or the client is gone. */
export async function sendPart({ first, rest }: PartBody, { range, response }: PartOrder): Promise<boolean> {
  let leftBytes = range.end - range.start + 1
  try {
    for (let chunk: Buffer | undefined = first; chunk !== undefined; chunk = await nextOf(rest)) {
      leftBytes -= chunk.length
      if (leftBytes < 0) return false
      if (!response.write(chunk)) await drained(response)
      if (response.destroyed) return false
    }
    return leftBytes === 0
  } catch {
    return false
  } finally {
    await closePart({ rest })
  }
}

/** Cancels the bytes that have not arrived yet. Never rejects. */
export async function closePart({ rest }: Pick<PartBody, 'rest'>): Promise<void> {
  await rest.return?.().catch(() => undefined)
}

async function nextOf(rest: AsyncIterator<Buffer>): Promise<Buffer | undefined> {
  const next: IteratorResult<Buffer, unknown> = await rest.next()
  return next.done === true ? undefined : next.value
}

/** Resolves when the client can take more data, or is gone. */
async function drained(response: ServerResponse): Promise<void> {
  if (response.destroyed) return
  const over = new AbortController()
  try {
    await Promise.race([
      once(response, 'drain', { signal: over.signal }),
      once(response, 'close', { signal: over.signal }),
    ])
  } finally {
    over.abort()
  }
}
