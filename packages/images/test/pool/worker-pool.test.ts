// The pool while memory is short. The server's memory-limit.release.test.ts has a real limit and real decoders.
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Limits } from '../../src/limits.js'
import { WorkerPool } from '../../src/pool/worker-pool.js'

const limits = {
  workers: 2,
  waitingMax: 9,
  clientWaitingMax: 9,
  uploadsWaitingMax: 9,
  waitMs: 600_000,
  shortWaitMs: 600_000,
  workMs: 600_000,
  idleMs: 600_000,
} as Limits
const priorityOf = (mebibytes = 0) => ({
  kind: 'read' as const,
  waiters: [{ client: '' }],
  originalBytes: mebibytes * 2 ** 20,
})

function poolWith(spareMebibytes: () => number): WorkerPool {
  const program = join(import.meta.dirname, 'stuck-child.mjs')
  const pool = new WorkerPool(
    limits,
    () => program,
    () => spareMebibytes() * 2 ** 20,
  )
  onTestFinished(() => pool.close())
  return pool
}

test('the newer job makes way, and a job fails only if it does not fit alone', async () => {
  let spare = 50
  const pool = poolWith(() => spare)
  const begun: string[] = []
  const outcomes = ['older', 'newer'].map((name) =>
    pool
      .run(priorityOf(), (worker) => {
        begun.push(name)
        return worker.run({ original: Buffer.of(1), output: 'header', limits })
      })
      .catch(String),
  )
  await expect.poll(() => pool.waiting).toBe(1)
  expect(begun).toEqual(['older', 'newer'])
  spare = 10
  for (const outcome of outcomes) expect(await outcome).toContain('memory limit')
  expect(begun).toEqual(['older', 'newer', 'newer'])
})

test('a bulk job learns that its worker is wanted for any job but another bulk job', async () => {
  const pool = poolWith(() => 200)
  const bulk = () => ({ ...priorityOf(), kind: 'bulk' as const })
  const seen: boolean[] = []
  const others: Promise<unknown>[] = []
  await pool.run(bulk(), (worker) => {
    for (const priority of [bulk(), bulk(), { ...priorityOf(), kind: 'background' as const }]) {
      others.push(pool.run(priority, () => Promise.resolve()))
      seen.push(worker.isWanted())
    }
    return Promise.resolve()
  })
  await Promise.all(others)
  expect(seen).toEqual([false, false, true])
})

test('large originals take turns, and one that cannot fit is never read', async () => {
  const pool = poolWith(() => 200)
  const outcomes = [60, 60, 100, 1].map((size) =>
    pool.run(priorityOf(size), () => Promise.resolve(size)).catch(String),
  )
  expect(pool.waiting).toBe(3)
  expect(await Promise.all(outcomes)).toEqual([60, 60, expect.stringContaining('was not read'), 1])
})

test('a large original is freed before the next one needs its memory', async () => {
  const usedMebibytes = () => process.memoryUsage().arrayBuffers / 2 ** 20
  const limit = usedMebibytes() + 80
  const pool = poolWith(() => limit - usedMebibytes())
  const read = () =>
    pool
      .run(priorityOf(20), (worker) =>
        worker.run({
          original: worker.memoryFor(20 * 2 ** 20),
          output: 'header',
          limits: { ...limits, workMs: 1 },
        }),
      )
      .catch(String)
  for (const outcome of await Promise.all([read(), read()])) expect(outcome).toContain('took longer')
})

test('on a machine that other programs have filled, jobs take turns, and none fails', async () => {
  const program = join(import.meta.dirname, 'stuck-child.mjs')
  const pool = new WorkerPool(
    limits,
    () => program,
    () => 0,
    () => Infinity,
  )
  onTestFinished(() => pool.close())
  const job = { original: Buffer.of(1), output: 'header', limits: { ...limits, workMs: 300 } } as const
  const outcomes = [0, 0, 60].map((size) =>
    pool.run(priorityOf(size), (worker) => worker.run(job)).catch(String),
  )
  for (const outcome of outcomes) expect(await outcome).toContain('took longer')
  expect(pool.counts.interrupted).toBeGreaterThan(0)
})
