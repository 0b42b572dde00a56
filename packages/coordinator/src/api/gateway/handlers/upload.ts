// POST and PUT /upload/BUCKET/KEY store a blob in the named bucket. With /nobucket_upload/KEY the gateway chooses among the buckets that
// the user may write.
import type { FastifyPluginCallback, FastifyReply, FastifyRequest } from 'fastify'
import { mayWriteWith, isSignedByUser } from '../../auth/check-access.js'
import { type GatewayContext, senderOf } from '../gateway-context.js'
import { shardAndKey } from '../gateway-request.js'
import {
  ClusterError,
  announcedBytes,
  copiesHeader,
  copiesWanted,
  metadataOfUpload,
  reasonFields,
  recordChoice,
  shardHeader,
  versionHeader,
} from '@backpack/protocol'
import type { Shard } from '@backpack/cluster-model'
import { expectsContinue } from '@backpack/http-server'
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { firstOf } from '../../auth/read-credentials.js'
import { sendError } from '../gateway-responses.js'
import { lookupResultOf } from './lookup.js'
import type { PutReceipt } from '../../../core/index.js'

interface UploadPlace {
  readonly key: string
  /** If undefined, the coordinator chooses among the shards that `mayUse` allows. */
  readonly shardId: string | undefined
  readonly mayUse: (shard: Shard) => boolean
}

export const upload: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  app.route({
    method: ['POST', 'PUT'],
    url: '/upload',
    config: { access: 'write' },
    handler: (request, reply) =>
      storeUpload(
        context,
        { request, reply },
        { ...shardAndKey(request.target), mayUse: mayWriteWith(request.credentials) },
      ),
  })
  done()
}

export const nobucketUpload: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  app.route({
    method: ['POST', 'PUT'],
    url: '/nobucket_upload',
    config: { access: 'chooser' },
    handler: (request, reply) => {
      const { credentials, target } = request
      if (target.rest === '')
        throw new ClusterError('REQUEST_INVALID', 'The address is /nobucket_upload/<key>')
      const mayUse = mayWriteWith(credentials)
      return storeUpload(context, { request, reply }, { key: target.rest, shardId: undefined, mayUse })
    },
  })
  done()
}

/**
 * What both uploads share: receive the body, store it in a shard, report where the copies are. Responds with 200
 * `{bucket,key,reply}` when the blob is safe, as the coordinator defines it. Throws like the coordinator.
 */
async function storeUpload(
  context: GatewayContext,
  { request, reply }: { request: FastifyRequest; reply: FastifyReply },
  { key, shardId, mayUse }: UploadPlace,
): Promise<FastifyReply> {
  const { raw } = request
  const { headers } = raw
  refuseOffsets(request)
  const sizeBytes = announcedBytes(headers)
  if (sizeBytes === undefined || headers['content-length'] === undefined)
    throw new ClusterError('REQUEST_INVALID', 'An upload needs a Content-Length')
  const copies = copiesWanted(headers)
  const metadata = metadataOfUpload(isForm(raw) ? fileHeaders(headers) : headers)
  const choice = recordChoice(headers)
  const { core } = context
  const sender = senderOf(context, raw)
  let stored: PutReceipt
  try {
    stored = await core.put({
      name: key,
      shardId,
      mayUse,
      client: sender.client,
      requester: core.departures.ofRequest(raw),
      announcedBytes: sizeBytes,
      contentType: isForm(raw) ? undefined : headers['content-type'],
      metadata,
      copies,
      receive: (onArriving) => {
        if (expectsContinue(raw)) reply.raw.writeContinue()
        return core.receiver.receiveRequest(raw, sizeBytes, { ...sender, mayBeEmpty: true, onArriving })
      },
      onChoice: choice.onChoice,
    })
  } catch (error) {
    const explained = choice.fields()
    if (explained.explain === undefined) throw error
    // The client asked for an explanation, which a line of text cannot contain.
    return sendError(context, { request, reply }, error, { ...reasonFields(error), ...explained })
  }
  const { version, etag, nodes } = stored
  reply.headers({
    [shardHeader]: stored.shardId,
    [versionHeader]: version,
    ETag: etag,
    [copiesHeader]: String(nodes.length),
  })
  const blob = { ...metadata, version, etag, sizeBytes: stored.sizeBytes }
  const replicas = nodes.map((node) => ({ node, blob }))
  const access = core.snapshot().shards.get(stored.shardId)?.access ?? 'closed'
  const showsAddresses = isSignedByUser(access, request.credentials)
  const found = lookupResultOf(key, replicas, { showsAddresses })
  return reply.send({ bucket: stored.shardId, key, reply: found, image: stored.image, ...choice.fields() })
}

function isForm({ method, headers }: IncomingMessage): boolean {
  return method === 'POST' && /^multipart\/form-data\b/i.test(headers['content-type'] ?? '')
}

/** The other headers describe the form or the request: browsers add `Cache-Control: max-age=0` to a form. */
function fileHeaders(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => name.startsWith('x-')))
}

/** For Backrunner, the Range of an upload specified the write offset. Here blobs are always written whole. */
function refuseOffsets({ raw, target }: FastifyRequest): void {
  if (raw.headers.range === undefined && firstOf(target.query, 'offset') === undefined) return
  throw new ClusterError('REQUEST_INVALID', 'An upload is written whole: no Range and no offset are taken')
}
