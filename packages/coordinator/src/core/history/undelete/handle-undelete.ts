// Restores a deleted or overwritten photo on all nodes of its shard. Each node that still has it copies it by itself, all with the same
// new version. The others get it through the queue, like the copies of an upload.
import type { ServerNode, Shard, Task } from '@backpack/cluster-model'
import type { Requester } from '@backpack/http-server'
import { type BlobAddress, checkName, ClusterError, detailOf, pathOfName } from '@backpack/protocol'
import type { ShardVersion, UndeleteReceipt } from '../../bucket/objects/undelete-types.js'
import type { UnconditionalWrite } from '../../consistency/unconditional-write.js'
import { WriteDeadline } from '../../consistency/write-deadline.js'
import { tryNode } from '../../nodes/node-health.js'
import { shardToRead } from '../../read/read-replicas.js'
import {
  type DeletedVersionsReport,
  gone,
  nothingThere,
  type PhotoPlace,
  queryVersions,
} from '../versions/deleted-versions.js'
import type { DeleteContext } from '../../delete/handle-delete.js'

export interface UndeleteRequest extends BlobAddress {
  /** The photo to restore, as handleDeletedVersions() lists them. Default: the newest that is older than the current one. */
  readonly version?: string | undefined
  readonly requester?: Requester | undefined
}

/** The photo may be written concurrently. Then everything is repeated, in at most this many rounds. */
const roundsMax = 3

/**
 * Resolves when one node has the photo again, and every other node has it too or has a task in the queue. Throws NAME_INVALID,
 * NAME_RESERVED, NAME_TOO_LONG, MODEL_MISSING, QUEUE_AWAY, NODES_AWAY, and NODE_REFUSED with
 * details.code VERSION_GONE if there is nothing to restore.
 */
export async function handleUndelete(
  context: DeleteContext,
  { shardId, name, version, requester }: UndeleteRequest,
): Promise<UndeleteReceipt> {
  return restoreVersion(context, placeOf(context, { shardId, name }), { version, requester })
}

interface RestoreOptions {
  readonly requester?: Requester | undefined
  readonly version?: string | undefined
  /** Only for an object in a bucket. */
  readonly review?: UnconditionalWrite
  /** Default: chooseVersion(). */
  readonly choose?: typeof chooseVersion
  /** Called in each round, before anything is changed. */
  readonly prepare?: (chosen: ShardVersion, look: DeletedVersionsReport) => Promise<void>
}

/** Like handleUndelete(). The photo is restored in the shard that has its bytes. */
export async function restoreVersion(
  context: DeleteContext,
  place: PhotoPlace,
  { version: wanted, choose = chooseVersion, prepare, requester, review }: RestoreOptions = {},
): Promise<UndeleteReceipt> {
  const { shards, path, where } = place
  let version = wanted
  let toExceed: string | undefined
  for (let round = 0; round < roundsMax; round++) {
    const sinceMs = performance.now()
    const look = await queryVersions(context, place)
    const { present = '' } = look
    const chosen = choose(look, version)
    const hasIt = (node: ServerNode) => chosen?.nodes.includes(node)
    const shard = shards.find(({ nodes }) => nodes.some(hasIt))
    if (chosen === undefined || shard === undefined) throw nothingThere(place, look)
    const holders = shard.nodes.filter(hasIt)
    if (holders.length < shard.nodes.length) await requireQueue(context)
    await prepare?.(chosen, look)
    const newVersion = await context.versions.next(
      toExceed !== undefined && toExceed > present ? toExceed : present,
    )
    // A store may have to search all its index logs first, so this gets as long as the largest upload.
    const deadline = new WriteDeadline(context.limits, requester).start(context.limits.blobBytesMax)
    await deadline.check()
    const recheck = review && (() => review.recheck(shard.id, newVersion))
    const options = { version: chosen.version, newVersion, fence: deadline.fenceWith({ sinceMs, recheck }) }
    const undeleteAt = (node: ServerNode) =>
      tryNode(
        context,
        node,
        () => context.nodes.undelete(node, path, options).catch(olderIfBeaten),
        'a restore failed on a store',
      )
    const results = await Promise.all(holders.map(undeleteAt))
    if (results.some((result) => result?.outcome === 'stored')) version = chosen.version
    // The photo was written since. This undelete still came after that.
    if (results.some((result) => result?.outcome === 'older')) continue
    const nodes = holders.filter((_, at) => results[at]?.outcome === 'stored')
    const stored = results.find((result) => result?.outcome === 'stored')
    if (stored?.outcome !== 'stored') continue
    toExceed = await review?.versionToExceed({
      shard,
      version: newVersion,
      holders: nodes,
      nodes,
      newer: undefined,
    })
    if (toExceed !== undefined) continue
    await queueCopies(context, { shard, path, version: newVersion, nodes })
    const { etag } = stored
    return { shardId: shard.id, version: newVersion, etag, sizeBytes: chosen.sizeBytes, nodes }
  }
  throw new ClusterError('NODES_AWAY', `The stores of ${where} could not restore the photo: try again`)
}

