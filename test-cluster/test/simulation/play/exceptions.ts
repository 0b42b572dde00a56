// The exceptions of docs/design/consistency.md that the history checker does not know, because real processes hardly ever meet them.
// Each names the writes that one request may overlook. No exception lets a request see anything else. Pure.
import { isDeepStrictEqual } from 'node:util'
import {
  type Fault,
  groupByKey,
  type History,
  type Operation,
  type Value,
} from '../../consistency/checker/history.js'
import type { SentReplica } from './site.js'

/** A fault, as one coordinator sees it. */
export interface Outage extends Fault {
  readonly coordinator?: number
  /** The nodes that it cannot reach. */
  readonly nodes?: readonly number[]
  readonly isWithoutZooKeeper?: boolean
}

export interface SimulatedHistory extends History {
  readonly replicas: readonly SentReplica[]
  readonly faults: readonly Outage[]
  /** The nodes of each shard. */
  readonly shards: readonly (readonly number[])[]
}

/** Takes the history of one key. Returns what the checker gets in place of the operation. */
type Exception = (operation: Operation, history: SimulatedHistory) => Operation[]

/** By their headings. */
const exceptions = {
  'A write fails, and a copy fails too': overlooking(hiddenMoves),
  'Conditional and unconditional writes compete for one name while nodes fail': overlooking(delayedRivals),
  'Competing conditional writes both fail': overlooking(failedRivals),
  'A conditional write fails after another write has failed': overlooking(loneCopies),
  'A write is sent twice': sentTwice,
} satisfies Record<string, Exception>

export type ExceptionName = keyof typeof exceptions
export const exceptionNames = Object.keys(exceptions) as ExceptionName[]

export function withExceptions(history: SimulatedHistory, names = exceptionNames): History {
  const replicasByKey = groupByKey(history.replicas)
  const operations = [...groupByKey(history.operations)].flatMap(([key, own]) => {
    const ofKey = { ...history, operations: own, replicas: replicasByKey.get(key) ?? [] }
    return names.reduce((all, name) => all.flatMap((each) => exceptions[name](each, ofKey)), own)
  })
  return { ...history, operations }
}

function overlooking(find: (operation: Operation, history: SimulatedHistory) => Value[]): Exception {
  return (operation, history) => {
    const found = operation.expects === undefined ? [] : find(operation, history)
    if (found.length === 0) return [operation]
    return [{ ...operation, overlooks: [...new Set([...(operation.overlooks ?? []), ...found])] }]
  }
}

/** An unacknowledged write has moved the object to another shard. The request reaches no copy of it, and sees the previous object. */
function hiddenMoves(operation: Operation, history: SimulatedHistory): Value[] {
  const { expects, startMs, endMs } = operation
  const { operations, replicas } = history
  const unreachable = unreachableFor(operation, history)
  if (expects === undefined || unreachable.length === 0) return []
  const objects = replicas.filter(({ value, fromMs }) => value !== null && fromMs < endMs)
  const isAcknowledged = (value: Value) =>
    operations.some((each) => each.writes === value && isCertainBefore(each, startMs))
  const isHidden = (version: string) =>
    objects.every(
      (each) => each.version !== version || each.fromMs > startMs || unreachable.includes(each.node),
    )
  const moves = objects.filter(
    ({ node, value, version }) => unreachable.includes(node) && isHidden(version) && !isAcknowledged(value),
  )
  const isRemoved = (old: SentReplica) =>
    replicas.some(
      ({ node, version, fromMs }) => node === old.node && version > old.version && fromMs < startMs,
    )
  const isReplaced = (old: SentReplica) =>
    operations.some(
      (each) =>
        isCertainBefore(each, startMs) &&
        (each.version ?? '') > old.version &&
        !moves.some(({ version }) => version === each.version),
    )
  const previous = objects.filter(
    (each) =>
      ('is' in expects ? each.value === expects.is : each.value !== expects.isNot) &&
      !isRemoved(each) &&
      !isReplaced(each),
  )
  return moves.flatMap(({ node, value, version }) =>
    previous.some((old) => old.version < version && !shardOf(node, history).includes(old.node)) ? value : [],
  )
}

