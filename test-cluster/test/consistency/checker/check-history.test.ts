import { describe, expect, test } from 'vitest'
import { printedRandom } from '../../../src/helpers/seeded-random.js'
import { checkHistory } from './check-history.js'
import type { Operation, Replica, Value } from './history.js'
import { findUnexplained, minimize } from './linearizability.js'

function step(startMs: number, endMs: number, rest: Partial<Operation>): Operation {
  return { key: 'cat', label: 'step', coordinator: 1, startMs, endMs, ...rest }
}

/** In these histories, a value is its own version. */
const put = (startMs: number, endMs: number, value: Value, rest: Partial<Operation> = {}) =>
  step(startMs, endMs, { writes: value, version: value ?? undefined, ...rest })
const get = (startMs: number, endMs: number, value: Value, rest: Partial<Operation> = {}) =>
  step(startMs, endMs, { expects: { is: value }, version: value ?? undefined, ...rest })
const lost = { isIndeterminate: true, version: undefined }
const ifAbsent = { expects: { is: null } }

describe('a register', () => {
  test.each<[string, Operation[]]>([
    [
      'reads in sequence',
      [get(0, 1, null), put(2, 3, 'a'), get(4, 5, 'a'), put(6, 7, null), get(8, 9, null)],
    ],
    ['concurrent writes in either order', [put(0, 5, 'a'), put(1, 4, 'b'), get(2, 3, 'b'), get(6, 7, 'a')]],
    ['a failed write that takes effect late', [put(0, 1, 'a', lost), put(2, 3, 'b'), get(4, 5, 'a')]],
    ['a failed write that never takes effect', [put(0, 1, 'a', lost), get(2, 3, null)]],
    ['a refusal because of a failed write', [put(0, 1, 'a', lost), step(2, 3, { expects: { isNot: null } })]],
    [
      'two creations with a delete between',
      [put(0, 9, 'a', ifAbsent), put(0, 9, 'b', ifAbsent), put(0, 9, null)],
    ],
  ])('allows %s', (_, operations) => {
    expect(findUnexplained(operations)).toBeUndefined()
  })

  test.each<[string, Operation[]]>([
    ['a stale read', [put(0, 1, 'a'), put(2, 3, 'b'), get(4, 5, 'a')]],
    ['a read from the future', [put(2, 3, 'a'), get(0, 1, 'a')]],
    ['a read that goes back', [put(0, 9, 'a'), get(1, 2, 'a'), get(3, 4, null)]],
    ['a deleted value', [put(0, 1, 'a'), put(2, 3, null), get(4, 5, 'a')]],
    ['two creations', [put(0, 4, 'a', ifAbsent), put(1, 5, 'b', ifAbsent)]],
    [
      'two conditional deletes of one object',
      [put(0, 1, 'a'), put(2, 5, null, { expects: { is: 'a' } }), put(3, 6, null, { expects: { is: 'a' } })],
    ],
    ['a refusal without a cause', [put(0, 1, 'a'), step(2, 3, { expects: { isNot: 'a' } })]],
    [
      'a failed write that happens twice',
      [put(0, 1, 'a', lost), get(2, 3, 'a'), put(4, 5, 'b'), get(6, 7, 'a')],
    ],
    [
      'a failed write that ignores its condition',
      [put(0, 1, 'a'), put(2, 3, 'b', { ...lost, ...ifAbsent }), get(4, 5, 'b')],
    ],
  ])('rejects %s', (_, operations) => {
    expect(findUnexplained(operations)).toBe(operations.at(-1))
  })

  test('gets the same verdict as from trying every order', () => {
    const random = printedRandom('small histories')
    const values = [null, 'a', 'b', 'c']
    const verdicts = new Set<boolean>()
    for (let round = 0; round < 2_000; round++) {
      const operations = Array.from({ length: 6 }, () => {
        const [startMs, value] = [random.between(0, 12), random.pick(values)]
        const expects = random.pick([undefined, { is: value }, { isNot: value }])
        const writes = expects === undefined || random.chance(0.4) ? random.pick(values) : undefined
        const isIndeterminate = writes !== undefined && random.chance(0.4)
        return step(startMs, startMs + random.between(0, 4), { expects, writes, isIndeterminate })
      })
      const isValid = hasOrder(operations, null)
      verdicts.add(isValid)
      expect(findUnexplained(operations) === undefined, JSON.stringify(operations)).toBe(isValid)
    }
    expect(verdicts.size).toBe(2)
  })

  test('reduces a long history to the steps that contradict each other', () => {
    const before = Array.from({ length: 200 }, (_, at) => put(2 * at, 2 * at + 1, `old ${at}`))
    const [write, stale] = [put(500, 501, 'new'), get(506, 507, 'old 199')]
    const operations = [...before, write, get(500, 502, 'old 199'), stale, get(508, 509, 'new')]
    expect(minimize(operations, stale).filter((each) => !before.includes(each))).toEqual([write, stale])
    expect(minimize(operations, stale).length).toBeLessThan(4)
  })
})

describe('a history with faults', () => {
  const on = (node: number, value: string, fromMs: number): Replica => {
    return { key: 'cat', node, version: value, value, fromMs, toMs: Infinity }
  }

  test('has a violation even if the only node with a write is down, and shows that fault', () => {
    const violations = checkHistory({
      operations: [put(0, 1, 'a'), put(2, 3, 'b'), get(5, 6, 'a')],
      replicas: [on(1, 'a', 1), on(2, 'a', 1), on(1, 'b', 3)],
      faults: [{ label: 'store 1 is down', startMs: 4, endMs: 7 }],
    })
    expect(violations).toEqual([expect.stringMatching(/^cat is not linearizable.*store 1 is down/s)])
  })

  test('may show a failed write only if a node has stored it', () => {
    const history = { operations: [put(0, 1, 'a', lost), get(2, 3, 'a')], faults: [] }
    expect(checkHistory({ ...history, replicas: [on(1, 'a', 1)] })).toEqual([])
    expect(checkHistory({ ...history, replicas: [] })).toHaveLength(1)
  })
})

function hasOrder(operations: readonly Operation[], value: Value): boolean {
  const certain = operations.filter(({ isIndeterminate }) => isIndeterminate !== true)
  if (certain.length === 0) return true
  return operations.some((first) => {
    const { startMs, expects = { is: value }, writes = value } = first
    if (certain.some(({ endMs }) => endMs < startMs)) return false
    if ('is' in expects && expects.is !== value) return false
    if ('isNot' in expects && expects.isNot === value) return false
    return hasOrder(
      operations.filter((each) => each !== first),
      writes,
    )
  })
}
