// The log of a local queue is rewritten when it has more than 20,000 records and most of them are about closed tasks.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { LocalQueue } from '../../../src/queue/local/local-queue.js'
import { encodeTask } from '../../../src/queue/task-codec.js'
import { claimAll } from '../queue-contract.js'
import { copyTask, copyTasks } from '../some-tasks.js'

let backend = ''

beforeEach(() => {
  backend = temporaryDirectory()
})

const logPath = () => join(backend, 'tasks.log')

async function open(): Promise<LocalQueue> {
  const queue = await LocalQueue.open({ directory: backend })
  onTestFinished(() => queue.close())
  return queue
}

test('a log of mostly closed tasks is rewritten without losing anything else', async () => {
  const queue = await open()
  await queue.push(copyTasks(100, '3'))
  await queue.park(encodeTask(copyTask(0, '3')), 'why')
  await queue.fail(encodeTask(copyTask(1, '3')), 4)
  let largestBytes = 0
  for (let round = 0; round < 25; round++) {
    const tasks = Array.from({ length: 1_000 }, (_, at) => copyTask(round * 1_000 + at))
    await queue.push(tasks)
    await queue.complete(tasks.map(encodeTask))
    largestBytes = Math.max(largestBytes, statSync(logPath()).size)
  }
  expect(statSync(logPath()).size).toBeLessThan(largestBytes)
  expect(largestBytes).toBeLessThan(4 * 1024 * 1024)
  const figures = await queue.figures()
  await queue.close()
  expect(readdirSync(backend)).toEqual(['tasks.log'])
  const after = await open()
  expect(figures).toMatchObject({ total: 99, parked: 1 })
  expect(await after.figures()).toMatchObject({ total: 99, parked: 1 })
  const claims = await claimAll(after)
  expect(claims).toHaveLength(99)
  expect(claims.filter(({ attempts }) => attempts === 5).map(({ task }) => task)).toEqual([copyTask(1, '3')])
})

test('tasks pushed during a log rewrite are in the new log', async () => {
  const queue = await open()
  const all = copyTasks(12_000)
  await queue.push(all)
  const { ino: firstInode } = statSync(logPath())
  // Each completion is a record: the log is rewritten somewhere between them.
  const calls: Promise<void>[] = []
  for (let at = 0; at < all.length; at += 10) {
    calls.push(queue.complete(all.slice(at, at + 10).map(encodeTask)))
    calls.push(queue.push([copyTask(at, '3'), copyTask(at)]))
    if (at % 1_000 === 0) await Promise.all(calls.splice(0))
  }
  await Promise.all(calls)
  expect(statSync(logPath()).ino).not.toBe(firstInode)
  await queue.close()
  const after = await open()
  const claims = await after.claim({ limit: 10_000, leaseMs: 60_000 })
  expect(claims).toHaveLength(2_400)
  expect(new Set(claims.map(({ id }) => id)).size).toBe(2_400)
  await after.complete(claims.map(({ id }) => id))
  expect((await after.figures()).total).toBe(0)
})
