// GET /lookup/BUCKET/KEY queries every node of the bucket for the blob.
import { type ServerNode, type Shard } from '@backpack/cluster-model'
import { checkName, ClusterError, codeOf, pathOfName } from '@backpack/protocol'
import type { FastifyPluginCallback } from 'fastify'
import { isSignedByUser } from '../../auth/check-access.js'
import { requireShard } from '../authorize.js'
import { blobMissing } from '../gateway-responses.js'
import type { GatewayContext } from '../gateway-context.js'
import { shardAndKey } from '../gateway-request.js'
import { lookupResultOf, type NodeFinding } from '../read/lookup-result.js'

export const lookup: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  app.route({
    method: ['GET', 'HEAD'],
    url: '/lookup',
    config: { access: 'read' },
    handler: async (request, reply) => {
      const { key } = shardAndKey(request.target)
      checkName(key)
      const shard = requireShard(request)
      const responses = await queryAll(context, shard, key)
      checkFound(responses)
      const findings = responses.map(({ finding }) => finding)
      const from = findings.find((finding) => 'blob' in finding)?.node
      const lacking = findings.filter((finding) => 'absent' in finding).map(({ node }) => node)
      if (from !== undefined) context.noteMissing({ shardId: shard.id, name: key, lacking, from })
      const showsAddresses = isSignedByUser(shard.access, request.credentials)
      return reply.send(lookupResultOf(key, findings, { showsAddresses }))
    },
  })
  done()
}

interface NodeResponse {
  readonly finding: NodeFinding
  /** The version of the blob or of its tombstone. */
  readonly version: string | undefined
}

/** Queries all nodes concurrently. The responses are in the order of the shard. */
function queryAll(context: GatewayContext, { nodes }: Shard, key: string): Promise<NodeResponse[]> {
  const path = pathOfName(key)
  return Promise.all(nodes.map((node) => queryOne(context, node, path)))
}

async function queryOne(context: GatewayContext, node: ServerNode, path: string): Promise<NodeResponse> {
  try {
    const result = await context.headAt(node, path)
    if (result.outcome === 'found') {
      return { finding: { node, blob: result.blob }, version: result.blob.version }
    }
    const version = result.outcome === 'deleted' ? result.version : undefined
    return { finding: { node, absent: result.outcome }, version }
  } catch (error) {
    if (codeOf(error) === undefined) throw error
    return { finding: { node, away: (error as Error).message }, version: undefined }
  }
}

/**
 * Throws BLOB_MISSING if no node has the blob or one knows that it was deleted later. Throws NODES_AWAY if no node that
 * responds knows the blob, but some are unreachable.
 */
function checkFound(responses: readonly NodeResponse[]): void {
  const newest = (present: boolean) =>
    responses
      .filter(({ finding }) => 'blob' in finding === present)
      .map(({ version }) => version ?? '')
      .reduce((one, other) => (one > other ? one : other), '')
  const found = newest(true)
  if (found !== '' && found > newest(false)) return
  const unreachable = responses.filter(({ finding }) => 'away' in finding).length
  if (found === '' && newest(false) === '' && unreachable > 0) {
    throw new ClusterError('NODES_AWAY', `${unreachable} of ${responses.length} nodes do not answer`)
  }
  throw blobMissing()
}
