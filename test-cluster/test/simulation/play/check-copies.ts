// Compares what clients were told with what the stores hold. A client sees a wrong record only if a further fault follows at once. Pure.
import { groupByKey, type Operation } from '../../consistency/checker/history.js'
import { sentBy, shardOf, type SimulatedHistory } from './exceptions.js'
import type { CurrentPeriod, SentReplica } from './site.js'

interface Confirmation {
  readonly operation: Operation
  /** The version that it has acknowledged or revealed. */
  readonly replica: SentReplica
  /** The history of its key. */
  readonly history: SimulatedHistory
}

/** Invariant 8 of docs/design/protocol.md: a current node has every version of its shard that was acknowledged or revealed. */
export function findFalseRecords(all: SimulatedHistory, periods: readonly CurrentPeriod[]): string[] {
  const falseRecords = confirmationsIn(all).flatMap(({ operation, replica, history }) =>
    periods.flatMap(({ node, fromMs, toMs }) => {
      const atMs = Math.max(fromMs, operation.endMs)
      if (atMs >= toMs || !shardOf(replica.node, history).includes(node) || has(node, replica, atMs, history))
        return []
      return (
        `${replica.key} lacks the version ${replica.version} on the current store ${node} at ${atMs.toFixed(1)} ms. ` +
        `Coordinator ${operation.coordinator} has returned it at ${operation.endMs.toFixed(1)} ms (${operation.label})`
      )
    }),
  )
  return falseRecords.slice(0, 1)
}

/** The stores that still lack an acknowledged or revealed version. */
export function findLags(all: SimulatedHistory): string[] {
  const lags = confirmationsIn(all).flatMap(({ replica, history }) =>
    shardOf(replica.node, history).flatMap((node) =>
      has(node, replica, Infinity, history)
        ? []
        : `Store ${node} lacks the version ${replica.version} of ${replica.key}`,
    ),
  )
  return [...new Set(lags)]
}

function confirmationsIn(all: SimulatedHistory): Confirmation[] {
  const replicasByKey = groupByKey(all.replicas)
  return [...groupByKey(all.operations)].flatMap(([key, operations]) => {
    const history = { ...all, operations, replicas: replicasByKey.get(key) ?? [] }
    return operations.flatMap((operation) => {
      if (operation.isIndeterminate === true) return []
      const replica =
        operation.writes === null
          ? sentBy(operation, history).at(-1)
          : history.replicas.find(({ version, value }) => version === operation.version && value !== null)
      return replica === undefined ? [] : { operation, replica, history }
    })
  })
}

/** A later version counts too. A node without an object needs no tombstone. */
function has(
  node: number,
  { version, value }: SentReplica,
  atMs: number,
  { replicas }: SimulatedHistory,
): boolean {
  const own = replicas.findLast((each) => each.node === node && each.fromMs <= atMs)
  return (own?.version ?? '') >= version || (value === null && (own?.value ?? null) === null)
}
