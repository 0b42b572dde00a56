// When the log of a local queue is on disk.
import { setImmediate as nextTurn } from 'node:timers/promises'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { type FileHandle, open, readFile } from 'node:fs/promises'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { LocalQueue } from '../../../src/queue/local/local-queue.js'
import { copyTask } from '../some-tasks.js'

let backend = ''
let queue: LocalQueue

beforeEach(async () => {
  backend = temporaryDirectory()
  queue = await LocalQueue.open({ directory: backend })
})

afterEach(async () => {
  vi.restoreAllMocks()
  await queue.close()
})

async function spyOnSync() {
  const file = await open(backend)
  const fileHandle = Object.getPrototypeOf(file) as FileHandle
  await file.close()
  return vi.spyOn(fileHandle, 'datasync')
}

test('a push resolves once it is synced, a completion does not wait for that', async () => {
  const sync = await spyOnSync()
  let release = () => {}
  sync.mockImplementationOnce(() => new Promise((resolve) => (release = resolve)))
  let isPushed = false
  const pushed = queue.push([copyTask(1)]).then(() => (isPushed = true))
  await until(() => sync.mock.calls.length === 1, 'it is synced')
  for (let turn = 0; turn < 20; turn++) await nextTurn()
  expect(isPushed).toBe(false)
  release()
  await pushed
  const [claim] = await queue.claim({ limit: 1, leaseMs: 1_000 })
  await queue.complete([claim?.id ?? ''])
  expect(sync).toHaveBeenCalledTimes(1)
})

test('concurrent pushes share a sync', async () => {
  const sync = await spyOnSync()
  await Promise.all(Array.from({ length: 50 }, (_, number) => queue.push([copyTask(number)])))
  expect(sync).toHaveBeenCalledTimes(1)
})

test('a duplicate of a task that was just pushed also waits for the disk', async () => {
  const sync = await spyOnSync()
  sync.mockRejectedValueOnce(new Error('the disk refuses'))
  const pushes = [queue.push([copyTask(1)]), queue.push([copyTask(1)])]
  for (const push of pushes) expect((await thrownBy(push)).code).toBe('QUEUE_AWAY')
})

test('after a failed sync the log is rewritten, including the unsynced records', async () => {
  const sync = await spyOnSync()
  await queue.push([copyTask(1)])
  sync.mockRejectedValueOnce(new Error('the disk refuses'))
  expect((await thrownBy(queue.push([copyTask(2)]))).code).toBe('QUEUE_AWAY')
  await queue.push([copyTask(3)])
  await queue.close()
  queue = await LocalQueue.open({ directory: backend })
  expect((await queue.figures()).total).toBe(3)
})

test('a log that cannot be rewritten frees its space when all tasks are done, and not before', async () => {
  const lines = async () => (await readFile(`${backend}/tasks.log`, 'utf8')).trimEnd().split('\n').length
  await queue.push([copyTask(1)])
  ;(await spyOnSync()).mockRejectedValue(new Error('the disk is full'))
  await thrownBy(queue.push([copyTask(2)]))
  const [first, second] = await queue.claim({ limit: 2, leaseMs: 1_000 })
  await thrownBy(queue.complete([second!.id]))
  expect(await lines()).toBe(3)
  await thrownBy(queue.complete([first!.id]))
  expect(await lines()).toBe(1)
})
