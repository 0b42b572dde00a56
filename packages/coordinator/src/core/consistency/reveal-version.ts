// A read can find a write that is still in flight, or whose coordinator has died. Once a client has seen it, no node that lacks it may
// count as current. See docs/design/protocol.md#revealing-a-version.
//
//   C1   sends x=2 to A and B, and is killed when only A has it
//   C2   returns x=2 from A
//   A    fails, and C2 would return x=1 from B
import {
  type CopyRecord,
  hasMissedWrites,
  type ServerNode,
  type Shard,
  type Task,
} from '@backpack/cluster-model'
import { ClusterError, codeOf, detailOf, msOfVersion, namespaceInName, pathOfName } from '@backpack/protocol'
import type { HeadResult } from '@backpack/store-client'
import { ProgressDeadline, sleep } from '@backpack/system'
import { isConditional } from '../clock/version-clock.js'
import type { ConsistencyContext } from './consistency-context.js'
import { unread, versionIn } from './name-query.js'
import { withinRunningTime } from './within-running-time.js'

export interface RevealedVersion {
  readonly shard: Shard
  /** The name in the stores. */
  readonly name: string
  readonly version: string
  readonly isDeleted?: boolean
}

/** A write with an older version has ended, unless it is unusually slow. */
const inFlightMs = 60_000
/** After this time a write counts as abandoned, and its copy is queued. */
const arrivalMs = 200
const pollMsMax = 100
const roundsMax = 4

/** Repeats a lookup or a listing whose responses were overtaken before they could be revealed. */
export async function againIfOvertaken<Result>(query: () => Promise<Result>): Promise<Result> {
  for (let round = 1; ; round++) {
    try {
      return await query()
    } catch (error) {
      if (detailOf(error, 'isOvertaken') !== true || round === roundsMax) throw error
    }
  }
}

/**
 * For a version that one node has returned for all its siblings. It may have arrived there since their reports. Undefined in the usual
 * case, which needs no request. Rejects like revealVersion().
 */
export function revealFromOne(
  context: ConsistencyContext,
  revealed: RevealedVersion,
): Promise<void> | undefined {
  const { shard, name, version } = revealed
  if (!isYoung(context, version) || isEstablished(context, revealed)) return undefined
  if (shard.nodes.every((node) => context.leases.hasReported(node, name, version))) return undefined
  return querySiblings(context, revealed)
}

async function querySiblings(context: ConsistencyContext, revealed: RevealedVersion): Promise<void> {
  const { leases, places, isUp } = context
  const { shard, name, version } = revealed
  const up = shard.nodes.filter(isUp)
  const reported = await Promise.all(up.map((node) => leases.refresh(node)))
  const areEqual = shard.nodes.every(
    (node, at) => reported[at] === true && leases.compare(node, up[0] as ServerNode, name) === 'same',
  )
  if (!areEqual) {
    const query = async (node: ServerNode) => ({ node, result: await lookUpSoon(context, node, name) })
    const before = context.currentCopies.record
    await revealVersion(context, revealed, await Promise.all(up.map(query)), before)
  }
  places.note(name, shard.id, version)
}

/** Takes what each node of the shard has returned itself, and the record from before that. Resolves when the version may be revealed. Throws NODES_AWAY. */
export async function revealVersion(
  context: ConsistencyContext,
  revealed: RevealedVersion,
  responses: readonly { readonly node: ServerNode; readonly result: HeadResult }[],
  before: CopyRecord,
): Promise<void> {
  const { currentCopies } = context
  const { shard } = revealed
  for (const { result } of responses) requireNotOvertaken(result, revealed)
  const holders = responses.flatMap(({ node, result }) => (shows(result, revealed) ? node : []))
  if (holders.length === shard.nodes.length || isEstablished(context, revealed)) return
  const [source] = holders
  if (source === undefined)
    throw new ClusterError('NODES_AWAY', 'The store that has the newest version has failed: try again')
  const hasIt = async (node: ServerNode) => {
    if (holders.includes(node)) return true
    const hasResponded = responses.some((each) => each.node === node && each.result !== unread)
    const copy = { ...revealed, source, node }
    if (await (hasResponded ? awaitArrival(context, copy) : hadItBefore(context, copy))) return true
    // On one server, an outdated node serves the names that have no task.
    const mayServe =
      currentCopies.isRequired(shard, node) || hasMissedWrites(currentCopies.record, shard, node)
    if (isOneServer(context) && mayServe && isYoung(context, revealed.version)) await queueCopy(context, copy)
    return false
  }
  const verdicts = await Promise.all(shard.nodes.map(hasIt))
  if (verdicts.includes(false))
    await record(
      context,
      shard,
      shard.nodes.filter((_, at) => verdicts[at]),
      before,
    )
}

/** While the states of the nodes changed, a conditional write may have gone on without the holders, and overlooked what they have shown. */
async function record(
  { currentCopies }: ConsistencyContext,
  shard: Shard,
  holders: readonly ServerNode[],
  before: CopyRecord,
): Promise<void> {
  await currentCopies.recordRevealed(shard, holders)
  const statesIn = ({ stores }: CopyRecord) =>
    shard.nodes.map(({ id }) => [stores[id]?.revision, stores[id]?.lacksWritesOf]).join(' ')
  if (statesIn(currentCopies.record) !== statesIn(before)) throw overtaken()
}

