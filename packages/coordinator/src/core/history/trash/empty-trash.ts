// Empties the trash of a bucket: measure it → delete the parts of deleted objects → record the time → let each store reclaim the space.
//
// Only the record in the configuration permits a store to drop anything. So an interruption loses nothing else, and a store that is
// down empties its trash when it returns.
import { type EditOptions, recordEmptied, type ServerNode } from '@backpack/cluster-model'
import { ClusterError, codeOf, detailOf, msOfVersion } from '@backpack/protocol'
import { pMapIterable } from 'p-map'
import * as z from 'zod'
import { judgeUpload, type Verdict } from '../../bucket/multipart/judge-upload.js'
import { removeParts, uploadIdsOf } from '../../bucket/multipart/remove-parts.js'
import { type BucketWriteScope, folderOfUpload } from '../../bucket/objects/bucket-scope.js'
import { walkNames } from '../../bucket/objects/list-names.js'
import type { CoreContext } from '../../core-context.js'
import { deliverRetention } from './deliver-retention.js'

const uploadsAtOnce = 8

const planSchema = z.object({
  volumes: z.number(),
  rewrittenBytes: z.number(),
  durationMsMin: z.number(),
  skippedBytes: z.number(),
})

const reportSchema = z.object({
  trashBytes: z.number().min(0),
  obstacle: z.enum(['held', 'rewind', 'no-room', 'damaged']).optional().catch(undefined),
  lackingBytes: z.number().optional(),
  plan: planSchema.optional(),
  recommendedPlan: planSchema.optional(),
  skippedBytes: z.number().optional(),
})

export interface EmptyTrashOptions extends EditOptions {
  readonly name: string
  /** It may be that of a removed bucket. */
  readonly namespace: string
  /** Volumes with a lower percentage of garbage are not compacted for this trash. Default: 0. */
  readonly garbagePercentMin?: number | undefined
  /** Called when the trash is emptied, and the stores begin to reclaim its space. */
  readonly onRecorded?: (() => void) | undefined
}

export interface NodeTrash {
  readonly node: string
  /** The size of the bucket's trash on this node before it was emptied. */
  readonly trashBytes: number
  readonly freedBytes: number
  /** Why space is left, or would be. */
  readonly obstacle?: z.infer<typeof reportSchema>['obstacle'] | 'unreachable'
  /** With 'no-room': how much more free space the disk needs. */
  readonly lackingBytes?: number | undefined
  /** The cost with the given threshold, and with the recommended one. Missing if the store is unreachable. */
  readonly plan?: z.infer<typeof planSchema> | undefined
  readonly recommendedPlan?: z.infer<typeof planSchema> | undefined
  /** What the threshold has left on the disk. */
  readonly skippedBytes?: number | undefined
}

export interface EmptiedTrash {
  /** What was deleted or overwritten until then cannot be restored, in ms since 1970. Undefined in a dry run. */
  readonly emptiedAtMs: number | undefined
  readonly nodes: readonly NodeTrash[]
  /** True if the parts of objects that were deleted in the last minutes could not be included, because a node is down or incomplete. */
  readonly mayLeaveParts: boolean
  readonly warnings: readonly string[]
}

