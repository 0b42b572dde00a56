// Queries all nodes of some shards for the versions of a photo that they can restore. Unlike read-history.ts, which needs a
// bucket, it works for any photo.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { ClusterError, codeOf, describePeriod, msOfVersion, namespaceInPath } from '@backpack/protocol'
import { type NodeVersion, type NodeVersions } from '@backpack/store-client'
import type { ShardVersion, ShardVersions } from '../../bucket/objects/undelete-types.js'
import { queryNode, nodesToQuery } from '../../nodes/node-health.js'
import type { DeleteContext } from '../../delete/handle-delete.js'
import { groupCopies } from './merge-versions.js'

interface NodeResponse {
  readonly node: ServerNode
  readonly result: NodeVersions
}

export interface DeletedVersionsReport extends ShardVersions {
  /** The unreachable nodes. The library returns this field, so its name stays. */
  readonly away: readonly ServerNode[]
}

export interface PhotoPlace {
  /** Where the photo may have been. */
  readonly shards: readonly Shard[]
  /** Its target on their nodes. */
  readonly path: string
  /** For messages, such as `shard 1`. */
  readonly where: string
}

/** Never throws because of a node. */
export async function queryVersions(
  context: DeleteContext,
  { shards, path }: PhotoPlace,
): Promise<DeletedVersionsReport> {
  const responses: NodeResponse[] = []
  const request = async (node: ServerNode) => {
    try {
      const result = await queryNode(context.health, node, () => context.nodes.deletedVersions(node, path))
      responses.push({ node, result })
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      context.log.warn({ err: error, node: node.id }, 'a store did not list its restorable versions')
    }
  }
  await Promise.all(shards.flatMap(({ nodes }) => nodesToQuery(context, nodes)).map(request))
  const responded = new Set(responses.map(({ node }) => node))
  const unreachable = shards.flatMap(({ nodes }) => nodes).filter((node) => !responded.has(node))
  const merged = mergeVersions(responses)
  const versions = namespaceInPath(path) === undefined ? merged.versions : withoutRetagged(merged.versions)
  return { ...merged, versions, away: unreachable }
}

/** Tagging writes the same bytes again within the millisecond of their version. Only the newest of these needles is listed. */
function withoutRetagged(versions: readonly ShardVersion[]): ShardVersion[] {
  const uploadOf = ({ version, etag }: ShardVersion) => `${msOfVersion(version)}${etag.slice(-10)}`
  const newest = new Map(versions.toReversed().map((each) => [uploadOf(each), each.version]))
  return versions.filter((each) => newest.get(uploadOf(each)) === each.version)
}

/** Why there is nothing to restore: the error for the client. */
export function nothingThere(
  { where }: PhotoPlace,
  { away: unreachable, keepDeletedMs }: DeletedVersionsReport,
): ClusterError {
  if (unreachable.length > 0) {
    const message = `Stores ${unreachable.map(({ id }) => id).join(', ')} of ${where} are unreachable, and the others have no such photo to restore`
    return new ClusterError('NODES_AWAY', message)
  }
  const longestMs = Math.max(0, ...keepDeletedMs.map((ms) => ms ?? 0))
  const retention =
    longestMs === 0
      ? 'Without --keep-deleted, deleted and overwritten photos are kept only until their space is needed'
      : `Deleted and overwritten photos are kept for ${describePeriod(longestMs)}`
  return gone(`The trash of ${where} has no such photo. ${retention}`)
}

/** The stores reported this. Clients get their code and status. */
export function gone(message: string): ClusterError {
  return new ClusterError('NODE_REFUSED', message, { status: 404, code: 'VERSION_GONE' })
}

/**
 * Merges the versions of a photo that the nodes of a shard report. They may differ: one was unreachable during an overwrite, another
 * has reclaimed the space of what was deleted. Pure.
 */
function mergeVersions(responses: readonly NodeResponse[]): ShardVersions {
  const present = responses
    .flatMap(({ result }) => result.present ?? [])
    .sort()
    .at(-1)
  const isDeleted = responses.every(({ result }) =>
    result.versions.every(({ version }) => version !== present),
  )
  // A node that missed a deletion does not know that the photo was in the trash when that was emptied.
  const isRetained = ({ version }: NodeVersion) =>
    responses.every(({ result }) => version >= (result.emptiedBefore ?? ''))
  const copies = responses.flatMap(({ node, result }) =>
    result.versions.filter(isRetained).map((version) => ({ node, version })),
  )
  const versions = groupCopies(copies, ({ version }) => keyOf(version)).map((group): ShardVersion => {
    const version = group.map((copy) => copy.version).reduce(firstReplaced)
    const merged = { ...version, nodes: group.map(({ node }) => node) }
    if (version.replacedAtMs !== undefined || version.version === present || present === undefined)
      return merged
    return { ...merged, replacedAtMs: msOfVersion(present), deleted: isDeleted }
  })
  return { present, versions, keepDeletedMs: responses.map(({ result }) => result.keepDeletedMs) }
}

/**
 * Equal versions may differ: an old copy may lack the headers. What has more of them sorts later, so that it is
 * preferred.
 */
function keyOf({ etag, headers, expiresAtMs }: NodeVersion): string {
  return `${etag}${headers === undefined ? '' : JSON.stringify(headers)}${expiresAtMs ?? ''}`
}

/** A node that missed an overwrite knows only of a later one. */
function firstReplaced(one: NodeVersion, other: NodeVersion): NodeVersion {
  const { replacedAtMs = Number.POSITIVE_INFINITY } = one
  return (other.replacedAtMs ?? Number.POSITIVE_INFINITY) < replacedAtMs ? other : one
}
