// GET /lookup/BUCKET/KEY queries every node of the bucket for the blob.
import { checkName, type BlobHeaders, pathOfName, showAddress, msOfVersion } from '@backpack/protocol'
import type { FastifyPluginCallback } from 'fastify'
import { isSignedByUser } from '../../auth/check-access.js'
import { requireShard } from '../authorize.js'
import type { GatewayContext } from '../gateway-context.js'
import { shardAndKey } from '../gateway-request.js'
import type { ServerNode } from '@backpack/cluster-model'
import type { NodeBlob } from '@backpack/store-client'
import { hash } from 'node:crypto'
import type { ReplicaState } from '../../../core/index.js'

/** After an upload, less is known about the blob than after a lookup. */
type ListedReplica =
  | ReplicaState
  | {
      readonly node: ServerNode
      readonly blob: Pick<NodeBlob, 'version' | 'etag' | 'sizeBytes' | 'headers' | 'expiresAtMs'>
    }

/** An error in the form of Elliptics: a negative errno and a sentence. */
export interface LookupError {
  readonly Code: number
  readonly Flags: number
  readonly Message: string
}

export interface LookupInfo {
  /** The node's id. It is a number if it has only digits, like a group of Elliptics. */
  readonly group: number | string
  readonly backend: 0
  /** SHA-512 of the key, in hex. */
  readonly id: string
  /** Eight hex digits: the CRC-32 of the blob. '' when there is none. */
  readonly csum: string
  /** The path of the blob on the node. '' if there is none. */
  readonly filename: string
  /** Bytes. */
  readonly size: number
  readonly 'offset-within-data-file': 0
  /** When the blob was uploaded, in RFC 3339 format; null if there is none. */
  readonly mtime: string | null
  /** The stored headers of the photo, by lower-case name. Missing if there are none. */
  readonly headers?: BlobHeaders
  /** When the photo expires, in RFC 3339 format. Missing if it does not. */
  readonly expires?: string
  /** `host:port`. '' for clients who must not know it. */
  readonly server: string
  readonly error: LookupError | null
}

/** Backrunner's LookupResult: what each node of a shard reports about one blob. */
export interface LookupResult {
  readonly info: readonly LookupInfo[]
  readonly 'success-groups': readonly (number | string)[]
  readonly 'error-groups': readonly (number | string)[]
}

const errnoNoEntry = -2
const errnoNoDevice = -6

export interface LookupForm {
  /** Whether the client may know where the nodes are. */
  readonly showsAddresses: boolean
}

export const lookup: FastifyPluginCallback<GatewayContext> = (app, { core }, done) => {
  app.route({
    method: ['GET', 'HEAD'],
    url: '/lookup',
    config: { access: 'read' },
    handler: async (request, reply) => {
      const { key } = shardAndKey(request.target)
      checkName(key)
      const shard = requireShard(request)
      const replicas = await core.replicas.inspect({ shard, name: key })
      const showsAddresses = isSignedByUser(shard.access, request.credentials)
      return reply.send(lookupResultOf(key, replicas, { showsAddresses }))
    },
  })
  done()
}

/** Lists the replicas in the given order. */
export function lookupResultOf(
  key: string,
  replicas: readonly ListedReplica[],
  { showsAddresses }: LookupForm,
): LookupResult {
  const id = hash('sha512', key, 'hex')
  const info = replicas.map((replica): LookupInfo => {
    const { node } = replica
    const blob = 'blob' in replica ? replica.blob : undefined
    return {
      group: groupOf(node.id),
      backend: 0,
      id,
      csum: blob === undefined ? '' : checksumOf(blob.etag),
      filename: blob === undefined ? '' : pathOfName(key),
      size: blob?.sizeBytes ?? 0,
      'offset-within-data-file': 0,
      mtime: blob === undefined ? null : new Date(msOfVersion(blob.version)).toISOString(),
      ...(blob?.headers && { headers: blob.headers }),
      ...(blob?.expiresAtMs !== undefined && { expires: new Date(blob.expiresAtMs).toISOString() }),
      server: showsAddresses ? showAddress(node) : '',
      error: errorOf(replica, showsAddresses),
    }
  })
  const groupsThat = (failed: boolean) =>
    info.filter(({ error }) => (error !== null) === failed).map(({ group }) => group)
  return { info, 'success-groups': groupsThat(false), 'error-groups': groupsThat(true) }
}

/** The name of a node where Backrunner had a group of Elliptics. */
export function groupOf(nodeId: string): number | string {
  const number = Number(nodeId)
  // An id such as 007 stays a string, because the number is written differently.
  return /^\d+$/.test(nodeId) && Number.isSafeInteger(number) && String(number) === nodeId ? number : nodeId
}

function checksumOf(etag: string): string {
  return /-([0-9a-f]{8})"$/.exec(etag)?.[1] ?? ''
}

function errorOf(replica: ListedReplica, showsAddresses: boolean): LookupError | null {
  if ('blob' in replica) return null
  if ('unreachable' in replica) {
    const Message = showsAddresses ? replica.unreachable : 'The store does not answer'
    return { Code: errnoNoDevice, Flags: 0, Message }
  }
  const Message = replica.absent === 'deleted' ? 'The blob was deleted' : 'There is no blob of this name'
  return { Code: errnoNoEntry, Flags: 0, Message }
}
