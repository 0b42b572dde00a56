// PUT and GET of /-/sizes/<key>/<name>: the variants that image servers have made of a photo.
import { type BodyReader, clientOfAddress, endUnread } from '@backpack/http-server'
import { variantsTarget, uncached } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { StoreError } from '../../errors.js'
import type { VariantAddress } from '../../variants/variants.js'
import type { Store } from '../../store.js'
import { errorResponseOf, sendCode } from '../response-codes.js'
import {
  announcedLength,
  bodyOf,
  permitOf,
  requestedVersion,
  sendData,
  versionHeader,
} from './blob-routes.js'
import { decodeTarget } from '../blob-target.js'
import { blobHeaders } from '../response-head.js'
import { readRangePart } from '../send-range.js'

/** Every target below /-/sizes/ is routed here. */
export const variantsRoute = '/-/sizes'

export function registerVariantRoutes(
  app: FastifyInstance,
  { store, bodies, log }: { store: Store; bodies: BodyReader; log: DaemonLog },
): void {
  app.get(variantsRoute, async (request, reply) => {
    reply.header('Cache-Control', uncached)
    const missing = () => sendCode(reply, 'NOT_FOUND', 'This variant is not cached here')
    const startedAtMs = performance.now()
    const blob = await store.sizes.open(addressIn(request))
    if (blob === undefined) return missing()
    const { info } = blob
    const order = { blob, range: { start: 0, end: info.sizeBytes - 1 }, memory: store.downloads }
    // A large variant may have been evicted since it was verified.
    const first = await readRangePart(order).catch(() => undefined)
    if (first === undefined) return missing()
    store.gets.add(info.sizeBytes, performance.now() - startedAtMs)
    reply.headers(blobHeaders(info, true)).removeHeader('Accept-Ranges')
    return sendData(reply.header('Content-Length', String(info.sizeBytes)), { order, first, log })
  })

  app.put(variantsRoute, async (request, reply) => {
    const address = addressIn(request)
    const sizeBytes = announcedLength(request, true)
    try {
      const isStored = await store.sizes.put(address, bodyOf(reply, bodies, sizeBytes), {
        sizeBytes,
        contentType: request.headers['content-type'],
        checksum: permitOf(request).checksum,
        client: clientOfAddress(request.raw.socket.remoteAddress),
      })
      if (isStored) return await reply.code(201).send()
      return await sendCode(reply, 'NOT_FOUND', 'This version of the original is not stored here')
    } catch (thrown) {
      // For a variant this is not a failure, and it must not flood the log.
      const { status, error, code } = errorResponseOf(thrown as Error)
      if (code !== 'DISK_FULL') throw thrown
      endUnread(request.raw, reply.raw)
      return reply.code(status).send({ error, code })
    }
  })
}

function addressIn(request: FastifyRequest): VariantAddress {
  const version = requestedVersion(request)
  if (version === undefined)
    throw new StoreError('VERSION_INVALID', `${versionHeader} must contain the version of the original`)
  const rest = request.originalUrl.slice(variantsTarget.length)
  const [key = ''] = rest.split('/', 1)
  return { name: decodeTarget(rest.slice(key.length)), version, key }
}
