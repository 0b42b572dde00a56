// Checks each key of a history, and describes what violates linearizability. Pure.
import { findExempt, hasWritten } from './exemptions.js'
import { groupByKey, type History, type Operation, type Replica, versionBefore } from './history.js'
import { findUnexplained, minimize } from './linearizability.js'

export interface Verdict {
  /** At most one for each key. */
  readonly violations: readonly string[]
  /** How many steps on single keys were not checked, and because of how many writes that no reachable node held. */
  readonly exemptOperations: number
  readonly exemptPeriods: number
}

/** Faults that ended this long before a violation are still shown. */
const contextMs = 1_500
const linesMax = 40

export function checkHistory(history: History): Verdict {
  const { operations: all, replicas: allReplicas, faults, shards, isStrict = false } = history
  const replicasByKey = groupByKey(allReplicas)
  const violations: string[] = []
  let [exemptOperations, exemptPeriods] = [0, 0]
  for (const [key, recorded] of groupByKey(all)) {
    const replicas = withTaggingMoves(replicasByKey.get(key) ?? [])
    const operations = recorded.filter((operation) => mayHaveHappened(operation, replicas))
    const exempt = isStrict
      ? new Map<Operation, string>()
      : findExempt({ operations, replicas, faults, shards })
    exemptOperations += exempt.size
    exemptPeriods += new Set(exempt.values()).size
    const checked = operations.flatMap((each) =>
      exempt.has(each) ? withoutObservation(each, replicas) : each,
    )
    const unexplained = findUnexplained(checked)
    if (unexplained !== undefined)
      violations.push(describe(unexplained, { operations: minimize(checked, unexplained), replicas, faults }))
  }
  return { violations, exemptOperations, exemptPeriods }
}

/**
 * A tagging can move an object to another shard. Its tombstone then lies above the write, and hides the first needle. That becomes an
 * ordinary move here: the tombstone lies just below the write, and its nodes no longer have the object. No response shows when
 * the new needle is synced, so requests of the following second are exempt.
 */
function withTaggingMoves(replicas: readonly Replica[]): Replica[] {
  const moves = replicas.flatMap((tombstone) => {
    const tagged = replicas.find(
      ({ taggedVersion }) =>
        taggedVersion !== undefined && versionBefore(taggedVersion) === tombstone.version,
    )
    return tombstone.value === null && tagged !== undefined ? { tombstone, tagged } : []
  })
  return replicas.map((replica) => {
    const { node, version, taggedVersion = version, toMs } = replica
    for (const { tombstone, tagged } of moves) {
      if (tombstone === replica) return { ...replica, version: versionBefore(tagged.version) }
      if (tombstone.node === node && tagged.version === version && taggedVersion < tombstone.version)
        return { ...replica, toMs: Math.min(toMs, tagged.fromMs) }
    }
    return replica
  })
}

/** An indeterminate write that no node has stored explains nothing. */
function mayHaveHappened(
  { isIndeterminate, writes, startMs }: Operation,
  replicas: readonly Replica[],
): boolean {
  return (
    isIndeterminate !== true || replicas.some(({ value, fromMs }) => value === writes && fromMs >= startMs)
  )
}

function withoutObservation(operation: Operation, replicas: readonly Replica[]): Operation[] {
  const { writes, label } = operation
  if (writes === undefined) return []
  const isIndeterminate = operation.isIndeterminate === true || !hasWritten(operation, replicas)
  return [{ ...operation, label: `${label} (exempt)`, expects: undefined, isIndeterminate }]
}

function describe(unexplained: Operation, { operations, replicas, faults }: History): string {
  const certain = operations.filter(({ isIndeterminate }) => isIndeterminate !== true)
  const fromMs = Math.min(unexplained.startMs, ...certain.map(({ startMs }) => startMs))
  const expected = new Set(certain.flatMap(({ expects }) => Object.values<unknown>(expects ?? {})))
  const isExpected = (value: unknown) => value !== null && expected.has(value)
  const span = (startMs: number, endMs: number) => `  ${startMs.toFixed(1)} to ${endMs.toFixed(1)} ms:`
  const steps = operations
    .filter(({ endMs, writes }) => endMs >= fromMs - contextMs || isExpected(writes))
    .sort((one, other) => one.startMs - other.startMs)
    .map(({ startMs, endMs, coordinator, label, expects, writes, isIndeterminate }) => {
      const step = JSON.stringify({ ...expects, [isIndeterminate === true ? 'mayWrite' : 'writes']: writes })
      return `${span(startMs, endMs)} coordinator ${coordinator}, ${label} ${step}`
    })
  const stored = replicas
    .filter((each) => each.fromMs <= unexplained.endMs && (each.fromMs >= fromMs || isExpected(each.value)))
    .map((each) => `${span(each.fromMs, each.toMs)} store ${each.node} has ${each.value} as ${each.version}`)
  const around = faults
    .filter(({ startMs, endMs }) => startMs <= unexplained.endMs && endMs >= fromMs - contextMs)
    .map(({ startMs, endMs, label }) => `${span(startMs, endMs)} ${label}`)
  return [
    `${unexplained.key} is not linearizable at ${unexplained.endMs.toFixed(1)} ms (${unexplained.label})`,
    ...steps.slice(-linesMax),
    'Needles:',
    ...stored.slice(-linesMax),
    'Faults:',
    ...around.slice(-linesMax),
  ].join('\n')
}