/**
 * A delayed unconditional write has reached only nodes that this failed write has missed. It prevails if it is sent again. It may lose only
 * without ZooKeeper, or in another shard.
 */
function delayedRivals(operation: Operation, history: SimulatedHistory): Value[] {
  if (operation.isIndeterminate !== true) return []
  const own = sentBy(operation, history)
  const isAbove = ({ version }: SentReplica) => own.every((each) => version > each.version)
  const isElsewhere = ({ node }: SentReplica) =>
    !own.some((each) => shardOf(node, history).includes(each.node))
  const competes = (other: Operation) => {
    const sent = sentBy(other, history)
    const mayLose =
      faultsDuring(other, history).some(({ isWithoutZooKeeper }) => isWithoutZooKeeper) ||
      sent.every(isElsewhere)
    return (
      isOvertaken(
        sent.filter((each) => !isAbove(each)),
        own,
      ) &&
      (mayLose || sent.some(isAbove))
    )
  }
  return history.operations
    .filter(
      ({ expects, startMs, endMs }) =>
        expects === undefined && startMs < operation.endMs && endMs > operation.startMs,
    )
    .flatMap((other) => (other.writes !== undefined && competes(other) ? [other.writes] : []))
}

/** Two writes with the same condition have reached different nodes, and both have failed. The later one replaces the earlier one. */
function failedRivals(operation: Operation, history: SimulatedHistory): Value[] {
  if (operation.isIndeterminate !== true) return []
  const own = sentBy(operation, history)
  const mayHaveLostLock = (write: Operation) =>
    faultsDuring(write, history).some(({ isWithoutZooKeeper }) => isWithoutZooKeeper)
  const hasLostLock = (other: Operation) =>
    other.endMs > operation.startMs && [operation, other].some(mayHaveLostLock)
  const isStoredLate = (other: Operation) =>
    sentBy(other, history).every(({ fromMs }) => fromMs > Math.max(other.endMs, operation.startMs))
  const competes = (other: Operation) =>
    other.isIndeterminate === true &&
    other.startMs < operation.endMs &&
    isDeepStrictEqual(other.expects, operation.expects) &&
    (hasLostLock(other) || isStoredLate(other))
  const replicatedAtMs = Math.min(...own.map((each) => whenReplicated(each, history)))
  return history.operations
    .filter((other) => competes(other) && isOvertaken(sentBy(other, history), own))
    .flatMap(({ writes = null }) => (isReadAfter(replicatedAtMs, writes, history) ? [] : [writes]))
}

/** A failed unconditional write is only on a node that this failed write cannot reach. No read returns it once this one is replicated. */
function loneCopies(operation: Operation, history: SimulatedHistory): Value[] {
  const { isIndeterminate, endMs } = operation
  if (isIndeterminate !== true) return []
  const own = sentBy(operation, history)
  const unreachable = unreachableFor(operation, history)
  const isLone = (other: Operation) => {
    const sent = sentBy(other, history).filter(({ fromMs }) => fromMs < endMs)
    return sent.every(({ node }) => unreachable.includes(node)) && isOvertaken(sent, own)
  }
  const replicatedAtMs = Math.min(...own.map((each) => whenReplicated(each, history)))
  return history.operations
    .filter((other) => other.isIndeterminate === true && other.expects === undefined && isLone(other))
    .flatMap(({ writes = null }) => (isReadAfter(replicatedAtMs, writes, history) ? [] : [writes]))
}

/**
 * Each further version of an unconditional write takes effect too, once it is stored. It also ends the ETag of the one before. A version
 * that arrives after a higher one need not take effect.
 */