/** Throws EDIT_REFUSED while a rewind holds the trash or a daemon is too old for a threshold, the errors of edits, and the reason of the signal. */
export async function emptyTrash(
  context: CoreContext,
  { name, namespace, garbagePercentMin = 0, onRecorded, ...options }: EmptyTrashOptions,
): Promise<EmptiedTrash> {
  const { tree, watch, nodes: client, versions } = context
  const { dryRun = false, signal } = options
  const found = watch.snapshot.buckets.get(name)
  const bucket = found?.namespace === namespace ? found : undefined
  const nodes = [...(bucket?.shards ?? watch.snapshot.shards.values())].flatMap((shard) => shard.nodes)
  const request = { namespace, bucket: name, garbagePercentMin }
  let target = `/-/trash?namespace=${namespace}`
  if (garbagePercentMin > 0) {
    target += `&minGarbage=${garbagePercentMin}`
    // A refusal must come before any part is deleted.
    await recordEmptied(tree, { ...request, atMs: Date.now() }, { ...options, dryRun: true })
  }
  const measure = (node: ServerNode) => reportOf(node, client.getJson(node, target, signal))
  let measured = await Promise.all(nodes.map(measure))
  if (!dryRun && measured.some(({ obstacle }) => obstacle === 'rewind'))
    throw new ClusterError('EDIT_REFUSED', 'A rewind holds the trash. Empty it when the rewind has finished')
  const partBytes =
    bucket === undefined
      ? new Map<string, number>()
      : await releaseParts({ context, bucketName: name }, options)
  measured = measured.map((each) => withParts(each, partBytes?.get(each.node) ?? 0, garbagePercentMin))
  const mayLeaveParts = partBytes === undefined
  if (dryRun) return { emptiedAtMs: undefined, nodes: measured, mayLeaveParts, warnings: [] }

  // Stores compare this time with versions, so it comes from their clock.
  const emptiedAtMs = msOfVersion(await versions.next()) - versions.largeLeadMs
  const { warnings } = await recordEmptied(tree, { ...request, atMs: emptiedAtMs }, options)
  const lacking = await deliverRetention(context, signal)
  onRecorded?.()
  const reclaim = async (node: ServerNode, at: number): Promise<NodeTrash> => {
    const before = measured[at] as NodeTrash
    if (before.obstacle === 'unreachable') return before
    if (lacking.some(({ serverId }) => serverId === node.id)) return { ...before, obstacle: 'unreachable' }
    const left = await reportOf(node, client.post(node, `/-/trash/reclaim?namespace=${namespace}`, signal))
    const leftBytes = left.trashBytes + (left.skippedBytes ?? 0)
    const freedBytes = left.obstacle === 'unreachable' ? 0 : Math.max(0, before.trashBytes - leftBytes)
    const { trashBytes, plan, recommendedPlan } = before
    return { ...left, trashBytes, freedBytes, plan, recommendedPlan }
  }
  return { emptiedAtMs, nodes: await Promise.all(nodes.map(reclaim)), mayLeaveParts, warnings }
}

/** The store took these parts for live blobs. A threshold may skip their volumes, so a plan with one does not promise their space. */
function withParts(trash: NodeTrash, partBytes: number, garbagePercentMin: number): NodeTrash {
  const skipping = (plan: NodeTrash['plan']) =>
    plan && { ...plan, skippedBytes: plan.skippedBytes + partBytes }
  return {
    ...trash,
    trashBytes: trash.trashBytes + partBytes,
    plan: garbagePercentMin > 0 ? skipping(trash.plan) : trash.plan,
    recommendedPlan: skipping(trash.recommendedPlan),
  }
}

async function reportOf({ id }: ServerNode, response: Promise<unknown>): Promise<NodeTrash> {
  try {
    return { node: id, freedBytes: 0, ...reportSchema.parse(await response) }
  } catch (error) {
    if (codeOf(error) !== 'NODE_AWAY' && codeOf(error) !== 'NODE_REFUSED') throw error
    // A wrong cluster secret must not look like a node that is down.
    if (detailOf(error, 'status') === 403 || detailOf(error, 'status') === 401) throw error
    return { node: id, trashBytes: 0, freedBytes: 0, obstacle: 'unreachable' }
  }
}

/**
 * The parts of a multipart object are deleted some minutes after the object, which would put them in the trash after it was emptied. So
 * this deletes them now, on the usual evidence. Returns their size by node, or undefined if the cluster is not complete enough.
 */
async function releaseParts(
  scope: BucketWriteScope,
  { dryRun, signal }: EditOptions,
): Promise<ReadonlyMap<string, number> | undefined> {
  const bytesByNode = new Map<string, number>()
  const isGarbage = ({ kind }: Verdict) => kind === 'replaced' || kind === 'abandoned'
  const release = async (uploadId: string) => {
    if (!isGarbage(await judgeUpload(scope, { uploadId }))) return
    for await (const { shard, blob } of walkNames(scope, { prefix: folderOfUpload(scope, uploadId) }))
      for (const { id } of shard.nodes)
        bytesByNode.set(id, (bytesByNode.get(id) ?? 0) + (blob?.sizeBytes ?? 0))
    if (dryRun !== true) await removeParts(scope, { uploadId }, isGarbage)
  }
  try {
    for await (const _done of pMapIterable(uploadIdsOf(scope), release, { concurrency: uploadsAtOnce }))
      signal?.throwIfAborted()
    return bytesByNode
  } catch (error) {
    signal?.throwIfAborted()
    if (codeOf(error) === undefined) throw error
    return undefined
  }
}
