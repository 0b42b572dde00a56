// Checks each key of a history, and describes what violates linearizability. Pure.
import {
  expectedValues,
  groupByKey,
  type History,
  type Operation,
  type Replica,
  type Value,
} from './history.js'
import { findUnexplained, minimize } from './linearizability.js'

/** Faults that ended this long before a violation are still shown. */
const contextMs = 1_500
const linesMax = 40

/** Returns the violations, at most one for each key. */
export function checkHistory({ operations: all, replicas: allReplicas, faults }: History): string[] {
  const replicasByKey = groupByKey(allReplicas)
  return [...groupByKey(all)].flatMap(([key, recorded]) => {
    const replicas = replicasByKey.get(key) ?? []
    const operations = recorded.filter((operation) => mayHaveHappened(operation, replicas))
    const unexplained = findUnexplained(operations)
    if (unexplained === undefined) return []
    return describe(unexplained, { operations: minimize(operations, unexplained), replicas, faults })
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

function describe(unexplained: Operation, { operations, replicas, faults }: History): string {
  const certain = operations.filter(({ isIndeterminate }) => isIndeterminate !== true)
  const fromMs = Math.min(unexplained.startMs, ...certain.map(({ startMs }) => startMs))
  const expected = new Set(certain.flatMap(expectedValues))
  const isExpected = (value: Value | undefined) => typeof value === 'string' && expected.has(value)
  const span = (startMs: number, endMs: number) => `  ${startMs.toFixed(1)} to ${endMs.toFixed(1)} ms:`
  const steps = operations
    .filter(({ endMs, writes }) => endMs >= fromMs - contextMs || isExpected(writes))
    .sort((one, other) => one.startMs - other.startMs)
    .map(({ startMs, endMs, coordinator, label, expects, overlooks, writes, isIndeterminate }) => {
      const step = JSON.stringify({
        ...expects,
        overlooks,
        [isIndeterminate === true ? 'mayWrite' : 'writes']: writes,
      })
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
