// Looks a name up in the shards of a bucket. Any node may have the only copy of the latest write, so all are queried, unless leases
// show that one node of a shard can respond for the others. Of all that they have, the highest version counts, even if it is a
// tombstone. name-query.ts decides which of them read their disks. See docs/design/protocol.md#leases-and-rechecks.
import { type CopyRecord, hasMissedWrites, type ServerNode, type Shard } from '@backpack/cluster-model'
import { ClusterError, msOfVersion, pathOfName } from '@backpack/protocol'
import { foundIfLost, type HeadResult, isLostBlob, isOutrun, type NodeBlob } from '@backpack/store-client'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { orderNodes } from '../nodes/node-order.js'
import { mayBeSuperseded } from './completeness.js'
import type { LeaseUse } from './read-leases.js'
import {
  collectResponses,
  type NodeResponse,
  requireEveryShard,
  type ShardResponses,
} from './query-shards.js'
import { bucketOf, withShards } from './current-bucket.js'
import type { ConsistencyContext, ConsistencyScope } from './consistency-context.js'
import { NameQuery, type NameQueryOptions, unread, versionIn } from './name-query.js'
import { queryNode } from '../nodes/node-health.js'
import { againIfOvertaken, overtaken, revealFromOne, revealVersion } from './reveal-version.js'

export interface Needle {
  readonly shard: Shard
  readonly version: string
  /** Undefined for a tombstone. A lost version has a placeholder: see isLost(). */
  readonly blob: NodeBlob | undefined
}

export interface LiveNeedle extends Needle {
  readonly blob: NodeBlob
}

/** What the nodes of a bucket have of one name. */
export interface NameLookup extends ShardResponses<HeadResult> {
  /** Undefined if no node that responded knows the name. */
  readonly newest: Needle | undefined
  /** Whether an unreachable shard may have a newer needle: an outdated node shows one, or the shard of `newest` has missed changes. */
  readonly mayBeSuperseded: boolean
}

/** A read queues the copies that it finds missing. A write is about to replace or delete them. Reads and conditions recheck nodes that count as down. */
type Purpose = 'read' | 'write' | 'condition'

const missing: HeadResult = { outcome: 'missing' }
const roundsMax = 4
/** A write with an older version has ended, unless it is unusually slow. */
const inFlightMs = 10_000

export function lookUp(
  { health, nodes }: ConsistencyContext,
  node: ServerNode,
  name: string,
  variantKey?: string,
): Promise<HeadResult> {
  return queryNode(health, node, () => nodes.lookUp(node, name, variantKey))
}

interface LookupOptions {
  /** With it, the first node of each shard may respond for the others, and so may any sibling that has the same sum. */
  readonly leaseUse?: LeaseUse | undefined
  readonly read?: NameQueryOptions['read']
  readonly reader?: NameQueryOptions['reader']
}

/**
 * Queries these shards once. Throws NODES_AWAY if a node with a slow disk may have the newest version, except for a write: that goes on
 * as if the node were unreachable.
 */
export function findIn(
  context: ConsistencyContext,
  shards: readonly Shard[],
  name: string,
  purpose: Purpose = 'read',
  options: LookupOptions = {},
): Promise<NameLookup> {
  return againIfOvertaken(() => findOnce(context, { shards, name, purpose }, options))
}

