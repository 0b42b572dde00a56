// The owner's choice to serve from a copy that has missed writes, or was restored. See
// docs/design/protocol.md#lost-stores-and-the-owners-choice.
import {
  acceptDisks,
  type ClusterSnapshot,
  type ClusterTree,
  copyEntryOf,
  type CopyRecord,
  emptiedStoreOf,
  hasBeenFilled,
  ignoreUnreadable,
  lineageReportSchema,
  nameOfStore,
  planPromotion,
  processActor,
  programFor,
  readCluster,
  readLatestCopyRecord,
  reduceCopyRecord,
  type ServerNode,
  type Shard,
  withAudit,
} from '@backpack/cluster-model'
import { CliError, printNote } from '@backpack/command-line'
import { lineageTarget } from '@backpack/protocol'
import { HttpNodeClient } from '@backpack/store-client'
import { pollUntil } from '@backpack/system'
import { queryStats } from '../../disks/query-stats.js'
import { readEpochRecord } from '../../takeover/server-identity.js'
import type { DiskContext } from './disk-commands.js'

/** The replicator that led the shard may have died with another machine, and its session must expire first. */
const acceptMsMax = 60_000

export interface Promotion {
  readonly shard: Shard
  readonly node: ServerNode
  /** Since when it has missed writes, in ms since 1970. */
  readonly sinceMs: number | undefined
  /** The revision in which it became outdated. */
  readonly revision: number
  /** It has lost its entry, so nobody knows what it lacks. */
  readonly isRestored?: true
  /** No store of the shard is known to have its data, so this one may be empty. */
  readonly mayBeEmpty?: true
}

/** The available store that was current last, and among equals a local one. Undefined if none of them has ever been current. */
export function choosePromotion(
  record: CopyRecord,
  shard: Shard,
  availableIds: readonly string[],
): Promotion | undefined {
  const candidates = shard.nodes.flatMap((node) => {
    const entry = copyEntryOf(record, shard, node)
    return entry?.state === 'outdated' && entry.emptiedWhile === undefined && availableIds.includes(node.id)
      ? { shard, node, sinceMs: entry.sinceMs, revision: entry.revision }
      : []
  })
  return candidates.sort(
    (one, other) => other.revision - one.revision || distanceOf(one) - distanceOf(other),
  )[0]
}

/** For a shard without an outdated store that is available. Undefined unless it waits for the disk of an emptied store. A store that has data comes first. */
export async function chooseAfterEmptying(
  tree: ClusterTree,
  record: CopyRecord,
  { shard, availableIds }: { readonly shard: Shard; readonly availableIds: readonly string[] },
): Promise<Promotion | undefined> {
  if (emptiedStoreOf(record, shard) === undefined) return undefined
  const restored = await chooseRestored(tree, shard, availableIds)
  const node = restored?.node ?? shard.nodes.find(({ id }) => availableIds.includes(id))
  return node && { shard, node, sinceMs: undefined, revision: 0, isRestored: true, mayBeEmpty: true }
}

/** For a shard without an outdated store that is available. A store that was never filled is no candidate. */
export async function chooseRestored(
  tree: ClusterTree,
  shard: Shard,
  availableIds: readonly string[],
): Promise<Promotion | undefined> {
  const candidates: Promotion[] = []
  for (const node of shard.nodes) {
    // A disk that has replaced another has the epoch record of that one until its first start.
    if (!availableIds.includes(node.id) || node.storeUuid === undefined) continue
    if (hasBeenFilled(await readEpochRecord(tree, node.id)))
      candidates.push({ shard, node, sinceMs: undefined, revision: 0, isRestored: true })
  }
  return candidates.sort((one, other) => distanceOf(one) - distanceOf(other))[0]
}

function distanceOf({ node }: Promotion): number {
  return node.localDirectory === undefined ? 1 : 0
}

