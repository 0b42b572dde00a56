// Where an unreachable write is no excuse: ZooKeeper has a record of it, so the request must fail instead of missing it.
// docs/design/protocol.md has a timeline for each record. Pure.
import { type Fault, faultsDuring, type History, type Operation } from './history.js'

/** The record of an incomplete shard reaches the other coordinators through a watch, within this time. */
export const recordSpreadsMs = 1_000

/** Takes the history of one key, and the version of a write that no node within reach of the operation holds. */
export function mustNotMiss(operation: Operation, version: string, history: History): boolean {
  const write = history.operations.find((each) => each.version === version && isAcknowledgedWrite(each))
  if (write === undefined || write === operation || operation.isIndeterminate === true) return false
  const isDiskReplaced = history.replicas.some(({ toMs }) => toMs >= write.startMs && toMs <= operation.endMs)
  if (isDiskReplaced) return false
  return hasIntent(write, operation, history) || hasIncompleteShard(write, operation, history)
}

/**
 * Both are acknowledged conditional writes, and the second has reached a node in the shard of the first. Either that node has the first
 * write, or its intent is still there. A failed condition is not covered, because it is decided before the intents are read.
 */
function hasIntent(write: Operation, operation: Operation, history: History): boolean {
  if (write.expects === undefined || !isAcknowledgedWrite(operation)) return false
  const since = faultsBetween(write.startMs, operation.endMs, history)
  if (since.some(({ zookeeper }) => zookeeper === 'loses its data')) return false
  const unreachable = faultsDuring(operation, history.faults).flatMap(({ nodes = [] }) => nodes)
  const shards = shardsWith(write.writes, history)
  return (
    operation.expects !== undefined &&
    shards.length > 0 &&
    shards.every((nodes) => nodes.some((node) => !unreachable.includes(node)))
  )
}

/**
 * The operation has found an object in a shard that was cut off during the whole write, and is itself cut off from the whole shard that
 * took the write. Shards that fail one node at a time are a documented exception, and so is a coordinator without ZooKeeper.
 */
function hasIncompleteShard(write: Operation, operation: Operation, history: History): boolean {
  const { expects, startMs, endMs } = operation
  if (expects === undefined || !('is' in expects) || startMs < write.endMs + recordSpreadsMs) return false
  const since = faultsBetween(write.startMs - recordSpreadsMs, endMs, history)
  if (since.some(({ zookeeper }) => zookeeper !== undefined)) return false
  return (
    isCutOff(write, shardsWith(expects.is, history), history) &&
    isCutOff(operation, shardsWith(write.writes, history), history)
  )
}

function isAcknowledgedWrite({ writes, isIndeterminate }: Operation): boolean {
  return writes !== undefined && isIndeterminate !== true
}

/** The nodes of each shard that has stored this object. Tombstones cannot be told apart, so they have none. */
function shardsWith(value: Operation['writes'], { replicas, shards = [] }: History): (readonly number[])[] {
  if (value === null) return []
  return shards.filter((nodes) => replicas.some((each) => each.value === value && nodes.includes(each.node)))
}

/** Whether one fault keeps all nodes of these shards unreachable from the start of the operation to its end. */
function isCutOff(
  operation: Operation,
  shards: readonly (readonly number[])[],
  { faults }: History,
): boolean {
  const covers = ({ startMs, endMs, nodes = [] }: Fault) =>
    startMs <= operation.startMs &&
    endMs >= operation.endMs &&
    shards.flat().every((node) => nodes.includes(node))
  return shards.length > 0 && faultsDuring(operation, faults).some(covers)
}

function faultsBetween(fromMs: number, toMs: number, { faults }: History): Fault[] {
  return faults.filter(({ startMs, endMs }) => startMs <= toMs && endMs >= fromMs)
}