async function findOnce(
  context: ConsistencyContext,
  { shards, name, purpose }: Lookup,
  options: LookupOptions,
): Promise<NameLookup> {
  let before = context.currentCopies.record
  let found = await queryNodes(context, { shards, name, purpose }, options)
  const vouched =
    purpose === 'read' && found.unreachable.length > 0
      ? await findUnchanged(context, found.unreachable, name)
      : []
  // The queue and the record vouch only for what a node responds afterwards.
  if (vouched.length > 0 || (found.unreachable.length > 0 && context.currentCopies.record !== before)) {
    before = context.currentCopies.record
    found = await queryNodes(context, { shards, name, purpose, vouched }, options)
  }
  const { responses, unreachable, isComplete, cause } = found
  let newest: Needle | undefined
  for (const { shard, result } of responses) {
    if (result.outcome === 'missing') continue
    const needle = {
      shard,
      version: versionIn(result),
      blob: result.outcome === 'found' ? result.blob : undefined,
    }
    if (newest === undefined || outranks(needle, newest)) newest = needle
  }
  if (purpose !== 'write' && newest !== undefined && !isLost(newest)) {
    if (unreachable.length > 0) requireOnCurrentNodes(before, newest, responses)
    if (purpose === 'read') queueReadRepair(context, { name, newest, responses })
    if (!vouched.some((node) => newest.shard.nodes.includes(node)))
      await reveal(context, { name, newest, responses }, before)
    await untilVisible(context, { name, newest }, { responses, isComplete })
  }
  const mayBeOld =
    newest !== undefined &&
    unreachable.length > 0 &&
    // An outdated node has no task for a fence that it has missed.
    (vouched.some((node) => newest.shard.nodes.includes(node)) ||
      found.distrusted?.some(({ result }) => versionIn(result) > newest.version) === true ||
      (await mayBeSuperseded(context, newest.shard, unreachable)))
  const isAllRead = isComplete && responses.every(({ result }) => result !== unread)
  return { responses, unreachable, isComplete: isAllRead, cause, newest, mayBeSuperseded: mayBeOld }
}

/**
 * For a lookup that misses a shard. A version that a current node lacks is not acknowledged, so a later write to that shard may not have
 * seen it. Its write may also be in flight, so the lookup begins again.
 */
function requireOnCurrentNodes(record: CopyRecord, newest: Needle, responses: NameLookup['responses']): void {
  for (const { shard, node, result } of responses)
    if (
      shard === newest.shard &&
      record.stores[node.id]?.state === 'current' &&
      result !== unread &&
      isLive(newest) &&
      versionIn(result) < newest.version
    )
      throw overtaken()
}

interface Lookup {
  readonly shards: readonly Shard[]
  readonly name: string
  readonly purpose: Purpose
  readonly vouched?: readonly ServerNode[]
}

/** The outdated nodes of these shards that have missed no write of the name. See docs/design/protocol.md#unchanged-names-on-one-server. */
async function findUnchanged(
  { currentCopies, queue: { queue }, isUp }: ConsistencyContext,
  shards: readonly Shard[],
  name: string,
): Promise<ServerNode[]> {
  const outdated = shards.flatMap((shard) =>
    shard.nodes.filter((node) => isUp(node) && hasMissedWrites(currentCopies.record, shard, node)),
  )
  const verdicts = await Promise.all(
    outdated.map(async ({ id }) => queue.isDelivered?.(id, pathOfName(name))),
  )
  return outdated.filter((_, at) => verdicts[at] === true)
}

function reveal(
  context: ConsistencyContext,
  { name, newest, responses }: { name: string; newest: Needle; responses: NameLookup['responses'] },
  before: CopyRecord,
): Promise<void> | undefined {
  const { shard, version } = newest
  if (shard.nodes.length === 1) return undefined
  const revealed = { shard, name, version, isDeleted: !isLive(newest) }
  const own = responses.filter((each) => each.shard === shard)
  // Siblings share one result if only one of them was read. The version may have arrived there after their reports.
  const results = new Set(own.map(({ result }) => result))
  const asking = results.size < own.length ? revealFromOne(context, revealed) : undefined
  const isFromOne = own.length === shard.nodes.length && results.size === 1
  return asking ?? (isFromOne ? undefined : revealVersion(context, revealed, own, before))
}

/** Whether all nodes of the shard are stores of this process, and have just reported that they lack the name. See lacks() for `fences`. */
export function isAbsentFrom(
  { nodes: client, isUp, currentCopies }: ConsistencyContext,
  shard: Shard,
  name: string,
  fences = false,
): boolean {
  for (const node of shard.nodes) if (!client.lacks(node, name, fences) || !isUp(node)) return false
  return shard.nodes.length > 0 && !currentCopies.awaitsOwner(shard)
}

/** On one server, this sends requests only to the shard that has the name. */
async function queryNodes(
  context: ConsistencyContext,
  lookup: Lookup,
  options: LookupOptions,
): Promise<ShardResponses<HeadResult>> {
  const absences: NodeResponse<HeadResult>[] = []
  const shards: Shard[] = []
  for (const shard of lookup.shards) {
    if (!isAbsentFrom(context, shard, lookup.name)) shards.push(shard)
    else for (const node of shard.nodes) absences.push({ shard, node, result: missing })
  }
  if (shards.length === 0) {
    // Otherwise a caller that polls for a name would block the event loop.
    await nextTurn()
    return { responses: absences, unreachable: [], isComplete: true, cause: undefined }
  }
  const found = await sendQueries(context, { ...lookup, shards }, options)
  return absences.length === 0 ? found : { ...found, responses: found.responses.concat(absences) }
}

