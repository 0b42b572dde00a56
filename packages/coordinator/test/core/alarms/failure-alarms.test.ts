import { expect, test } from 'vitest'
import { ClockBlame } from '../../../src/core/alarms/clock-blame.js'
import type { FailureFacts } from '../../../src/core/alarms/cluster-facts.js'
import { judgeCluster } from '../../../src/core/alarms/judge-cluster.js'
import { atMs, someFacts } from './some-facts.js'

const none = { afterMs: 60_000, jobs: [], replicators: [], requests: [], moves: [], raisedAgoMs: new Map() }
const codesOf = (failures: Partial<FailureFacts>, changes: Parameters<typeof someFacts>[0] = {}) =>
  judgeCluster(someFacts({ failures: { ...none, ...failures }, ...changes })).alarms.map(({ code }) => code)
const jobsWith = (code: string, failingForMs = 60_000) => [
  { name: 'new-job', running: false, failing: true, failingForMs, lastError: { atMs, code, message: 'no' } },
]

test('any job that keeps failing raises an alarm, unless another alarm explains its error', () => {
  const moves = [{ bucket: 'photos', problem: 'It is not mounted' }]
  expect(codesOf({ jobs: jobsWith('ORIGIN_AWAY'), moves })).toEqual(['ORIGIN_FAILING'])
  expect(codesOf({ jobs: jobsWith('EIO', 59_000) })).toEqual([])
  expect(codesOf({ jobs: jobsWith('NO_PROGRESS') })).toEqual(['JOB_FAILING'])
  expect(codesOf({ jobs: jobsWith('TREE_AWAY') })).toEqual(['JOB_FAILING'])
  expect(codesOf({ replicators: [{ host: 'two', jobs: jobsWith('EIO') }] })).toEqual(['JOB_FAILING'])
  expect(codesOf({ jobs: jobsWith('TREE_AWAY') }, { isTreeUnreachable: true })).toEqual(['ZOOKEEPER_AWAY'])
  expect(codesOf({ jobs: jobsWith('EIO') }, { isTreeUnreachable: true })).toEqual([
    'ZOOKEEPER_AWAY',
    'JOB_FAILING',
  ])
})

test('an alarm that has ended explains the failures of its time, but no later ones', () => {
  const failed = (failedAgoMs: number) => ({
    requests: [{ kind: 'writes', succeeded: 0, failed: 9, code: 'OUT_OF_SPACE', failedAgoMs }] as const,
    raisedAgoMs: new Map([['DISK_FULL', 100_000]] as const),
  })
  expect(codesOf(failed(100_000))).toEqual([])
  expect(codesOf(failed(1_000))).toEqual(['REQUESTS_FAILING'])
})

test('of two clocks that differ, the later name is blamed until a client shows the wrong one', () => {
  const [one, two] = [new ClockBlame(), new ClockBlame()]
  const round = (errorOfOneMs: number, isSigned: boolean) => {
    one.note(
      'one',
      [{ host: 'two', aheadMs: -errorOfOneMs, verdict: two.verdict }],
      isSigned ? -errorOfOneMs : undefined,
    )
    two.note('two', [{ host: 'one', aheadMs: errorOfOneMs, verdict: one.verdict }], undefined)
    return [one.isBlamed, two.isBlamed]
  }
  expect(round(20_000, true)).toEqual([false, false])
  expect(round(1_200_000, false)).toEqual([false, true])
  expect(round(1_200_000, true)).toEqual([true, false])
  expect(round(1_200_000, false)).toEqual([true, false])
  expect(round(0, false)).toEqual([false, false])
})
