// A node that is unreachable while more is uploaded than the queue keeps for it, as in a day at full rate, with limits and times
// scaled down: the queue's memory stays bounded, and the node gets what it missed through a repair.
// @module-tag redis
import { fullFaults } from '@backpack/test-cluster/fault-count'
import { until } from '@backpack/test-cluster/until'
import { Redis } from 'ioredis'
import { expect, onTestFinished, test } from 'vitest'
import { acknowledgedWrites, type Writes } from '../helpers/acknowledged-writes.js'

const tasksPerTargetMax = fullFaults ? 10_000 : 40
const uploads = 5 * tasksPerTargetMax
const before = fullFaults ? 900 : 30
const batch = fullFaults ? 100 : 30
const atOnce = 32
const limitMs = fullFaults ? 1_200_000 : 180_000
const mebibyte = 1024 * 1024

test.each([
  ['more is uploaded than is kept for it', { tasksPerTargetMax }],
  ['it fails for longer than tasks are kept for it', { failingMsMax: 200 }],
])('a node that is unreachable while %s costs bounded memory and catches up', async (_, limits) => {
  const writes = await acknowledgedWrites(2, { queueLimits: limits })
  const { cluster } = writes
  const repairLimits = { lookEveryMs: 100, retryMsMin: 100, retryMsMax: 1_000 }
  const replicator = await cluster.replicate({
    repairEveryMs: 2 ** 40,
    repairLimits,
    limits: { probeEveryMs: 100 },
  })
  const away = cluster.store('2')
  await each(before, (number) => writes.put(`before/${number}`))
  await writes.untilEverywhere()
  await cluster.drained()
  const emptyBytes = await usedMemory(writes)

  await away.stop()
  const needsRepair = async () => Object.keys((await cluster.queue.figures()).needsRepair).includes('2')
  let number = 0
  while (!(await needsRepair())) await each(batch, () => writes.put(`away/${number++}`))
  // Each queue server detects this independently.
  await each(batch, () => writes.put(`away/${number++}`))
  const boundBytes = await usedMemory(writes)
  const { total } = await cluster.queue.figures()
  if ('tasksPerTargetMax' in limits) expect(total).toBe(tasksPerTargetMax)
  await each(uploads, () => writes.put(`away/${number++}`))
  await each(before, async (at) => {
    if (at % 3 === 1) await writes.put(`before/${at}`, 'overwritten')
    if (at % 3 === 2) await writes.remove(`before/${at}`)
  })
  const most = await usedMemory(writes)
  expect(most).toBeLessThan(boundBytes + mebibyte)
  expect((await cluster.queue.figures()).total).toBe(total)

  await away.restart()
  const caughtUp = async () => !(await needsRepair()) && (await cluster.queue.figures()).total === 0
  await until(caughtUp, 'it needs no repair and no task', limitMs)
  expect(await writes.wrongAt('2')).toEqual([])
  const { repaired, parked } = await replicator.stats()
  expect(repaired).toBeGreaterThanOrEqual(number - total)
  expect(parked).toBe(0)
  console.log(
    `${number} uploads while it was away, ${total} tasks kept in ${boundBytes - emptyBytes} bytes of Redis, ` +
      `${most - boundBytes} more at the end; ${repaired} repaired`,
  )
})

/** Uploads this many, several concurrently. */
async function each(count: number, work: (number: number) => Promise<void>): Promise<void> {
  let next = 0
  const worker = async () => {
    while (next < count) await work(next++)
  }
  await Promise.all(Array.from({ length: atOnce }, worker))
}

/** Of the queue server that uses the most. */
async function usedMemory({ redis }: Writes): Promise<number> {
  const used = redis.map(async ({ port }) => {
    const client = new Redis({ host: '127.0.0.1', port })
    onTestFinished(() => client.disconnect())
    const info = await client.info('memory')
    client.disconnect()
    return Number(/^used_memory:(\d+)/m.exec(info)?.[1])
  })
  return Math.max(...(await Promise.all(used)))
}
