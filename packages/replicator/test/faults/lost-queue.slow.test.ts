// Coordinator and replicators while Redis servers of the queue are killed, wiped, or restored with old data.
// test-cluster/test/faults/queue.release.test.ts does the same to daemons, with turns of a minute.
// @module-tag redis
import { fullFaults } from '@backpack/test-cluster/fault-count'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import type { Replicator } from '../../src/index.js'
import { acknowledgedWrites, type Writes } from '../helpers/acknowledged-writes.js'

const blobs = fullFaults ? 1_000 : 20
const rounds = fullFaults ? 60 : 3
const uploadsPerStep = fullFaults ? 50 : 15
const atOnce = 16
/** The maximum number of uploads while the last ones are being checked: otherwise a busy machine would never catch up. */
const aheadMax = 10 * uploadsPerStep
/** Claims whose response is lost with their server wait this long. */
const leaseMs = 1_000
/** Only a guard against hangs. */
const longMs = 180_000

const mishaps = ['killed', 'emptied', 'back with old data'] as const

async function putSeveral(writes: Writes, prefix: string, count = blobs): Promise<void> {
  const names = Array.from({ length: count }, (_, number) => `${prefix}/${number}`)
  const worker = async () => {
    for (let name = names.pop(); name !== undefined; name = names.pop()) await writes.put(name)
  }
  await Promise.all(Array.from({ length: atOnce }, worker))
}

async function spoil(writes: Writes, server: number, mishap: string, snapshot: string): Promise<void> {
  const redis = writes.redis[server]
  if (mishap === 'killed') await redis?.kill()
  else if (mishap === 'emptied') await redis?.restartEmpty()
  else await redis?.restartFrom(snapshot)
}

test.each(mishaps)('a Redis %s while tasks are waiting loses no copy', async (mishap) => {
  const writes = await acknowledgedWrites(2, { shards: { '1': ['1', '2', '3'] } })
  const { cluster } = writes
  const snapshot = writes.redis[0]?.snapshot() ?? ''
  await putSeveral(writes, 'waiting')
  expect(await cluster.queue.figures()).toMatchObject({ total: 2 * blobs })
  await spoil(writes, 0, mishap, snapshot)
  await cluster.replicate()
  await writes.untilEverywhere()
})

test.each(mishaps)(
  'a Redis %s together with the replicator that holds the tasks loses no copy',
  async (mishap) => {
    const writes = await acknowledgedWrites(2)
    const { cluster } = writes
    const snapshot = writes.redis[0]?.snapshot() ?? ''
    await putSeveral(writes, 'in its hands')
    // It dies with them: they are neither completed nor renewed again.
    const claims = await cluster.queue.claim({ limit: 2 * blobs, leaseMs: 1_000 })
    expect(claims.length).toBeGreaterThan(blobs / 2)
    await cluster.queue.renew(
      claims.map(({ id }) => id),
      1_000,
    )
    await spoil(writes, 0, mishap, snapshot)
    await cluster.replicate()
    await writes.untilEverywhere()
  },
)

test('finished tasks restored with old data write no needles, whatever happened to their blobs', async () => {
  const writes = await acknowledgedWrites(2)
  const { cluster } = writes
  await putSeveral(writes, 'finished')
  await putSeveral(writes, 'overwritten')
  await putSeveral(writes, 'deleted')
  const snapshots = writes.redis.map((redis) => redis.snapshot())
  const replicator = await cluster.replicate()
  await cluster.drained()
  for (let number = 0; number < blobs; number++) {
    await writes.put(`overwritten/${number}`, 'anew')
    await writes.remove(`deleted/${number}`)
  }
  await cluster.drained()
  await writes.untilEverywhere()
  const usedBytes = () => Promise.all(['1', '2'].map((id) => cluster.usedBytes(id)))
  const before = await usedBytes()
  const { closed, copied } = await replicator.stats()
  for (const [server, redis] of writes.redis.entries()) {
    await redis.restartFrom(snapshots[server] ?? '')
    await cluster.drained()
  }
  const after = await replicator.stats()
  expect([after.copied - copied, after.closed - closed >= 3 * blobs]).toEqual([0, true])
  expect(await usedBytes()).toEqual(before)
  expect([await writes.wrongAt('1'), await writes.wrongAt('2')]).toEqual([[], []])
})

test('every blob gets its copies while the Redis servers fail one after another during uploads', async () => {
  const writes = await acknowledgedWrites(3)
  const { cluster } = writes
  let replicator: Replicator = await cluster.replicate({ leaseMs })
  let [number, isOver, slowestMs, looked, needed] = [0, false, 0, 0, 0]
  const upload = async () => {
    while (!isOver) {
      const mayUpload = () => isOver || number < Math.max(looked + aheadMax, needed)
      await until(mayUpload, 'what was uploaded is looked for', longMs)
      await writes.put(`mishaps/${number++}`)
    }
  }
  const spoilAll = async () => {
    for (let round = 0; round < rounds; round++) {
      const goal = number + uploadsPerStep
      // A round gets its uploads, however far ahead they are.
      needed = goal + uploadsPerStep
      const snapshot = writes.redis[round % 3]?.snapshot() ?? ''
      await until(() => number >= goal, 'uploads run')
      if (round % 2 === 1) await replicator.close()
      await spoil(writes, round % 3, mishaps[round % mishaps.length] ?? '', snapshot)
      await until(() => number >= goal + uploadsPerStep, 'uploads go on')
      if (round % 2 === 1) replicator = await cluster.replicate({ leaseMs })
      const startedAtMs = performance.now()
      // Before the next one: what is on two servers of three must not lose both.
      const names = [...writes.etags.keys()].slice(looked)
      await writes.untilEverywhere(names)
      looked += names.length
      slowestMs = Math.max(slowestMs, performance.now() - startedAtMs)
      if (writes.redis[round % 3]?.running !== true) await writes.redis[round % 3]?.restart()
    }
    isOver = true
  }
  await Promise.all([upload(), upload(), spoilAll()])
  await writes.untilEverywhere()
  await cluster.drained()
  console.log(
    `${rounds} mishaps, ${number} uploads; all copies at most ${Math.round(slowestMs)} ms after one`,
  )
})