/** A write in another shard is no failure of the node. */
function olderIfBeaten(error: unknown): { readonly outcome: 'older' } {
  if (detailOf(error, 'toExceed') === undefined) throw error
  return { outcome: 'older' }
}

/** Without `wanted`, it is the newest version that is older than the current one. */
export function chooseVersion(
  { present = '', versions }: DeletedVersionsReport,
  wanted: string | undefined,
): ShardVersion | undefined {
  return versions.find(({ version }) => (wanted === undefined ? version < present : version === wanted))
}

/** Lists what could be restored. Throws like handleUndelete(). */
export async function handleDeletedVersions(
  context: DeleteContext,
  address: BlobAddress,
): Promise<DeletedVersionsReport> {
  return versionsAt(context, placeOf(context, address))
}

/** Like handleDeletedVersions(). */
export async function versionsAt(context: DeleteContext, place: PhotoPlace): Promise<DeletedVersionsReport> {
  const look = await queryVersions(context, place)
  if (look.versions.length === 0 && look.away.length > 0) throw nothingThere(place, look)
  return look
}

function placeOf(context: DeleteContext, { shardId, name }: BlobAddress): PhotoPlace {
  checkName(name)
  const shard = shardToRead(context, shardId)
  if (shard === undefined) throw gone(`There is no shard ${JSON.stringify(shardId)}`)
  return { shards: [shard], path: pathOfName(name), where: `shard ${shardId}` }
}

/** Throws QUEUE_AWAY before anything is changed: a second undelete could restore something else. */
async function requireQueue({ queue }: DeleteContext): Promise<void> {
  const figures = await queue.figures()
  if (figures !== undefined && (figures.serversTaking ?? figures.serversUp) > 0) return
  throw new ClusterError('QUEUE_AWAY', 'No queue server accepts tasks, and some stores need a copy')
}

async function queueCopies(
  context: DeleteContext,
  {
    shard,
    path,
    version,
    nodes,
  }: Omit<UndeleteReceipt, 'shardId' | 'etag' | 'sizeBytes'> & { shard: Shard; path: string },
): Promise<void> {
  const from = nodes.map(({ id }) => id)
  const tasks = shard.nodes
    .filter((node) => !nodes.includes(node))
    .map(({ id }): Task => ({ op: 'copy', shard: shard.id, path, version, from, to: id }))
  if (tasks.length === 0 || (await context.queue.pushMissed(tasks))) return
  const message = `The photo was restored on ${nodes.length} of ${shard.nodes.length} stores. No queue server accepts tasks, so the next repair will copy it to the others`
  throw new ClusterError('QUEUE_AWAY', message, { version, copies: nodes.length })
}
