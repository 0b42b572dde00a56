import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { checkHistory } from '../../consistency/checker/check-history.js'
import type { Operation, Value } from '../../consistency/checker/history.js'
import {
  type ExceptionName,
  exceptionNames,
  type Outage,
  type SimulatedHistory,
  withExceptions,
} from './exceptions.js'
import type { SentReplica } from './site.js'

/** In these histories, a value is its own version. Those of conditional writes are odd. */
function step(startMs: number, endMs: number, rest: Partial<Operation>): Operation {
  return { key: 'cat', label: 'step', coordinator: 1, startMs, endMs, ...rest }
}
const put = (startMs: number, endMs: number, value: Value, rest: Partial<Operation> = {}) =>
  step(startMs, endMs, { writes: value, version: value ?? undefined, ...rest })
const get = (startMs: number, endMs: number, value: Value) =>
  step(startMs, endMs, { expects: { is: value }, version: value ?? undefined })
const failed = { isIndeterminate: true, version: undefined }

function on(node: number, value: Value, fromMs: number, rest: Partial<SentReplica> = {}): SentReplica {
  return {
    key: 'cat',
    node,
    version: value ?? '',
    value,
    fromMs,
    toMs: Infinity,
    sender: 'coordinator1',
    ...rest,
  }
}
const outage = (rest: Partial<Outage>): Outage => ({
  label: 'outage',
  startMs: 0,
  endMs: 99,
  coordinator: 1,
  ...rest,
})
const shards = [
  [1, 2],
  [3, 4],
]

type Parts = Omit<SimulatedHistory, 'shards'>

/** `inside` needs the exception, and each of the changes takes it just outside. */
function describeException(
  name: ExceptionName,
  inside: Parts,
  changes: Record<string, Partial<Parts>>,
): void {
  const judge = (parts: Parts, names = exceptionNames) =>
    checkHistory(withExceptions({ ...parts, shards }, names))
  describe(`${name}`, () => {
    test('allows its own case', () => {
      expect(judge(inside, [name])).toEqual([])
      expect(
        judge(
          inside,
          exceptionNames.filter((each) => each !== name),
        ),
      ).toHaveLength(1)
    })
    test.each(Object.entries(changes))('does not apply if %s', (_, change) => {
      expect(judge({ ...inside, ...change })).toHaveLength(1)
    })
  })
}

test('each exception has a section in the manual', () => {
  const manual = readFileSync(new URL('../../../../docs/design/consistency.md', import.meta.url), 'utf8')
  for (const name of exceptionNames) expect(manual).toContain(`\n### ${name}\n`)
})

{
  const before = [put(0, 2, '10'), put(3, 5, '20')]
  const moved = [...before, put(6, 8, '30', failed), get(9, 10, '30')]
  const replicas = [on(1, '10', 1), on(2, '10', 1), on(1, '20', 4), on(3, '30', 7)]
  describeException(
    'A write fails, and a copy fails too',
    { operations: [...moved, get(11, 12, '20')], replicas, faults: [outage({ nodes: [3, 4] })] },
    {
      'an object before the previous one returns': { operations: [...moved, get(11, 12, '10')] },
      'no object is found': { operations: [...moved, get(11, 12, null)] },
      'the write was acknowledged': { operations: [...before, put(6, 8, '30'), get(11, 12, '20')] },
      'the old object was removed': { replicas: [...replicas, on(1, null, 8, { version: '2f' })] },
      'the write has stayed in its shard': {
        replicas: replicas.with(-1, on(2, '30', 7)),
        faults: [outage({ nodes: [1, 2] })],
      },
      'another copy of the write is reachable': {
        replicas: [...replicas, on(4, '30', 7)],
        faults: [outage({ nodes: [3] })],
      },
      'the shard has returned': { faults: [outage({ nodes: [3, 4], endMs: 10 })] },
      'another coordinator is cut off': { faults: [outage({ nodes: [3, 4], coordinator: 2 })] },
    },
  )
}

{
  const if10 = { ...failed, expects: { is: '10' } }
  const [first, earlier, later] = [put(0, 2, '10'), put(3, 6, '21', if10), put(4, 7, '31', if10)]
  const reads = [get(8, 9, '21'), get(12, 13, '31')]
  const replicas = [on(1, '10', 1), on(1, '21', 5), on(2, '31', 6)]
  describeException(
    'Competing conditional writes both fail',
    {
      operations: [first, earlier, later, ...reads],
      replicas,
      faults: [outage({ isWithoutZooKeeper: true })],
    },
    {
      'no lock was lost': { faults: [] },
      'one is acknowledged': { operations: [first, { ...earlier, isIndeterminate: false }, later, ...reads] },
      'the earlier write wins': { operations: [first, earlier, later, get(8, 9, '31'), get(12, 13, '21')] },
      'a third write is replaced': {
        operations: [first, earlier, later, ...reads, put(10, 11, '22')],
      },
      'they have reached the same node': { replicas: replicas.with(-1, on(1, '31', 6)) },
      'the earlier write returns after the replication': {
        replicas: [...replicas, on(1, '31', 7, { sender: 'replicator1' })],
      },
    },
  )
}