function sentTwice(operation: Operation, history: SimulatedHistory): Operation[] {
  const { expects, writes, version: etagVersion = '', endMs } = operation
  if (expects !== undefined && 'isNot' in expects && expects.isNot !== null) {
    const hasNewETag = history.replicas.some(
      ({ value, version, fromMs }) => value === expects.isNot && version > etagVersion && fromMs < endMs,
    )
    return hasNewETag ? [] : [operation]
  }
  if (writes === undefined || expects !== undefined) return [operation]
  const byVersion = Map.groupBy(sentBy(operation, history), ({ version }) => version)
  const further = [...byVersion.keys()].sort().slice(1)
  return [
    operation,
    ...further.map((version) => {
      const startMs = Math.min(...(byVersion.get(version) ?? []).map(({ fromMs }) => fromMs))
      const isOptional = history.replicas.some((each) => each.version > version && each.fromMs < startMs)
      return { ...operation, label: `${operation.label} (sent again)`, startMs, isOptional }
    }),
  ].filter(({ startMs, isIndeterminate }) => isIndeterminate === true || startMs <= endMs)
}

/** The needles that stores have got from the coordinator of this write. */
export function sentBy(operation: Operation, { operations, replicas }: SimulatedHistory): SentReplica[] {
  const { writes, expects, coordinator, startMs, endMs, isIndeterminate } = operation
  const laterDeletes = operations.filter(
    (each) => each.writes === null && each.coordinator === coordinator && each.startMs >= endMs,
  )
  const nextMs = Math.min(...laterDeletes.map((each) => each.startMs))
  // A tombstone does not show its request. Conditional writes have odd versions, and a move leaves a tombstone just below its own.
  const isOwnTombstone = ({ version, fromMs }: SentReplica) => {
    const number = BigInt(`0x${version}`)
    return (
      (fromMs < endMs || (isIndeterminate === true && fromMs < nextMs)) &&
      number % 2n === (expects === undefined ? 0n : 1n) &&
      !replicas.some((each) => BigInt(`0x${each.version}`) === number + 1n)
    )
  }
  return replicas.filter(
    (each) =>
      each.value === writes &&
      each.sender === `coordinator${coordinator}` &&
      each.fromMs > startMs &&
      (writes !== null || isOwnTombstone(each)),
  )
}

/** Whether the `later` needles have a higher version, and are on other nodes. */
function isOvertaken(earlier: readonly SentReplica[], later: readonly SentReplica[]): boolean {
  return (
    earlier.some((one) => later.some(({ version }) => version > one.version)) &&
    !earlier.some((one) => later.some(({ node, fromMs }) => node === one.node && fromMs > one.fromMs))
  )
}

/** When every node of its shard had this version, or a later one. */
function whenReplicated(replica: SentReplica, history: SimulatedHistory): number {
  const arrivalMs = (node: number) =>
    history.replicas.find((each) => each.node === node && each.version >= replica.version)?.fromMs ?? Infinity
  return Math.max(...shardOf(replica.node, history).map(arrivalMs))
}

/** Whether a request that began after this time has seen the object. A missing object does not show which delete has removed it. */
function isReadAfter(afterMs: number, value: Value, { operations }: SimulatedHistory): boolean {
  return (
    value !== null &&
    operations.some(
      ({ startMs, expects, isIndeterminate }) =>
        startMs > afterMs && isIndeterminate !== true && isDeepStrictEqual(expects, { is: value }),
    )
  )
}

function isCertainBefore({ isIndeterminate, endMs }: Operation, atMs: number): boolean {
  return isIndeterminate !== true && endMs <= atMs
}

export function shardOf(node: number, { shards }: SimulatedHistory): readonly number[] {
  return shards.find((nodes) => nodes.includes(node)) ?? []
}

function unreachableFor(operation: Operation, history: SimulatedHistory): number[] {
  return faultsDuring(operation, history).flatMap(({ nodes = [] }) => nodes)
}

function faultsDuring({ startMs, endMs, coordinator }: Operation, { faults }: SimulatedHistory): Outage[] {
  return faults.filter(
    (each) => each.startMs <= endMs && each.endMs >= startMs && each.coordinator === coordinator,
  )
}
