// The photo routes of the plain API. Plain node:http serves them, because here the CPU time per request matters.
import { clientOfAddress, expectsContinue } from '@backpack/http-server'
import {
  addressOfTarget,
  refuseConditions,
  versionHeader,
  announcedBytes,
  copiesHeader,
  copiesWanted,
  metadataOfUpload,
  nameOfTarget,
  reasonFields,
  recordChoice,
  shardHeader,
  forwardedHeaders,
  pathOfName,
} from '@backpack/protocol'
import { forwardRead } from '@backpack/store-client'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { asIn2013, type ChoiceExplanation, type Core, type PutReceipt } from '../../core/index.js'
import { checkPlainAccess, mayWritePlainly, checkPlainRead } from '../auth/plain-access.js'
import { sendCode, type JsonResponse, sendJson, sendThrown, sendWrongMethod } from '../common/responses.js'

export async function servePhoto(
  core: Core,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  switch (request.method) {
    case 'PUT':
      return servePut(core, request, response)
    case 'GET':
    case 'HEAD':
      return serveBlob(core, request, response)
    case 'DELETE':
      return serveDelete(core, request, response)
    default:
      return sendWrongMethod(response, 'GET, HEAD, PUT, DELETE')
  }
}

async function serveDelete(core: Core, request: IncomingMessage, response: ServerResponse): Promise<void> {
  refuseConditions(request.headers)
  const { shardId, name } = addressOfTarget(request.url ?? '')
  const access = core.snapshot().shards.get(shardId)?.access ?? 'open'
  checkPlainAccess(access, request, 'write')
  const receipt = await core.shard(shardId, core.departures.ofRequest(request)).delete(name)
  if (receipt.outcome === 'missing') return sendCode(response, 'NOT_FOUND', 'There is no blob of this name')
  response.writeHead(204, { [versionHeader]: receipt.version })
  response.end()
}

/** PUT /<name> */
async function servePut(core: Core, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { headers } = request
  const name = nameOfTarget(request.url ?? '')
  refuseConditions(headers)
  const shardId = headers['x-backpack-shard'] as string | undefined
  const wanted = shardId === undefined ? undefined : core.snapshot().shards.get(shardId)
  if (wanted !== undefined) checkPlainAccess(wanted.access, request, 'write')
  const sizeBytes = announcedBytes(headers)
  const copies = copiesWanted(headers)
  const metadata = metadataOfUpload(headers)
  const choice = recordChoice<ChoiceExplanation>(headers)
  const client = clientOfAddress(request.socket.remoteAddress)
  let receipt: PutReceipt
  try {
    receipt = await core.put({
      name,
      client,
      requester: core.departures.ofRequest(request),
      receive: (onArriving) => {
        // The client may send its body only after everything else was accepted (RFC 9110, 10.1.1).
        if (expectsContinue(request)) response.writeContinue()
        return core.receiver.receiveRequest(request, sizeBytes, { client, onArriving })
      },
      announcedBytes: sizeBytes,
      contentType: headers['content-type'],
      metadata,
      shardId,
      mayUse: mayWritePlainly(request),
      copies,
      onChoice: choice.onChoice,
    })
  } catch (thrown) {
    core.served.outcomes.noteError('writes', thrown)
    const error = asIn2013(thrown)
    sendThrown(response, error, core.log, { ...reasonFields(error), ...choice.fields() })
    return
  }
  const { value, headers: receiptHeaders } = responseOf(receipt)
  sendJson(response, 200, { ...value, ...choice.fields() }, receiptHeaders)
}

/** The response to an upload that was accepted. */
export function responseOf({ shardId, version, etag, copies, image }: PutReceipt) {
  const headers = {
    [shardHeader]: shardId,
    [versionHeader]: version,
    ETag: etag,
    [copiesHeader]: String(copies),
  }
  return { status: 200, value: { shard_id: shardId, image }, headers } satisfies JsonResponse
}

/** GET and HEAD /<shard>:<name> stream a blob from a node of the shard. If that fails or has no such blob, the next node is tried. */
async function serveBlob(core: Core, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { shardId, name } = addressOfTarget(request.url ?? '')
  const shard = core.shard(shardId).model()
  if (shard === undefined)
    return sendCode(response, 'NOT_FOUND', `There is no shard ${JSON.stringify(shardId)}`)
  checkPlainRead(shard.access, request, response)
  const bufferBytesMax = core.limits.answerBufferBytesMax
  const method = request.method === 'HEAD' ? 'HEAD' : 'GET'
  const headers = forwardedHeaders(request.headers)
  const read = async (name: string, version?: string) => {
    const path = pathOfName(name)
    const lifetime = { version, maxAgeSeconds: shard.maxAgeSeconds }
    const { outcome } = await core.replicas.forward({ shard, name }, (node, stores) =>
      forwardRead({ stores, node, method, path, headers, bufferBytesMax, lifetime }, response),
    )
    return outcome
  }
  if ((await read(name)) !== 'missing') return
  const bare = withoutQuery(request.url ?? '')
  if (bare !== undefined && (await read(bare.name, bare.version)) !== 'missing') return
  sendCode(response, 'NOT_FOUND', 'There is no blob of this name')
}

/**
 * Third parties add queries to addresses, such as `?fbclid=…`, and pages add the version of a photo, `?v=…`. If there is no blob whose
 * name has this query, the one without it is meant. Undefined if there is no query, or nothing before it.
 */
function withoutQuery(target: string): { name: string; version: string | undefined } | undefined {
  const mark = target.indexOf('?')
  const colon = target.indexOf(':')
  if (mark < 0 || mark <= colon + 1) return undefined
  const { name } = addressOfTarget(target.slice(0, mark))
  return { name, version: new URLSearchParams(target.slice(mark)).get('v') ?? undefined }
}