async function sendQueries(
  context: ConsistencyContext,
  lookup: Lookup,
  { leaseUse, read, reader }: LookupOptions,
): Promise<ShardResponses<HeadResult>> {
  const { shards, name, purpose } = lookup
  for (let tries = 1; ; tries++) {
    if (purpose !== 'write') await context.rechecks.run(shards, name)
    const query = new NameQuery(context, {
      name,
      read,
      reader,
      isRevealed: purpose !== 'write',
      trustsSums: leaseUse !== undefined,
    })
    const firstNodes = reader ? undefined : leaseUse && firstNodesInSync(context, shards, name, leaseUse)
    const responses =
      (firstNodes && (await queryFirstNodes(query, lookup, firstNodes))) ??
      (await collectResponses(
        context,
        shards,
        (shard, node) => query.at(shard, node).catch(foundIfLost),
        lookup.vouched,
      ))
    const { diskError: cause } = query
    // By now the disk is known to be slow, so the next try chooses another one.
    if (isOutrun(cause) && tries < roundsMax) continue
    if (cause === undefined || purpose === 'write') return responses
    throw new ClusterError(
      'NODES_AWAY',
      'A disk that is slow or hangs may have the newest version: try again',
      { cause },
    )
  }
}

/**
 * For each shard, the node that is first for this name, if it has every acknowledged write of the name that the others have. All
 * coordinators choose the same one, so what it has shown to one of them, it shows to all. Undefined unless each shard has such a node.
 */
export function firstNodesInSync(
  context: ConsistencyContext,
  shards: readonly Shard[],
  name: string,
  leaseUse: LeaseUse,
): ServerNode[] | undefined {
  const { isUp, leases } = context
  const use = leaseUse === 'renew' && leases.areLookupsFrequent() ? 'renew' : 'keep'
  if (!areAllUp(context, shards) || !leases.areInSync(name, shards, use)) return undefined
  return shards.map(({ nodes }) => orderNodes(nodes, name, isUp)[0] as ServerNode)
}

export function areAllUp({ isUp, currentCopies }: ConsistencyContext, shards: readonly Shard[]): boolean {
  return (
    shards.every(({ nodes }) => nodes.length > 0 && nodes.every(isUp)) &&
    !shards.some(currentCopies.awaitsOwner)
  )
}

/** Undefined if the other nodes must be queried too: after a failure, and for a read that does not find just one live needle. */
async function queryFirstNodes(
  query: NameQuery,
  { shards, purpose }: Lookup,
  firstNodes: readonly ServerNode[],
): Promise<ShardResponses<HeadResult> | undefined> {
  const settled = await Promise.allSettled(
    firstNodes.map((node, at) => query.atFirstNode(shards[at] as Shard, node)),
  )
  const results = settled.flatMap((each) => (each.status === 'fulfilled' ? (each.value ?? []) : []))
  if (results.length < shards.length || (purpose !== 'write' && !hasOneLive(results))) return undefined
  const responses: NodeResponse<HeadResult>[] = []
  for (const [at, shard] of shards.entries())
    for (const node of shard.nodes) responses.push({ shard, node, result: results[at] as HeadResult })
  return { responses, unreachable: [], isComplete: true, cause: undefined }
}

function hasOneLive(results: readonly HeadResult[]): boolean {
  const live = results.find(({ outcome }) => outcome === 'found')
  return live !== undefined && results.every((result) => agrees(result, versionIn(live), result === live))
}

/** Whether a node has what it should if this live version is the newest. */
export function agrees(result: HeadResult, version: string, isSameShard: boolean): boolean {
  if (result.outcome === 'found') return isSameShard && result.blob.version === version
  return !isSameShard && versionIn(result) < version
}

/**
 * Delays a lookup that has seen a write which some nodes still lack. The write may be in flight, so its writer has not waited for the
 * leases yet. Once a read or a failed condition has revealed it, no later request may overlook it:
 *
 *   C1   sends x=2 to A and B, and so far only A has it
 *   C2   queries both, and would return x=2 at once
 *   C3   still holds a lease from A, reads B alone, and would return x=1 after that
 *
 * So C2 first waits for the leases of A, as the writer would.
 */
