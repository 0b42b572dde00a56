// A local queue and other processes: exclusive access, and the state after a kill or a failed disk write.
// @module-tag flock
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { bootId, pidNamespace, startTicks } from '@backpack/system'
import { join } from 'node:path'
import { beforeEach, expect, test } from 'vitest'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { LocalQueue } from '../../../src/queue/local/local-queue.js'
import { QueueProcess } from '../queue-process.js'
import { copyTask, copyTasks } from '../some-tasks.js'

let backend = ''

beforeEach(() => {
  backend = temporaryDirectory()
})

test('a directory is locked by one process at a time, until it exits in any way', async () => {
  const child = await QueueProcess.start(backend)
  expect(await child.ask({ what: 'push', tasks: [copyTask(1)] })).toBeUndefined()
  const error = await thrownBy(LocalQueue.open({ directory: backend }))
  expect(error.code).toBe('QUEUE_LOCKED')
  expect(error.details['pid']).toBe(child.pid)
  await child.kill()
  const queue = await LocalQueue.open({ directory: backend })
  expect((await queue.figures()).total).toBe(1)
  expect((await thrownBy(LocalQueue.open({ directory: backend }))).code).toBe('QUEUE_LOCKED')
  await queue.close()
  expect(readdirSync(backend)).toEqual(['tasks.log'])
})

test('a copy of a queue that is in use can be opened', async () => {
  const queue = await LocalQueue.open({ directory: backend })
  await queue.push([copyTask(1)])
  const copy = join(temporaryDirectory(), 'copy')
  cpSync(backend, copy, { recursive: true })
  const copied = await LocalQueue.open({ directory: copy })
  expect((await copied.figures()).total).toBe(1)
  await copied.close()
  await queue.close()
})

test('a queue that another container has open is refused, until that process ends', async () => {
  const child = await QueueProcess.start(backend)
  for (const name of readdirSync(backend).filter((each) => /^(lock|writer)-/.test(each))) {
    const path = join(backend, name)
    writeFileSync(path, readFileSync(path, 'utf8').replace(/pid:\[\d+\]/, 'pid:[1]'))
  }
  expect((await thrownBy(LocalQueue.open({ directory: backend }))).code).toBe('QUEUE_LOCKED')
  await child.kill()
  await (await LocalQueue.open({ directory: backend })).close()
})

test('the queue of a running 1.0.0 is not opened, and the lock of a dead one is removed', async () => {
  const former = join(backend, `lock-${process.pid}-0123abcd`)
  writeFileSync(former, `${bootId()} ${pidNamespace()} ${startTicks(process.pid)}`)
  expect((await thrownBy(LocalQueue.open({ directory: backend }))).code).toBe('QUEUE_LOCKED')
  writeFileSync(former, `${bootId()} ${pidNamespace()} 1`)
  await (await LocalQueue.open({ directory: backend })).close()
  expect(readdirSync(backend)).toEqual(['tasks.log'])
})

test('a queue reports failed disk writes, and accepts tasks again once there is room', async () => {
  const child = await QueueProcess.start(backend, { fileBytesMax: 100 * 1024 })
  expect(await child.ask({ what: 'push', tasks: copyTasks(400) })).toBeUndefined()
  expect(await child.ask({ what: 'push', tasks: copyTasks(1_000) })).toBe('QUEUE_AWAY')
  expect(await child.ask({ what: 'push', tasks: copyTasks(10, '3') })).toBe('QUEUE_AWAY')
  expect(await child.ask({ what: 'complete', tasks: copyTasks(950) })).toBeUndefined()
  expect(await child.ask({ what: 'push', tasks: [copyTask(1, '3'), copyTask(1, '4')] })).toBeUndefined()
  await child.kill()
  const queue = await LocalQueue.open({ directory: backend })
  // 50 of those refused and not completed, 10 of node 3, one of node 4.
  expect((await queue.figures()).total).toBe(61)
  await queue.close()
})
