// Which state of a local queue survives its process, with an intact or a damaged log.
import { faultCount } from '@backpack/test-cluster/fault-count'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { ProcessLock } from '@backpack/system'
import { LocalQueue } from '../../../src/queue/local/local-queue.js'
import type { QueueLog } from '../../../src/queue/queue-limits.js'
import type { ReplicationQueue } from '../../../src/queue/replication-queue.js'
import { encodeTask } from '../../../src/queue/task-codec.js'
import { logHeading } from '../../../src/queue/local/task-log-format.js'
import { claimAll, pathsOf } from '../queue-contract.js'
import { copyTask, copyTasks } from '../some-tasks.js'

let backend = ''
let opened: ReplicationQueue[]

beforeEach(() => {
  backend = temporaryDirectory()
  opened = []
  // A real lock spawns flock(1), and these tests open a queue hundreds of times. local-queue-process.slow.test.ts covers the lock.
  vi.spyOn(ProcessLock, 'take').mockResolvedValue({ async release() {} } as ProcessLock)
})

afterEach(async () => {
  vi.restoreAllMocks()
  await Promise.all(opened.splice(0).map((queue) => queue.close()))
})

const logPath = () => join(backend, 'tasks.log')

async function open(options: { log?: QueueLog; limits?: object } = {}): Promise<LocalQueue> {
  const queue = await LocalQueue.open({ directory: backend, ...options })
  opened.push(queue)
  return queue
}

test('after a restart every task is due, with its failure count', async () => {
  const before = await open({ limits: { backoffFirstMs: 100_000 } })
  await before.push(copyTasks(6))
  const ids = (await claimAll(before, { limit: 4 })).map(({ id }) => id)
  await before.fail(ids[0] ?? '', 2)
  await before.complete([ids[1] ?? ''])
  await before.pauseTarget('2', 100_000)
  await before.close()
  const after = await open()
  const claims = await claimAll(after)
  expect(claims).toHaveLength(5)
  expect(claims.map(({ id }) => id)).not.toContain(ids[1])
  expect(claims.filter(({ attempts }) => attempts === 3).map(({ id }) => id)).toEqual([ids[0]])
})

test('after a restart parked tasks stay parked, and needs-repair nodes stay marked', async () => {
  const before = await open({ limits: { tasksPerTargetMax: 2 } })
  await before.push(copyTasks(1, '2'))
  await before.park(encodeTask(copyTask(0, '2')), 'why')
  await before.push(copyTasks(3, '3'))
  await before.push(copyTasks(3, '4'))
  await before.beginRepair('4')
  const { needsRepair } = await before.figures()
  const parked = await before.parked(10)
  await before.close()
  const after = await open()
  expect(Object.keys(needsRepair)).toEqual(['3', '4'])
  expect(await after.figures()).toMatchObject({ needsRepair, parked: 1, total: 4 })
  expect(await after.parked(10)).toEqual(parked)
  await after.push([copyTask(9, '3'), copyTask(9, '4')])
  expect((await after.figures()).total).toBe(5)
  await after.endRepair('4')
  expect(Object.keys((await after.figures()).needsRepair)).toEqual(['3'])
})

test('a log truncated at any byte yields every task before the cut, and accepts new ones', async () => {
  const { bytes, ends } = await smallLog()
  for (const length of offsetsToTry(ends)) {
    writeFileSync(logPath(), bytes.subarray(0, length))
    const queue = await open()
    const whole = ends.filter((end) => end <= length).length
    expect((await queue.figures()).total, `${length} bytes`).toBe(whole)
    await queue.push([copyTask(99)])
    await queue.close()
    const again = await open()
    expect((await again.figures()).total, `${length} bytes, and a task`).toBe(whole + 1)
    await again.close()
  }
})

test('a torn tail after a power cut is truncated', async () => {
  const { bytes, ends } = await smallLog()
  for (const rest of [Buffer.alloc(5_000), Buffer.from('\n\n{"x":1}\n00000000 ["add",1,1,"x"]\n')]) {
    writeFileSync(logPath(), Buffer.concat([bytes, rest]))
    const queue = await open()
    expect((await queue.figures()).total).toBe(ends.length)
    await queue.close()
    expect(readFileSync(logPath())).toEqual(bytes)
  }
})

test('a flipped byte loses only its own record, and is reported', async () => {
  const { bytes, ends } = await smallLog()
  for (const at of offsetsToTry(ends).filter((offset) => offset >= logHeading.length)) {
    const flipped = Buffer.from(bytes)
    flipped.writeUInt8(flipped.readUInt8(at) ^ 0x04, at)
    writeFileSync(logPath(), flipped)
    const warnings: object[] = []
    const queue = await open({ log: { info() {}, warn: (details) => warnings.push(details) } })
    const line = ends.findIndex((end) => at < end)
    // A corrupted line feed joins two records.
    const lost = ends.includes(at + 1) && line < ends.length - 1 ? [line, line + 1] : [line]
    const expected = ends.map((_, each) => each).filter((each) => !lost.includes(each))
    expect(pathsOf(await claimAll(queue)), `byte ${at}`).toEqual(
      expected.map((each) => `/photos/${each}.jpg`),
    )
    expect(warnings, `byte ${at}`).toHaveLength(lost.includes(ends.length - 1) ? 0 : 1)
    await queue.close()
  }
})

test('a file that is not a log of this version is left unchanged', async () => {
  const { bytes } = await smallLog()
  for (let at = 0; at < 17; at++) {
    const flipped = Buffer.from(bytes)
    flipped.writeUInt8(flipped.readUInt8(at) ^ 1, at)
    writeFileSync(logPath(), flipped)
    expect((await thrownBy(open())).code).toBe('INVALID_OPTIONS')
    expect(readFileSync(logPath())).toEqual(flipped)
  }
  writeFileSync(logPath(), bytes)
  expect((await (await open()).figures()).total).toBe(3)
})

/**
 * The full count tests every offset in the log. The short one tests some, and always the edges of the header and of each
 * record's checksum, separator, JSON and line feed.
 */
function offsetsToTry(ends: readonly number[]): number[] {
  const stride = faultCount('bytes between offsets in a queue log', { short: 29, full: 1 })
  const edges = [0, logHeading.length, ...ends].flatMap((start) =>
    [-2, -1, 0, 1, 7, 8, 9].map((by) => start + by),
  )
  const offsets = Array.from({ length: ends.at(-1) ?? 0 }, (_, offset) => offset)
  return offsets.filter((offset) => offset % stride === 0 || edges.includes(offset))
}

/** A log of three tasks, and where each of its records ends. */
async function smallLog(): Promise<{ bytes: Buffer; ends: number[] }> {
  const queue = await open()
  await queue.push(copyTasks(3))
  await queue.close()
  const bytes = readFileSync(logPath())
  const ends = [...bytes.keys()].filter((at) => at > 16 && bytes[at] === 0x0a).map((at) => at + 1)
  return { bytes, ends }
}
