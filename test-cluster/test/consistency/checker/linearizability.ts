// Checks the history of one register by just-in-time linearization (Lowe, "Testing for linearizability", 2017): it follows all
// possible states through time, and places an operation only when one that ends needs it. Pure.
import { expectedValues, type Operation, type Value } from './history.js'

interface State {
  readonly value: Value
  /** One bit for each operation in flight that has taken effect. */
  readonly done: bigint
  /** One bit for each indeterminate write that has taken effect. */
  readonly used: bigint
}

interface Pending {
  readonly operation: Operation
  readonly bit: bigint
}

const statesMax = 200_000

/** Returns the first operation to end that no order explains, or undefined if the history is linearizable. */
export function findUnexplained(
  operations: readonly Operation[],
  initialValues: readonly Value[] = [null],
): Operation | undefined {
  const events = operations
    .flatMap((operation) => [
      { operation, atMs: operation.startMs, isEnd: false },
      ...(operation.isIndeterminate === true ? [] : [{ operation, atMs: operation.endMs, isEnd: true }]),
    ])
    .sort((one, other) => one.atMs - other.atMs || Number(one.isEnd) - Number(other.isEnd))
  const inFlight = new Map<Operation, Pending>()
  const indeterminate = new Map<string, Pending[]>()
  const named = new Set(operations.flatMap(expectedValues))
  let [taken, nextUsed] = [0n, 1n]
  let states: State[] = initialValues.map((value) => ({ value, done: 0n, used: 0n }))
  for (const { operation, isEnd } of events) {
    if (isEnd) {
      const bit = inFlight.get(operation)?.bit ?? 0n
      const skipped = operation.isOptional === true ? states.filter(({ done }) => (done & bit) === 0n) : []
      states = advance(states, bit, { inFlight: [...inFlight.values()], groups: [...indeterminate.values()] })
      states = states.concat(skipped)
      if (states.length === 0) return operation
      inFlight.delete(operation)
      taken &= ~bit
    } else if (operation.isIndeterminate === true) {
      // Writes with the same condition are interchangeable if they write the same, or values that nothing expects.
      const { expects, overlooks, writes = null } = operation
      const group = JSON.stringify([expects, overlooks, writes === null || named.has(writes) ? writes : 0])
      indeterminate.set(group, [...(indeterminate.get(group) ?? []), { operation, bit: nextUsed }])
      nextUsed <<= 1n
    } else {
      const bit = ~taken & (taken + 1n)
      taken |= bit
      inFlight.set(operation, { operation, bit })
    }
  }
  return undefined
}

/** Returns the states in which the operation with this bit has just taken effect, or had before. */
function advance(
  states: readonly State[],
  ending: bigint,
  { inFlight, groups }: { inFlight: readonly Pending[]; groups: readonly (readonly Pending[])[] },
): State[] {
  const [seen, reached] = [new StateSet(), new StateSet()]
  const queue = [...states]
  for (const { value, used, done: before } of queue) {
    if (queue.length > statesMax) throw new Error(`The history has more than ${statesMax} possible states`)
    let done = before
    // A read changes nothing, so it is never better to place it later.
    for (const { operation, bit } of inFlight)
      if (operation.writes === undefined && allows(operation, value)) done |= bit
    if ((done & ending) !== 0n) reached.add({ value, done: done & ~ending, used })
    if ((done & ending) !== 0n || !seen.add({ value, done, used })) continue
    for (const { operation, bit } of inFlight)
      if (operation.writes !== undefined && (done & bit) === 0n && allows(operation, value))
        queue.push({ value: operation.writes, done: done | bit, used })
    for (const group of groups) {
      const next = group.find(({ bit }) => (used & bit) === 0n)
      if (next !== undefined && allows(next.operation, value))
        queue.push({ value: next.operation.writes ?? null, done, used: used | next.bit })
    }
  }
  return reached.all()
}

function allows({ expects, overlooks }: Operation, value: Value): boolean {
  if (expects === undefined || overlooks?.includes(value) === true) return true
  return 'is' in expects ? value === expects.is : value !== expects.isNot
}

/** Omits a state if an otherwise equal one has used only some of its indeterminate writes: that one can do all that it can. */
class StateSet {
  readonly #states = new Map<string, State[]>()

  /** Returns whether the state is new. */
  add(state: State): boolean {
    const id = `${state.done} ${JSON.stringify(state.value)}`
    const similar = this.#states.get(id) ?? []
    if (similar.some(({ used }) => (used & state.used) === used)) return false
    this.#states.set(id, [...similar.filter(({ used }) => (used & state.used) !== state.used), state])
    return true
  }

  all(): State[] {
    return [...this.#states.values()].flat()
  }
}

/** Reduces a history that fails at `unexplained` to a short one that fails whatever the register held before it. */
export function minimize(operations: readonly Operation[], unexplained: Operation): Operation[] {
  const begun = operations.filter(({ startMs }) => startMs <= unexplained.endMs)
  const ended = begun.filter(({ endMs }) => endMs <= unexplained.endMs)
  const cuts = ended.map(({ startMs }) => startMs).sort((one, other) => other - one)
  for (let count = 1; count <= cuts.length; count = Math.ceil(count * 1.2)) {
    const cutMs = cuts[count - 1] ?? 0
    const rest = begun.flatMap((operation) => {
      if (operation.startMs >= cutMs || operation.isIndeterminate === true) return operation
      // A write that spans the cut may have taken effect before it.
      const spans = operation.endMs >= cutMs && operation.writes !== undefined
      return spans ? { ...operation, isIndeterminate: true } : []
    })
    const named = rest.flatMap(expectedValues)
    const anyValue = [...new Set([null, 'another', ...named])]
    if (findUnexplained(rest, anyValue) !== undefined) return withoutNeedlessReads(rest, anyValue)
  }
  return withoutNeedlessReads(begun, [null])
}

function withoutNeedlessReads(operations: Operation[], initialValues: readonly Value[]): Operation[] {
  let kept = operations
  const reads = operations.filter(({ writes }) => writes === undefined).reverse()
  for (let count = reads.length; count >= 1; count = Math.floor(count / 2)) {
    for (let at = 0; at < reads.length; at += count) {
      const omitted = new Set(reads.slice(at, at + count))
      const fewer = kept.filter((operation) => !omitted.has(operation))
      if (fewer.length < kept.length && findUnexplained(fewer, initialValues) !== undefined) kept = fewer
    }
  }
  return kept
}