function untilVisible(
  { clock, leases, isUp }: ConsistencyContext,
  { name, newest: { shard, version } }: { name: string; newest: Needle },
  { responses, isComplete }: Pick<NameLookup, 'responses' | 'isComplete'>,
): Promise<void> | undefined {
  const isFirst = (node: ServerNode) => node === orderNodes(shard.nodes, name, isUp)[0]
  const mayLackIt =
    !isComplete ||
    responses.some((each) => each.shard === shard && versionIn(each.result) < version && isFirst(each.node))
  const mayBeHidden =
    responses.some(({ result }) => result.outcome === 'found' && result.blob.version < version) ||
    (mayLackIt && clock.nowMs() - msOfVersion(version) < inFlightMs)
  if (!mayBeHidden) return undefined
  return leases.expiryAt(responses.find(({ result }) => versionIn(result) === version)?.node)
}

function queueReadRepair(
  { readRepair }: ConsistencyContext,
  { name, newest, responses }: { name: string; newest: Needle; responses: NameLookup['responses'] },
): void {
  const own = responses.filter(({ shard }) => shard === newest.shard)
  // A node without the name needs no tombstone: it may have dropped it already.
  const lacking = own
    .filter(
      ({ result }) =>
        result !== unread &&
        versionIn(result) < newest.version &&
        (isLive(newest) || result.outcome === 'found'),
    )
    .map(({ node }) => node)
  const from = own.find(({ result }) => versionIn(result) === newest.version)?.node
  if (from !== undefined && lacking.length > 0)
    readRepair.note({ shardId: newest.shard.id, name, lacking, from })
}

/**
 * Looks a stored name up in all shards of the bucket.
 *
 * The shards are not queried at the same instant, so an object that moves between them can seem deleted:
 *
 *   reader   queries shard 2, which has no x
 *   writer   writes x to shard 2, and then a tombstone to shard 1
 *   reader   queries shard 1, and sees only the tombstone
 *
 * The object is written before its tombstone, so a second round finds it. With several shards, a tombstone therefore counts only when
 * two rounds in a row have seen it as the newest version, or after `roundsMax` rounds.
 */
export async function findName(
  scope: ConsistencyScope,
  name: string,
  purpose?: Purpose,
  options?: LookupOptions,
): Promise<NameLookup> {
  let seen: string | undefined
  for (let round = 1; ; round++) {
    const lookup = await withShards(scope, (shards) => findIn(scope.context, shards, name, purpose, options))
    const { newest } = lookup
    if (newest === undefined || isLive(newest) || bucketOf(scope).shards.length === 1) return lookup
    if (newest.version === seen || round === roundsMax) return lookup
    seen = newest.version
  }
}

/** Like existingIn(), but throws NODES_AWAY for a lost version. `details.damaged` is true if no other node can have it. */
export function liveIn(lookup: NameLookup): LiveNeedle | undefined {
  const live = existingIn(lookup)
  if (!isLost(live)) return live
  const { isComplete: damaged, cause } = lookup
  const message = `The newest version of the photo is lost or damaged on every ${damaged ? 'copy' : 'reachable copy'}`
  throw new ClusterError('NODES_AWAY', message, { cause, damaged })
}

/** Whether only the version is known, so that the size and the headers of the blob mean nothing. */
export function isLost(needle: Needle | undefined): boolean {
  return needle?.blob !== undefined && isLostBlob(needle.blob)
}

/** Undefined if there is no such blob, not even a lost one. Throws NODES_AWAY if an unreachable shard may have one, or its successor. */
export function existingIn(lookup: NameLookup): LiveNeedle | undefined {
  if (isLive(lookup.newest) && !lookup.mayBeSuperseded) return lookup.newest
  requireEveryShard(lookup)
  return undefined
}

export function isLive(needle: Needle | undefined): needle is LiveNeedle {
  return needle?.blob !== undefined
}

function outranks(one: Needle, other: Needle): boolean {
  if (one.version !== other.version) return one.version > other.version
  if (isLost(one) !== isLost(other)) return isLost(other)
  return isLive(one) === isLive(other) ? one.shard.id > other.shard.id : !isLive(one)
}
