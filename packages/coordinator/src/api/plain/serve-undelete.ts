// POST /-/undelete/<shard>:<name> or /-/undelete/<bucket>/<name> restores a deleted or overwritten photo on all nodes of its shard.
// GET lists the available versions. Whoever may write to the shard or bucket may do both.
import type { ShardAccess } from '@backpack/cluster-model'
import { expectsContinue, type Requester, sendDeferredJson, withinHeartbeat } from '@backpack/http-server'
import {
  addressOfTarget,
  decodeTarget,
  errorResponseOf,
  refuseConditions,
  versionPattern,
} from '@backpack/protocol'
import { logFailure, parseJson, problemsOf } from '@backpack/system'
import type { IncomingMessage, ServerResponse } from 'node:http'
import * as z from 'zod'
import { type Core, type CoreShard, parseBucketAddress } from '../../core/index.js'
import { checkedAgain } from '../auth/authorize-again.js'
import { checkPlainAccess } from '../auth/plain-access.js'
import { sendCode, sendJson, sendWrongMethod } from '../common/responses.js'

interface RequestedPhoto {
  /** As it appears in responses. */
  readonly address: { readonly bucket?: string; readonly shard?: string; readonly name: string }
  readonly access: ShardAccess
  readonly container: Pick<CoreShard, 'deletedVersions' | 'undelete'>
}

/** An address follows. */
export const undeleteTarget = '/-/undelete/'

const optionsBytesMax = 4096
const optionsSchema = z.strictObject({
  /** The version to restore. Default: the newest that is older than the present one. */
  version: z.string('must be 16 hex digits').regex(versionPattern, 'must be 16 hex digits').optional(),
})

/** If `isAdmin` returns true, no permission on the shard or bucket is needed. */
export async function serveUndelete(
  core: Core,
  request: IncomingMessage,
  response: ServerResponse,
  isAdmin: () => boolean,
): Promise<void> {
  const { method, url = '' } = request
  if (method !== 'GET' && method !== 'POST') return sendWrongMethod(response, 'GET, POST')
  const requester = core.departures.ofRequest(request)
  const allowedPhoto = () => {
    const photo = photoAt(core, url.slice(undeleteTarget.length - 1), requester)
    if (!isAdmin()) checkPlainAccess(photo.access, request, 'write')
    return photo
  }
  const photo = allowedPhoto()
  const authorize = checkedAgain(core, allowedPhoto)
  if (method === 'GET') return sendWhenDone(core, response, listOf(photo).finally(authorize))
  requester.authorize = authorize
  refuseConditions(request.headers)
  if (expectsContinue(request)) response.writeContinue()
  const options = readOptions(await textOf(request))
  if ('problem' in options) return sendCode(response, 'BAD_REQUEST', options.problem)
  // The shard or its access list may have been added while the body arrived.
  return sendWhenDone(core, response, undelete(allowedPhoto(), options.version))
}

/** `target` is `/` and the percent-encoded address. */
export function photoAt(core: Core, target: string, requester?: Requester): RequestedPhoto {
  const inBucket = parseBucketAddress(decodeTarget(target))
  if (inBucket !== undefined) {
    const { bucketName, name } = inBucket
    const bucket = core.bucket(bucketName, requester)
    return { address: { bucket: bucketName, name }, access: bucket.model().access, container: bucket }
  }
  const { shardId, name } = addressOfTarget(target)
  const access = core.snapshot().shards.get(shardId)?.access ?? 'open'
  return { address: { shard: shardId, name }, access, container: core.shard(shardId, requester) }
}

/** The body of the response to GET. */
export async function listOf({ address, container }: RequestedPhoto): Promise<object> {
  const {
    present,
    versions,
    keepDeletedMs,
    away: unreachable,
  } = await container.deletedVersions(address.name)
  return {
    ...address,
    present,
    versions: versions.map((version) => ({ ...version, nodes: version.nodes.map(({ id }) => id) })),
    keepDeletedMs: Math.max(0, ...keepDeletedMs.map((ms) => ms ?? 0)) || undefined,
    away: unreachable.map(({ id }) => id),
  }
}

/** Restores the photo, and returns the body of the response to POST. */
export async function undelete(
  { address, container }: RequestedPhoto,
  version: string | undefined,
): Promise<object> {
  const { shardId: shard, nodes, ...restored } = await container.undelete(address.name, { version })
  return { ...address, shard, ...restored, nodes: nodes.map(({ id }) => id) }
}

/** Undefined if it is too long. */
async function textOf(request: IncomingMessage): Promise<string | undefined> {
  const chunks: Buffer[] = []
  let bytes = 0
  // Otherwise the client of a body that is too long would get no response.
  const received = request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>
  for await (const chunk of received) {
    bytes += chunk.length
    if (bytes > optionsBytesMax) return undefined
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString('utf8')
}

function readOptions(text: string | undefined): z.output<typeof optionsSchema> | { problem: string } {
  if (text === undefined) return { problem: `The options must not exceed ${optionsBytesMax} bytes` }
  const given = text === '' ? {} : parseJson(text)
  if (given === undefined) return { problem: 'The options must be JSON' }
  const parsed = optionsSchema.safeParse(given)
  return parsed.success ? parsed.data : { problem: problemsOf(parsed.error, 'options').join('; ') }
}

/** Throws errors that occur before the response has begun. */
async function sendWhenDone({ log }: Core, response: ServerResponse, work: Promise<object>): Promise<void> {
  const result = await withinHeartbeat(work)
  if (result !== undefined) return sendJson(response, 200, result)
  await sendDeferredJson(response, work, (thrown) => {
    const { status, error, code } = errorResponseOf(thrown)
    if (status >= 500) logFailure(log, thrown, {}, 'a photo was not restored')
    return { error, code, status }
  })
}