/** Call it before a client sees a page of names. The page reveals whatever the `listed` nodes have, also their deletions. */
export async function revealListing(
  context: ConsistencyContext,
  shard: Shard,
  listed: readonly ServerNode[],
  before: CopyRecord,
): Promise<void> {
  const { currentCopies, leases, isUp } = context
  if (listed.length === shard.nodes.length) return
  // A coordinator with a lease may read the missing node alone, even an outdated one, which lacks the writes in flight.
  await Promise.all(listed.map((node) => leases.untilEstablished(node)))
  const absent = shard.nodes.filter((node) => !listed.includes(node) && currentCopies.isRequired(shard, node))
  const toRefresh = absent.length === 0 ? [] : shard.nodes.filter(isUp)
  const areReported = (await Promise.all(toRefresh.map((node) => leases.refresh(node)))).every(Boolean)
  const hasAll = (node: ServerNode) =>
    areReported && listed.every((source) => leases.isAllCovered(source, node) ?? isOneServer(context))
  await record(context, shard, [...listed, ...absent.filter(hasAll)], before)
}

interface MissingCopy extends RevealedVersion {
  readonly source: ServerNode
  readonly node: ServerNode
}

/** For a node that has an older version. Waits no longer than a writer would, and not at all for a node that is outdated anyway. */
async function awaitArrival(context: ConsistencyContext, copy: MissingCopy): Promise<boolean> {
  const { currentCopies, limits } = context
  // A node that is being refilled lacks most photos. It loses its mark instead of delaying each read, and joins after the refill.
  if (currentCopies.record.stores[copy.node.id]?.state !== 'current' && !isYoung(context, copy.version))
    return false
  const startedAtMs = performance.now()
  using deadline = new ProgressDeadline(limits.furtherCopiesMs)
  // Otherwise a short limit would make a healthy node outdated before anybody has tried to give it the copy.
  const queueAfterMs = Math.min(arrivalMs, limits.furtherCopiesMs / 2)
  let isQueued = false
  for (
    let waitMs = 1;
    currentCopies.isRequired(copy.shard, copy.node);
    waitMs = Math.min(2 * waitMs, pollMsMax)
  ) {
    await sleep(waitMs)
    const result = await lookUpSoon(context, copy.node, copy.name)
    requireNotOvertaken(result, copy)
    if (shows(result, copy)) return true
    const tookMs = performance.now() - startedAtMs
    if (!isQueued && (result === unread || tookMs > queueAfterMs)) isQueued = await queueCopy(context, copy)
    if (result === unread || deadline.isOver) break
  }
  return false
}

/** For a node that has not responded. */
async function hadItBefore(
  context: ConsistencyContext,
  { shard, node, source, name, version }: MissingCopy,
): Promise<boolean> {
  const { currentCopies, leases, clock } = context
  if (leases.hasReported(node, name, version)) return true
  // A server that starts without a disk knows nothing about that disk, and must not queue every photo that is read.
  const ageMs = clock.nowMs() - msOfVersion(version)
  if (isOneServer(context)) {
    if (ageMs > Math.min(inFlightMs, currentCopies.openForMs)) return true
  } else if (!currentCopies.isRequired(shard, node)) return false
  return (await leases.refresh(source)) && leases.compare(source, node, name) !== undefined
}

/** Whether the record does not cover the version, or this coordinator has acknowledged or revealed it before. */
function isEstablished({ places }: ConsistencyContext, { shard, name, version }: RevealedVersion): boolean {
  return (
    shard.nodes.length === 1 || places.get(name)?.version === version || namespaceInName(name) === undefined
  )
}

function isYoung({ clock }: ConsistencyContext, version: string): boolean {
  return clock.nowMs() - msOfVersion(version) < inFlightMs
}

function isOneServer({ tree }: ConsistencyContext): boolean {
  return tree.servers === undefined
}

/** A later conditional write may have overlooked the version, which then never was the state of the name. The lookup must begin again. */
function requireNotOvertaken(result: HeadResult, { version }: RevealedVersion): void {
  const present = versionIn(result)
  if (present > version && isConditional(present)) throw overtaken()
}

export function overtaken(): ClusterError {
  return new ClusterError('NODES_AWAY', 'The copies keep changing: try again', { isOvertaken: true })
}

/** Whether the node would not contradict the version. One without the name needs no tombstone: it may have dropped that already. */
function shows(result: HeadResult, { version, isDeleted = false }: RevealedVersion): boolean {
  if (result.outcome === 'found') return result.blob.version >= version
  if (result.outcome === 'deleted') return isDeleted || (result.version ?? '') >= version
  return isDeleted && result !== unread
}

/** `unread` if the node fails or is slow. */
async function lookUpSoon(
  { nodes, model, limits }: ConsistencyContext,
  node: ServerNode,
  name: string,
): Promise<HeadResult> {
  try {
    return (
      (await withinRunningTime(
        limits.furtherCopiesMs,
        model.send(() => nodes.lookUp(node, name)),
      )) ?? unread
    )
  } catch (error) {
    if (codeOf(error) === undefined) throw error
    return unread
  }
}

/** The task equals the one that the writer queues. */
function queueCopy(
  { queue }: ConsistencyContext,
  { shard, name, version, isDeleted, source, node }: MissingCopy,
): Promise<boolean> {
  const op = isDeleted === true ? 'delete' : 'copy'
  const task: Task = { op, shard: shard.id, path: pathOfName(name), version, from: [source.id], to: node.id }
  return queue.push([task])
}
