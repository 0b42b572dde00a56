// GET /redirect/BUCKET/KEY responds 302 with a link to a node that has the blob. The link is valid for a limited time.
import { type ServerNode, type Shard } from '@backpack/cluster-model'
import type { NodeBlob } from '@backpack/store-client'
import { checkName, ClusterError, codeOf, pathOfName, parseRanges, resolveRanges } from '@backpack/protocol'
import type { FastifyPluginCallback, FastifyRequest } from 'fastify'
import { requireShard } from '../authorize.js'
import { blobMissing } from '../gateway-responses.js'
import type { GatewayContext } from '../gateway-context.js'
import { shardAndKey } from '../gateway-request.js'
import { redirectHeaders } from '../read/redirect-link.js'
import { sliceOfQuery } from '../read/slice.js'

export const redirect: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  app.route({
    method: ['GET', 'HEAD'],
    url: '/redirect',
    config: { access: 'read' },
    handler: async (request, reply) => {
      const { redirectPort, redirectToken, redirectSignatureTimeoutSeconds } = context.config()
      const { key } = shardAndKey(request.target)
      checkName(key)
      if (key.split('/').some((part) => part === '.' || part === '..')) {
        throw new ClusterError(
          'REQUEST_INVALID',
          'Clients resolve . and .. in a Location: use /get for this key',
        )
      }
      if (redirectPort === undefined || redirectToken === undefined) {
        throw new ClusterError('NOT_CONFIGURED', 'There is no redirect-port, or no redirect-token')
      }
      const requested = rangeCheckOf(request)
      const { node, blob } = await findHolder(context, requireShard(request), key)
      if (!requested(blob.sizeBytes))
        throw new ClusterError('REQUEST_INVALID', 'The range lies outside of the blob')
      const headers = redirectHeaders({
        node,
        redirectPort,
        name: key,
        blob,
        token: redirectToken,
        // Read from the reply, because the configuration may have changed meanwhile.
        replyHeaders: Object.entries(reply.raw.getHeaders()).map(([name, value]) => [name, String(value)]),
        nowSeconds: Math.floor(Date.now() / 1000),
        validSeconds: redirectSignatureTimeoutSeconds,
      })
      return reply.code(302).headers(headers).send()
    },
  })
  done()
}

/**
 * Returns a check whether a blob of a given size has the requested Range. The client sends its Range to the node again, but
 * not `offset` and `size`, so these are refused.
 */
function rangeCheckOf({ raw, target }: FastifyRequest): (sizeBytes: number) => boolean {
  const slice = sliceOfQuery(target.query)
  if (slice !== undefined) {
    if (slice.offset === 0 && slice.size === undefined) return () => true
    throw new ClusterError(
      'REQUEST_INVALID',
      'A redirect leads to the whole blob, or to the Range that the client sends on: use /get for offset and size',
    )
  }
  const requested = parseRanges(raw.headers.range)
  if (requested === 'malformed') throw new ClusterError('REQUEST_INVALID', 'The Range is none')
  if (requested === undefined) return () => true
  return (sizeBytes) => resolveRanges(requested, sizeBytes) !== 'unsatisfiable'
}

interface Holder {
  /** With the store's UUID, even if the model does not have it yet. */
  readonly node: ServerNode
  readonly blob: NodeBlob
}

/**
 * A random node that has the blob; nodes that are up are queried first. If a node knows that the blob was deleted, older
 * copies on other nodes do not count, but newer uploads do. Throws BLOB_MISSING or NODES_AWAY.
 */
async function findHolder(context: GatewayContext, shard: Shard, key: string): Promise<Holder> {
  const path = pathOfName(key)
  const lacking: ServerNode[] = []
  let cause: unknown
  /** The newest deleted version that a node reports. Every version is above ''. */
  let deletedVersion: string | undefined
  for (const node of shuffled(shard.nodes, context)) {
    try {
      const result = await context.headAt(node, path)
      if (result.outcome === 'found' && result.blob.version > (deletedVersion ?? '')) {
        context.noteMissing({ shardId: shard.id, name: key, lacking, from: node })
        const { storeUuid } = await context.reads.identityOf(node)
        return { node: { ...node, storeUuid }, blob: result.blob }
      }
      if (result.outcome === 'missing') lacking.push(node)
      if (result.outcome === 'deleted') deletedVersion = newerOf(deletedVersion, result.version)
    } catch (error) {
      const code = codeOf(error)
      if (code !== 'NODE_AWAY' && code !== 'NODE_REFUSED') throw error
      cause = error
    }
  }
  if (deletedVersion !== undefined) throw new ClusterError('BLOB_MISSING', 'The blob of this key was deleted')
  if (cause === undefined) throw blobMissing()
  throw new ClusterError('NODES_AWAY', `Not all nodes of shard ${shard.id} could be asked`, { cause })
}

function newerOf(one = '', other = ''): string {
  return one > other ? one : other
}

function shuffled(nodes: readonly ServerNode[], { random, isUp }: GatewayContext): ServerNode[] {
  return nodes
    .map((node) => ({ node, up: isUp(node), rank: random() }))
    .sort((one, other) => Number(other.up) - Number(one.up) || one.rank - other.rank)
    .map(({ node }) => node)
}
