// Sends a HEAD request to the first node that has a blob, with the client's conditions. Keeps the node's headers unchanged.
import { pathOfName, type PhotoCaching, photoCachingOf } from '@backpack/protocol'
import { drain, headersToPassOn, type ReadEnd, unwantedResponse } from '@backpack/store-client'
import { type BlobRead, errorResponseOfRead, type NodePlace } from './blob-read.js'
import type { Core } from '../../../core/index.js'

export interface BlobHead {
  /** 200 or 304. */
  readonly status: number
  /** Only those that clients may get, without the caching headers. */
  readonly headers: Readonly<Record<string, string>>
  readonly caching: PhotoCaching
  /** In a 304, the ETag may be '' and the size NaN. */
  readonly etag: string
  readonly sizeBytes: number
  /** The node that responded. */
  readonly place: NodePlace
}

/** Throws like serveRead(). */
export async function requestHead(core: Core, read: BlobRead): Promise<BlobHead> {
  let head: BlobHead | undefined
  const result = await core.replicas.forward(read, async (node, stores): Promise<ReadEnd> => {
    try {
      const path = pathOfName(read.name)
      const response = await stores.ask(node, { method: 'HEAD', path, headers: read.conditions })
      await drain(response)
      const { status, headers } = response
      const unwanted = unwantedResponse(status)
      if (unwanted !== undefined) return unwanted
      const passedOn = headersToPassOn(headers)
      if (status !== 200 && status !== 304) return { outcome: 'refused', status, headers: passedOn }
      const { etag = '', 'content-length': length } = passedOn
      const sizeBytes = Number(length)
      if (status === 200 && (etag === '' || !Number.isSafeInteger(sizeBytes))) {
        return { outcome: 'failed', status, cause: new Error('The node does not answer as a store does') }
      }
      head = {
        status,
        headers: passedOn,
        caching: photoCachingOf(headers),
        etag,
        sizeBytes,
        place: { stores, node, path },
      }
      return { outcome: 'sent', whole: true }
    } catch (cause) {
      return { outcome: 'failed', status: undefined, cause }
    }
  })
  if (result.outcome === 'missing' || result.outcome === 'refused') throw errorResponseOfRead(result)
  if (head === undefined) throw new Error('A node that was requested left nothing')
  return head
}
