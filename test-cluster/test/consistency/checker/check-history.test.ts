import { describe, expect, test } from 'vitest'
import { printedRandom } from '../../../src/helpers/seeded-random.js'
import { checkHistory } from './check-history.js'
import type { Fault, History, Operation, Replica, Value } from './history.js'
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
  const on = (node: number, value: Value, fromMs: number, rest: Partial<Replica> = {}): Replica => {
    return { key: 'cat', node, version: value ?? 'z', value, fromMs, toMs: Infinity, ...rest }
  }
  const down = (node: number, rest: Partial<Fault> = {}): Fault => {
    return { label: `store ${node} is down`, startMs: 4, endMs: 7, nodes: [node], ...rest }
  }
  // Only node 1 gets the second write.
  const replicas = [on(1, 'a', 1), on(2, 'a', 1), on(1, 'b', 3)]
  const writes = [put(0, 1, 'a'), put(2, 3, 'b')]
  const operations = [...writes, get(5, 6, 'a')]

  test.each<[string, Operation[], Replica[], Fault[]]>([
    ['a read while the only holder is down', operations, replicas, [down(1)]],
    ['a read after the only holder was wiped', operations, [on(2, 'a', 1), on(1, 'b', 3, { toMs: 4 })], []],
    [
      'a condition',
      [...writes, put(5, 6, 'c', { expects: { is: 'a' } })],
      [...replicas, on(2, 'c', 6)],
      [down(1)],
    ],
    [
      'a delete that finds nothing',
      [put(2, 3, 'b'), put(5, 6, null), get(8, 9, 'b')],
      [on(1, 'b', 3)],
      [down(1)],
    ],
    [
      'a read behind a delete',
      [put(0, 1, 'a'), put(2, 3, null), get(5, 6, 'a')],
      [on(2, 'a', 1), on(1, null, 3)],
      [down(1)],
    ],
    [
      'a read behind a delete that reached a node during its fault',
      [put(0, 1, 'a'), put(2, 3, null), get(5, 6, 'a')],
      [on(2, 'a', 1), on(1, null, 3)],
      [down(1, { startMs: 1.5 })],
    ],
    [
      'a read while a reachable node is still syncing a newer write',
      [...operations, put(4, 7, 'c')],
      [...replicas, on(2, 'c', 4.5)],
      [down(1)],
    ],
    [
      'a read while a reachable node is still syncing its copy',
      operations,
      [...replicas, on(2, 'b', 4)],
      [down(1)],
    ],
    [
      'a read behind another read',
      [put(0, 1, 'a'), put(1, 2, 'b', lost), get(2, 3, 'b'), get(5, 6, 'a')],
      replicas,
      [down(1)],
    ],
  ])('exempts and counts %s, unless it is strict', (_, operations, replicas, faults) => {
    const verdict = checkHistory({ operations, replicas, faults })
    expect(verdict).toEqual({ violations: [], exemptOperations: 1, exemptPeriods: 1 })
    expect(checkHistory({ operations, replicas, faults, isStrict: true }).violations).toHaveLength(1)
  })

  test.each<[string, Operation[], Replica[], Fault[]]>([
    ['another node is down', operations, replicas, [down(2)]],
    ['the holder is back', operations, replicas, [down(1, { endMs: 4.5 })]],
    ['the holder is cut off from another coordinator', operations, replicas, [down(1, { coordinator: 2 })]],
    ['a reachable node took part in the write', operations, [...replicas, on(2, 'b', 3)], [down(1)]],
    [
      'a reachable node got a copy long ago',
      [...writes, get(2_000, 2_001, 'a')],
      [...replicas, on(2, 'b', 4)],
      [down(1, { endMs: 3_000 })],
    ],
    ['no node ever stored the write', operations, [on(1, 'a', 1)], [down(1)]],
    [
      'a write of that period is lost',
      [...writes, put(5, 6, 'aa'), get(8, 9, 'b')],
      [...replicas, on(2, 'aa', 6)],
      [down(1)],
    ],
    [
      'a tombstone of that period is lost',
      [...writes, put(5, 6, null), get(8, 9, 'b')],
      [...replicas, on(2, null, 6)],
      [down(1)],
    ],
    ['a failed write that was never stored is read', [put(0, 1, 'a', lost), get(2, 3, 'a')], [], []],
  ])('exempts nothing if %s', (_, operations, replicas, faults) => {
    expect(checkHistory({ operations, replicas, faults })).toMatchObject({
      violations: [expect.stringContaining('cat is not linearizable')],
      exemptOperations: 0,
    })
  })

  const shards = [
    [1, 2],
    [3, 4],
  ]
  const ifA = { expects: { is: 'a' } }
  const twoWinners = {
    operations: [put(0, 1, 'a'), put(2, 3, 'b', ifA), put(5, 6, 'c', ifA)],
    replicas: [...replicas, on(2, 'c', 6)],
    faults: [down(1)],
    shards,
  }
  // The first shard misses an overwrite, and later only that shard is reachable.
  const firstAway = down(1, { startMs: 1.5, endMs: 4, nodes: [1, 2] })
  const secondAway = down(3, { endMs: 3_000, nodes: [3, 4] })
  const staleShard = {
    operations: [...writes, get(2_000, 2_001, 'a')],
    replicas: [on(1, 'a', 1), on(2, 'a', 1), on(3, 'b', 3)],
    faults: [firstAway, secondAway],
    shards,
  }

  test.each<[string, History]>([
    ['an intent', twoWinners],
    ['the record of an incomplete shard', staleShard],
  ])('does not exempt a request that %s must stop', (_, history) => {
    expect(checkHistory(history)).toMatchObject({
      violations: [expect.stringContaining('cat is not linearizable')],
      exemptOperations: 0,
    })
  })

  test.each<[string, History]>([
    ['the first write had no condition', { ...twoWinners, operations: [...writes, put(5, 6, 'c', ifA)] }],
    [
      'a condition fails',
      { ...twoWinners, operations: [put(2, 3, 'b', ifAbsent), step(5, 6, { expects: { isNot: 'b' } })] },
    ],
    ['ZooKeeper has lost the intent', { ...twoWinners, faults: [down(1, { zookeeper: 'loses its data' })] }],
    ['the whole shard of the intent is down', { ...twoWinners, faults: [down(1), down(2)] }],
    [
      'the only holder was wiped',
      { ...twoWinners, replicas: [on(2, 'a', 1), on(1, 'b', 3, { toMs: 4 }), on(2, 'c', 6)], faults: [] },
    ],
    ['the record of the shard is still spreading', { ...staleShard, operations }],
    [
      'ZooKeeper was unreachable during the write',
      { ...staleShard, faults: [{ ...firstAway, zookeeper: 'is unreachable' }, secondAway] },
    ],
    [
      'the old shard was partly reachable',
      { ...staleShard, faults: [{ ...firstAway, nodes: [1] }, secondAway] },
    ],
    [
      'the new shard is partly reachable',
      { ...staleShard, faults: [firstAway, { ...secondAway, nodes: [3] }] },
    ],
  ])('still exempts it if %s', (_, history) => {
    expect(checkHistory(history)).toMatchObject({ violations: [], exemptOperations: 1 })
  })

  test('the tombstone of a move reveals the moved object, even if its client has given up', () => {
    const operations = [put(0, 1, 'a'), put(2, 3, 'c', lost), get(5, 6, null), get(8, 9, 'c')]
    const replicas = [on(1, 'a', 1), on(2, 'c', 3), on(1, null, 3, { version: 'b' })]
    expect(checkHistory({ operations, replicas, faults: [down(2)] })).toMatchObject({
      violations: [],
      exemptOperations: 1,
    })
    expect(checkHistory({ operations, replicas, faults: [] }).violations).toHaveLength(1)
  })

  test('an object that a tagging has moved is out of reach with its new shard, and only then', () => {
    const operations = [put(0, 1, 'a'), get(5_000, 6_000, null), get(8_000, 9_000, 'a')]
    const later = { startMs: 4_000, endMs: 7_000 }
    const copied = [on(1, 'a', 1), on(2, 'a', 3, { taggedVersion: 'c' })]
    const replicas = [...copied, on(1, null, 3, { version: 'b' })]
    expect(checkHistory({ operations, replicas, faults: [down(2, later)] })).toMatchObject({
      violations: [],
      exemptOperations: 1,
    })
    expect(checkHistory({ operations, replicas, faults: [] }).violations).toHaveLength(1)
    expect(checkHistory({ operations, replicas, faults: [down(1, later)] }).violations).toHaveLength(1)
    expect(checkHistory({ operations, replicas: copied, faults: [down(2, later)] }).violations).toHaveLength(
      1,
    )
  })

  test('shows the faults around a violation', () => {
    expect(checkHistory({ operations, replicas, faults: [down(2)] }).violations[0]).toContain(
      'store 2 is down',
    )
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
