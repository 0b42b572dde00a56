import { ClusterError } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { ApiError } from '../../src/api/common/api-error.js'
import { RequestOutcomes } from '../../src/core/request-outcomes.js'

const afterMs = 60_000

/** Plays rounds of 3 s with many reads, counted by a worker. Returns the seconds at which the writes begin and cease to count as failing. */
function play(
  writesAt: (second: number) => readonly [succeeded: number, failed: number],
  error: unknown = new Error('bug'),
) {
  const [parent, worker] = [new RequestOutcomes(), new RequestOutcomes()]
  const changes: number[] = []
  for (let second = 0; second < 900; second += 3) {
    const [succeeded, failed] = writesAt(second)
    for (let count = 0; count < 1_000; count++) worker.noteStatus('reads', 200)
    for (let count = 0; count < succeeded; count++) worker.noteStatus('writes', 200)
    for (let count = 0; count < failed; count++) worker.noteError('writes', error)
    parent.add(structuredClone(worker.take()))
    parent.endRound(afterMs, second * 1_000)
    if (parent.failing(afterMs).length !== changes.length % 2) changes.push(second)
  }
  return changes
}

test('a lasting share of failures counts, however rare its kind of request is', () => {
  expect(play((second) => [9, second <= 120 ? 1 : 0])).toEqual([60, 150])
  expect(play((second) => [0, second % 60 === 0 ? 1 : 0])).toEqual([120])
  expect(play((second) => [0, second <= 120 ? 1 : 0])).toEqual([60, 720])
})

test('a small share and short outages do not count', () => {
  expect(play(() => [99, 1])).toEqual([])
  expect(play((second) => [5, second % 30 === 0 ? 1 : 0])).toEqual([])
  expect(play((second) => (second % 60 < 10 ? [0, 50] : [50, 0]))).toEqual([])
})

test.each([
  new ApiError('NotImplemented', 'no'),
  new ApiError('SlowDown', 'no'),
  new ClusterError('COORDINATOR_BUSY', 'no'),
  new ClusterError('NODES_AWAY', 'no', {
    cause: new ClusterError('NODE_REFUSED', 'no', { code: 'STORE_BUSY' }),
  }),
  new ClusterError('SPOOL_FAILED', 'no', { isOverload: true }),
  new ClusterError('IMAGE_FAILED', 'no', { isTooSlow: true }),
  new ClusterError('IMAGE_FAILED', 'no', { isOverloaded: true }),
  new ClusterError('DEADLINE_EXCEEDED', 'no', { isAbandoned: true }),
])('an error that a stranger can cause does not count: %#', (error) => {
  expect(play(() => [0, 10], error)).toEqual([])
})

test.each([
  [['flood', 'flood', 'flood'], []],
  [['flood', 'flood', 'visitor'], [{ kind: 'image requests', code: 'COORDINATOR_BUSY', failed: 21 }]],
])('refusals for lack of CPU count, except those of the client with the most: %j', (clients, failing) => {
  const [parent, worker] = [new RequestOutcomes(), new RequestOutcomes()]
  const refusal = new ClusterError('COORDINATOR_BUSY', 'no', { isOverloaded: true })
  for (let nowMs = 0; nowMs <= afterMs; nowMs += 3_000) {
    for (const client of clients) worker.noteError('image requests', refusal, client)
    parent.add(structuredClone(worker.take()))
    parent.endRound(afterMs, nowMs)
  }
  expect(parent.failing(afterMs)).toMatchObject(failing)
})
