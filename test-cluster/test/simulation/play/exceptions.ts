// The exceptions of docs/design/consistency.md that the history checker does not know, because real processes hardly ever meet them.
// Each function weakens only the operations that its exception may cover. The first two then accept whatever those have seen. Pure.
import { isDeepStrictEqual } from 'node:util'
import { faultsDuring, type History, type Operation, type Value } from '../../consistency/checker/history.js'
import type { SentReplica } from './site.js'

export interface SimulatedHistory extends History {
  readonly replicas: readonly SentReplica[]
  /** When the disk of a node has begun to be slow. */
  readonly slowDisks: readonly { readonly node: number; readonly startMs: number }[]
}

export function withExceptions(history: SimulatedHistory): History {
  const operations = history.operations.map((operation) =>
    [mayOverlookRival, mayOverlookMove, mayOverlookSlowDisk, mayOverlookFailure, mayOverlookLoneCopy].some(
      (applies) => applies(operation, history),
    )
      ? { ...operation, expects: undefined }
      : operation,
  )
  return { ...history, operations: operations.flatMap((operation) => sentTwice(operation, history)) }
}

/**
 * "Conditional and unconditional writes compete for one name while nodes fail": the conditional write can overlook an unconditional one
 * whose coordinator reaches neither ZooKeeper nor its node.
 */
function mayOverlookRival(operation: Operation, { operations, faults, isStrict }: SimulatedHistory): boolean {
  const { key, expects, writes, startMs, endMs } = operation
  if (expects === undefined || writes === undefined || isStrict === true) return false
  const isOverlooked = (other: Operation) => {
    if (other.key !== key || other.writes === undefined || other.expects !== undefined) return false
    const during = other.startMs < endMs && other.endMs > startMs ? faultsDuring(other, faults) : []
    return (
      during.some(({ zookeeper }) => zookeeper !== undefined) &&
      during.some(({ nodes }) => nodes !== undefined)
    )
  }
  return operations.some(isOverlooked)
}

/**
 * "A write fails, and a copy fails too": a request can find the previous object while an unacknowledged write has moved it to a shard that
 * this request cannot reach.
 */
function mayOverlookMove(
  operation: Operation,
  { operations, replicas, faults, shards = [] }: SimulatedHistory,
): boolean {
  const { key, expects, startMs, endMs } = operation
  const unreachable =
    shards.length > 1 ? faultsDuring(operation, faults).flatMap(({ nodes = [] }) => nodes) : []
  const hidden = shards.filter((nodes) => nodes.every((node) => unreachable.includes(node))).flat()
  if (expects === undefined || hidden.length === 0) return false
  const isUnacknowledged = (value: Value) =>
    operations.some(
      (each) => each.writes === value && (each.isIndeterminate === true || each.endMs > startMs),
    )
  const own = replicas.filter((each) => each.key === key && each.value !== null && each.fromMs < endMs)
  const found = own.findLast(
    ({ node, value }) => !hidden.includes(node) && ('isNot' in expects || value === expects.is),
  )
  return own.some(
    ({ node, value, version }) =>
      hidden.includes(node) && version > (found?.version ?? version) && isUnacknowledged(value),
  )
}

/** "Only a slow disk has a write in flight": a listing of separate daemons can show an earlier version than that disk has. */
function mayOverlookSlowDisk(
  { key, label, startMs, endMs }: Operation,
  { operations, replicas, slowDisks, isStrict }: SimulatedHistory,
): boolean {
  if (isStrict === true || !label.startsWith('list')) return false
  const slowNodes = slowDisks.flatMap((disk) => (disk.startMs < endMs ? disk.node : []))
  const own = replicas.filter((each) => each.key === key && each.fromMs < endMs)
  const isInFlight = ({ value, fromMs }: SentReplica) =>
    operations.some(
      (each) =>
        each.key === key &&
        each.writes === value &&
        each.startMs < fromMs &&
        (each.isIndeterminate === true || each.endMs > startMs),
    )
  const isOnFastDisk = (version: string) =>
    own.some((each) => !slowNodes.includes(each.node) && each.version >= version && each.fromMs < startMs)
  return own.some((each) => slowNodes.includes(each.node) && !isOnFastDisk(each.version) && isInFlight(each))
}

/** "Competing conditional writes both fail": each can become visible in turn. On machines, one of them must have lost ZooKeeper. */
function mayOverlookFailure(
  operation: Operation,
  { operations, faults, isStrict }: SimulatedHistory,
): boolean {
  const { key, expects, isIndeterminate, startMs, endMs } = operation
  if (isIndeterminate !== true || expects === undefined) return false
  const mayHaveLostLock = (write: Operation) =>
    faultsDuring(write, faults).some(({ zookeeper }) => zookeeper !== undefined)
  const competes = (other: Operation) =>
    (isStrict !== true || [operation, other].some(mayHaveLostLock)) &&
    other.key === key &&
    other.startMs < endMs &&
    other.endMs > startMs &&
    isDeepStrictEqual(other.expects, expects)
  return operations.some((other) => other !== operation && other.isIndeterminate === true && competes(other))
}

/** "A conditional write fails after another write has failed": only a node that it cannot reach has the other write. */
function mayOverlookLoneCopy(
  operation: Operation,
  { operations, replicas, faults }: SimulatedHistory,
): boolean {
  const { key, expects, isIndeterminate, endMs } = operation
  if (isIndeterminate !== true || expects === undefined) return false
  const unreachable = faultsDuring(operation, faults).flatMap(({ nodes = [] }) => nodes)
  const own = replicas.filter((each) => each.key === key && each.fromMs < endMs)
  const isLone = ({ node, version }: SentReplica) =>
    unreachable.includes(node) && own.every((each) => each.version !== version || each.node === node)
  return operations.some(
    (other) =>
      other.key === key &&
      other.isIndeterminate === true &&
      other.expects === undefined &&
      own.some(
        (each) =>
          each.value === other.writes &&
          each.fromMs > other.startMs &&
          each.fromMs < other.endMs &&
          isLone(each),
      ),
  )
}

/** "A write is sent twice": each further version may take effect too before the write is acknowledged, and has another ETag. */
function sentTwice(operation: Operation, { replicas }: SimulatedHistory): Operation[] {
  const { key, expects, writes, coordinator, startMs, endMs } = operation
  const countVersions = (isOwn: (replica: SentReplica) => boolean) =>
    new Set(replicas.filter((each) => each.key === key && isOwn(each)).map(({ version }) => version)).size
  if (expects !== undefined && 'isNot' in expects && expects.isNot !== null)
    return countVersions(({ value }) => value === expects.isNot) > 1 ? [] : [operation]
  if (writes === undefined || expects !== undefined) return [operation]
  const isDuring = ({ sender, fromMs }: SentReplica) =>
    sender === `coordinator${coordinator}` && fromMs > startMs && fromMs < endMs
  const versions = countVersions((each) => each.value === writes && (writes !== null || isDuring(each)))
  // The checker tells operations apart by their identity.
  const again = () => ({ ...operation, label: `${operation.label} (sent again)` })
  return [operation, ...Array.from({ length: Math.max(0, versions - 1) }, again)]
}
