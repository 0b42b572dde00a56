import type { ClusterSnapshot } from '@backpack/cluster-model'
import { expect, test } from 'vitest'
import { describeImageProblems } from '../../../src/core/alarms/describe-image-problems.js'
import { ImageProblems } from '../../../src/core/image-problems.js'

const hourMs = 3_600_000

function messagesOf(problems: ImageProblems, nowMs: number, requiresKeys = true): string[] {
  const model = { buckets: new Map(), requiresKeys } as unknown as ClusterSnapshot
  return describeImageProblems(model, problems.recent(nowMs)).map(({ message }) => message)
}

test('refusals add up until an hour has passed without one', () => {
  const problems = new ImageProblems()
  problems.add({ refused: 2, slow: [] }, 0)
  problems.add({ refused: 3, slow: [] }, hourMs / 2)
  expect(messagesOf(problems, hourMs)).toEqual([expect.stringContaining('5 requests, the last 30 min ago')])
  expect(messagesOf(problems, 2 * hourMs)).toEqual([])
  problems.add({ refused: 1, slow: [] }, 2 * hourMs)
  expect(messagesOf(problems, 2 * hourMs)).toEqual([expect.stringContaining('1 request,')])
})

test('the latest slow pictures of a worker are named for a day, but not to strangers', () => {
  const [parent, worker] = [new ImageProblems(), new ImageProblems()]
  for (const name of 'abcdefgg') worker.noteSlow({ shard: '1', name })
  parent.add(structuredClone(worker.take()), 0)
  expect(messagesOf(parent, hourMs)).toEqual([
    expect.stringMatching(/at least 5 .*: "1:c", "1:d", "1:e", "1:f", "1:g"$/),
  ])
  expect(messagesOf(parent, hourMs, false)).toEqual([expect.stringMatching(/get 422$/)])
  expect(messagesOf(parent, 24 * hourMs)).toEqual([])
})