/** The new UUID of an emptied store counts as a further loss when it is published, which would undo a promotion. Throws CliError. */
export async function untilIdentified({ tree, watch, signal }: DiskContext): Promise<void> {
  const record = await readLatestCopyRecord(tree)
  const arePublished = async () => {
    const shards = [...watch.snapshot.shards.values()].filter((shard) => emptiedStoreOf(record, shard))
    const nodes = shards.flatMap((shard) => shard.nodes)
    const reports = await queryStats(
      nodes.map(({ id, url }) => ({ id, url })),
      signal,
    )
    return nodes.every(({ id, storeUuid }) => (reports.get(id)?.figures.storeUuid ?? storeUuid) === storeUuid)
  }
  if (!(await pollUntil(arePublished, { everyMs: 200, withinMs: acceptMsMax, signal })))
    throw new CliError('No coordinator has registered the new directories of the stores.', {
      advice: 'Make sure that a coordinator is running, and repeat the command.',
    })
}

/** Changes all shards at once, and writes the audit log. Throws CliError if a store was wiped since it was chosen, and the errors of the tree. */
export async function promoteCopies(
  { tree, snapshot }: { readonly tree: ClusterTree; readonly snapshot: ClusterSnapshot },
  promotions: readonly Promotion[],
): Promise<void> {
  const events = promotions.map(({ shard, node, sinceMs }) => ({
    action: 'copy-promoted',
    shard: shard.id,
    details: {
      store: nameOfStore(snapshot, 'store', node.id),
      outdatedSince: sinceMs && new Date(sinceMs).toISOString(),
    },
  }))
  const plan = (record: CopyRecord) => {
    const isLost = ({ shard, node, isRestored }: Promotion) =>
      !isRestored && (copyEntryOf(record, shard, node)?.state ?? 'new') === 'new'
    if (promotions.some(isLost))
      throw new CliError('The copies have changed meanwhile, so none was promoted.', {
        advice: `\`${programFor(snapshot)} status\` shows their state.`,
      })
    return planPromotion(record, promotions, Date.now())
  }
  const onWarning = (warning: string) => printNote(`Warning: ${warning}.`)
  await withAudit(tree, { actor: processActor('command'), events, onWarning }, () =>
    reduceCopyRecord(tree, plan),
  )
  const accepted = promotions.flatMap(({ shard }) => shard.nodes)
  await acceptDisks(tree, accepted).catch(ignoreUnreadable)
}

/**
 * Resolves when the replicator has recorded the present epoch of a promoted store as healthy. Until then a restored store may refuse
 * reads, and a restart would undo its promotion. The server must be open. Throws CliError, and the errors of the tree and the store.
 */
export async function untilAccepted(
  { tree, snapshot, clusterSecret, signal }: DiskContext,
  promotion: Promotion,
): Promise<void> {
  const { shard } = promotion
  // A store that was opened just now may have another port.
  const node = (await readCluster(tree)).servers.get(promotion.node.id) ?? promotion.node
  await using client = new HttpNodeClient({ clusterSecret })
  const query = async () => lineageReportSchema.parse(await client.getJson(node, lineageTarget, signal))
  const { run } = await query()
  const failure = new CliError(
    `The promotion of ${nameOfStore(snapshot, 'store', node.id)} has not taken effect.`,
    {
      advice: `Check \`${programFor(snapshot)} status\`, make sure that a replicator is running, and repeat the command.`,
    },
  )
  const isAccepted = async () => {
    const epoch = await readEpochRecord(tree, node.id)
    const report = await query()
    if (report.run !== run || !(promotion.mayBeEmpty ?? hasBeenFilled(epoch))) throw failure
    if (copyEntryOf(await readLatestCopyRecord(tree), shard, node)?.state === 'current')
      // A shard's only store may have no record of its epochs.
      return epoch === undefined || (epoch.run === run && epoch.problem === undefined && !report.isUnverified)
    // A replicator removes the entry when it first sees this epoch, which may be after the promotion.
    await reduceCopyRecord(tree, (record) => {
      if (shard.nodes.some((each) => copyEntryOf(record, shard, each)?.state === 'current')) throw failure
      return planPromotion(record, [promotion], Date.now())
    })
    return false
  }
  if (!(await pollUntil(isAccepted, { everyMs: 200, withinMs: acceptMsMax, signal }))) throw failure
}
