// SIGKILL at any moment: every acknowledged task survives, and no completed task is redelivered.
import { faultCount } from '@backpack/test-cluster/fault-count'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { LocalQueue } from '../../src/queue/local/local-queue.js'
import { QueueProcess } from '../queue/queue-process.js'

/** More than a child can have queued without reporting it. */
const numbersPerKill = 1_000
const tasksKept = 2_000
const linesPerLife = { least: 1, most: 6_000 }

test('a local queue retains acknowledged tasks after each SIGKILL', async () => {
  const kills = faultCount('SIGKILLs of a local queue', { short: 3, full: 100 })
  const random = printedRandom('killed local queue')
  const backend = temporaryDirectory()
  const queued = new Set<number>()
  let from = 0
  for (let kill = 0; kill < kills; kill++) {
    const child = await QueueProcess.start(backend)
    const lines = random.between(linesPerLife.least, linesPerLife.most)
    child.tell({ what: 'work', from, seed: random.between(0, 2 ** 30) })
    await until(() => child.lines.length >= lines, `${lines} lines are printed`)
    await child.kill()
    const done = new Set<number>()
    const touched = new Set<number>()
    for (const line of child.lines) {
      const [what, digits] = line.split(' ')
      const number = Number(digits)
      if (what === 'queued') queued.add(number)
      else touched.add(number)
      if (what === 'done') done.add(number)
      from = Math.max(from, number + numbersPerKill)
    }
    // While it is being processed it may or may not be present; processing may start before its push resolves.
    for (const number of touched) queued.delete(number)

    const queue = await LocalQueue.open({ directory: backend })
    const claims = await queue.claim({ limit: 1_000_000, leaseMs: 1_000 })
    const found = new Set(claims.map(({ task }) => Number(task.path.slice(1))))
    expect(found.size).toBe(claims.length)
    expect([...queued].filter((number) => !found.has(number))).toEqual([])
    expect([...done].filter((number) => found.has(number))).toEqual([])
    await queue.complete(claims.slice(tasksKept).map(({ id }) => id))
    await queue.close()
    // The outcome of whatever was in flight at the kill is known now.
    queued.clear()
    for (const { task } of claims.slice(0, tasksKept)) queued.add(Number(task.path.slice(1)))
  }
})
