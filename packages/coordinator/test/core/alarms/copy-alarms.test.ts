import { type CopyEntries, emptyCopyRecord } from '@backpack/cluster-model'
import { expect, test } from 'vitest'
import { AlarmChanges } from '../../../src/core/alarms/alarm-changes.js'
import { judgeCluster } from '../../../src/core/alarms/judge-cluster.js'
import { atMs, daemonOf, serverOf, shardOf, someFacts } from './some-facts.js'

const current = { shard: '1', state: 'current', revision: 1 } as const
const outdated = { shard: '1', state: 'outdated', revision: 2, sinceMs: atMs - 60_000 } as const

/** As the machine `two` sees them. */
function alarmsOf(stores: CopyEntries, changes: Parameters<typeof someFacts>[0] = {}) {
  const nodes = ['one', 'two'].map((host, at) => ({
    ...serverOf(String(at + 1), host),
    machine: { cluster: 'cluster', id: host, directory: '/mnt/a' },
    ...(host === 'two' && { localDirectory: '/mnt/a' }),
  }))
  const model = {
    setup: 'member' as const,
    servers: new Map(nodes.map((node) => [node.id, node])),
    shards: new Map([['1', shardOf('1', nodes)]]),
    daemons: [daemonOf('replicator')],
    problems: [],
  }
  return judgeCluster(someFacts({ model, copyRecord: { ...emptyCopyRecord, stores }, ...changes })).alarms
}

const linesOf = (...args: Parameters<typeof alarmsOf>) =>
  alarmsOf(...args).map(({ code, message, remedy }) => `${code}: ${message}. ${remedy}`)

test('there is no alarm only if every copy is recorded as current', () => {
  expect(linesOf({ 1: current, 2: current })).toEqual([])
  expect(linesOf({}).join()).toContain('not yet recorded as current')
  expect(linesOf({ 1: current }).join()).toContain('on two has not been compared')
  expect(alarmsOf({ 1: current, 2: outdated })).toMatchObject([
    { code: 'COPY_OUTDATED', node: '2', sinceMs: outdated.sinceMs },
  ])
})

test('a promotion is offered only if no current copy is reachable', () => {
  expect(linesOf({ 1: current, 2: outdated }).join()).not.toContain('promote')
  expect(linesOf({ 1: current, 2: outdated }, { nodes: { 1: 'down' } }).at(-1)).toMatch(
    /since 2026.*waits for disk \/mnt\/a on one.*`backpack machine promote`/,
  )
  expect(linesOf({ 2: outdated }).at(-1)).toMatch(/last current copy was lost.*machine promote/)
})

test.each<CopyEntries>([{ 1: current }, { 1: outdated }, {}])(
  'without its sibling, a restored store can be promoted, and an emptied one cannot: %j',
  (stores) => {
    const textWith = (problem: 'put back' | 'emptied') =>
      linesOf(stores, { nodes: { 1: 'down' }, epochs: new Map([['2', { run: 'a', problem }]]) }).join()
    expect(textWith('put back')).toContain('machine promote')
    expect(textWith('put back')).not.toMatch(/No action|other copies serve/)
    expect(textWith('emptied')).not.toContain('machine promote')
  },
)

test('a store that is down or being refilled gets a second alarm only if it is unmerged', () => {
  const epochs = new Map([['2', { problem: 'emptied' as const }]])
  expect(alarmsOf({ 1: current }, { epochs })).toMatchObject([{ code: 'NODE_EMPTIED' }])
  expect(alarmsOf({ 1: outdated, 2: current }, { nodes: { 1: 'down' } })).toMatchObject([
    { code: 'NODE_DOWN' },
  ])
  expect(
    linesOf({ 1: { ...outdated, isUnmerged: true }, 2: current }, { nodes: { 1: 'down' } }).at(-1),
  ).toMatch(/is unmerged.*machine remove one/)
})

test('rounds that follow each other within milliseconds announce nothing', () => {
  const alarms = alarmsOf({ 1: current, 2: outdated })
  const changes = new AlarmChanges(3_000)
  for (let atMs = 0; atMs < 10; atMs++) expect(changes.next(alarms, [], atMs).begun).toEqual([])
  expect(changes.next(alarms, [], 15_000).begun).toEqual(alarms)
})

test('an outdated copy is announced once, and not if it catches up within seconds', () => {
  const alarms = alarmsOf({ 1: current, 2: outdated })
  const changes = new AlarmChanges(0)
  const begunIn = (rounds: number) => Array.from({ length: rounds }, () => changes.next(alarms).begun).flat()
  expect([begunIn(4), changes.next([]).ended, begunIn(4), begunIn(10)]).toEqual([[], [], [], alarms])
})