{
  const conditional = put(4, 7, '31', { ...failed, expects: { is: '10' } })
  const operations = [put(0, 2, '10'), put(3, 12, '20'), conditional, get(8, 9, '20'), get(14, 15, '31')]
  const replicas = [on(1, '10', 1), on(1, '20', 5), on(2, '31', 6)]
  describeException(
    'Conditional and unconditional writes compete for one name while nodes fail',
    { operations, replicas, faults: [outage({ isWithoutZooKeeper: true })] },
    {
      'the unconditional write reaches ZooKeeper': { faults: [] },
      'it has reached the node of the conditional write first': { replicas: [...replicas, on(2, '20', 5)] },
      'the conditional write is acknowledged': {
        operations: operations.with(2, put(4, 7, '31', { expects: { is: '10' } })),
      },
    },
  )
}

{
  const [first, lone] = [put(0, 2, '10'), put(3, 5, '20', failed)]
  const conditional = put(6, 9, '31', { ...failed, expects: { is: '10' } })
  const reads = [get(7, 10, '20'), get(14, 15, '31')]
  const replicas = [on(1, '10', 1), on(1, '20', 4), on(2, '31', 8)]
  describeException(
    'A conditional write fails after another write has failed',
    { operations: [first, lone, conditional, ...reads], replicas, faults: [outage({ nodes: [1] })] },
    {
      'the node of the first write is reachable': { faults: [outage({ nodes: [1], endMs: 5 })] },
      'the first write has reached both nodes': { replicas: [...replicas, on(2, '20', 4)] },
      'the first write is acknowledged': { operations: [first, put(3, 5, '20'), conditional, ...reads] },
      'a read returns the first write after the conditional one is replicated': {
        operations: [first, lone, conditional, ...reads, get(11, 12, '20')],
        replicas: [...replicas, on(1, '31', 10.5, { sender: 'replicator1' })],
      },
      'a third write is replaced': { operations: [first, lone, conditional, ...reads, put(11, 12, '22')] },
    },
  )
}

for (const value of ['40', null]) {
  const [twice, rival] = [put(3, 20, value), put(7, 9, '30')]
  const operations = [put(0, 2, '10'), twice, get(5, 6, value), rival, get(10, 11, '30'), get(15, 16, value)]
  const [once, again] = [on(1, value, 4, { version: '20' }), on(1, value, 14, { version: '40' })]
  describeException(
    'A write is sent twice',
    { operations, replicas: [once, again], faults: [] },
    {
      'it has one version': { replicas: [once, { ...once, node: 2, fromMs: 14 }] },
      'it returns before its second version is stored': { replicas: [once, { ...again, fromMs: 17 }] },
      'it returns after its acknowledgement': { operations: operations.with(1, { ...twice, endMs: 8 }) },
      'it takes effect a third time': {
        operations: [...operations, put(17, 18, '50'), get(18.1, 18.2, '50'), get(19, 20, value)],
      },
      ...(value === null && {
        'the second tombstone is that of a move': { replicas: [once, again, on(3, '41', 13)] },
      }),
    },
  )
}

describe('the second version of a write', () => {
  const judge = (rivalVersion: string, ...reads: Operation[]) => {
    const operations = [put(3, 20, '40'), put(7, 9, 'rival'), ...reads]
    const replicas = [
      on(1, '40', 4, { version: '20' }),
      on(3, 'rival', 8, { version: rivalVersion }),
      on(1, '40', 14),
    ]
    return checkHistory(withExceptions({ operations, replicas, faults: [], shards }))
  }
  const read = (atMs: number, value: Value) => step(atMs, atMs + 1, { expects: { is: value } })

  test('need not take effect if it arrives after a higher one', () => {
    expect(judge('50', read(21, 'rival'))).toEqual([])
  })
  test('must take effect otherwise', () => {
    expect(judge('30', read(21, 'rival'))).toHaveLength(1)
  })
  test('takes effect neither before its arrival nor after the acknowledgement', () => {
    expect(judge('50', read(5, '40'), read(10, 'rival'), read(12, '40'))).toHaveLength(1)
    expect(judge('50', read(21, 'rival'), read(23, '40'))).toHaveLength(1)
  })
})

{
  const refusal = (version: string) => step(6, 7, { expects: { isNot: '40' }, version })
  const [write, once] = [put(0, 5, '40'), on(1, '40', 1, { version: '20' })]
  describeException(
    'A write is sent twice',
    { operations: [write, refusal('20')], replicas: [once, on(1, '40', 4)], faults: [] },
    { 'the ETag of its last version is refused': { operations: [write, refusal('40')] } },
  )
}
