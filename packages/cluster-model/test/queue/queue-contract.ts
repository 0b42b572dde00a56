// The contract of every queue. Runs against LocalQueue, and against RedisQueue with one and with three servers.
import { setImmediate as nextTurn } from 'node:timers/promises'
import { until } from '@backpack/test-cluster/until'
import { afterEach, describe, expect, test } from 'vitest'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import type { QueueLimitOptions } from '../../src/queue/queue-limits.js'
import type { Claim, ClaimOptions, ReplicationQueue, Task } from '../../src/queue/replication-queue.js'
import { encodeTask } from '../../src/queue/task-codec.js'
import { copyTask, copyTasks } from './some-tasks.js'

export interface QueueBackend {
  /** An empty queue, as seen by two processes that share it; closed by the contract. */
  open(limits: QueueLimitOptions): Promise<readonly [ReplicationQueue, ReplicationQueue]>
}

const longMs = 600_000
/** Copies that are due on later servers use up the rounds of a small claim, so a test requests them where they matter. */
const defaultLimits = { laterServerMs: longMs, backoffFirstMs: 40, backoffMostMs: 80 }
/** Short enough to wait for. It may expire before the next call: use longMs to observe the state while it lasts. */
const shortMs = 40
/** All three servers have had their turn within 2 * shortMs. */
const quickTurns = { laterServerMs: shortMs / 4 }

export function testQueueContract(name: string, backend: QueueBackend): void {
  const opened: ReplicationQueue[] = []

  async function open(
    limits: QueueLimitOptions = {},
  ): Promise<readonly [ReplicationQueue, ReplicationQueue]> {
    const queues = await backend.open({ ...defaultLimits, ...limits })
    opened.push(...queues)
    return queues
  }

  afterEach(async () => {
    await Promise.all(opened.splice(0).map((queue) => queue.close()))
  })

  describe(name, () => {
    test('a pushed task is claimed once, unchanged', async () => {
      const [queue, other] = await open()
      const task: Task = { ...copyTask(1), path: '/%20?x=%2F&y#:1%F0%9F%93%B7', from: ['3', '1'] }
      await queue.push([task])
      const [claim, ...more] = await claimAll(other)
      expect(more).toEqual([])
      expect(claim).toMatchObject({ task, id: encodeTask(task), attempts: 0 })
      expect(Math.abs((claim?.queuedAtMs ?? 0) - Date.now())).toBeLessThan(longMs)
      expect(await claimAll(queue)).toEqual([])
    })

    test('listeners are notified of each new task', async () => {
      const [queue, other] = await open()
      let told = 0
      const end = queue.onTask?.(() => told++)
      for (const number of [1, 2]) {
        const before = told
        await other.push([copyTask(number)])
        await until(() => told > before, 'the listener is told')
        expect(await claimAll(queue)).toHaveLength(1)
      }
      end?.()
    })

    test('an empty queue yields no claims, and an empty push is accepted', async () => {
      const [queue] = await open()
      await queue.push([])
      expect(await claimAll(queue)).toEqual([])
      expect((await queue.figures()).total).toBe(0)
    })

    test('an invalid task is refused, and no task of its batch is stored', async () => {
      const [queue] = await open()
      const error = await thrownBy(queue.push([copyTask(1), { ...copyTask(2), path: 'x' }]))
      expect(error.code).toBe('TASK_INVALID')
      expect((await queue.figures()).total).toBe(0)
    })

    test('a completed task is never redelivered', async () => {
      const [queue, other] = await open(quickTurns)
      await queue.push([copyTask(1)])
      const [claim] = await claimAll(queue, { leaseMs: shortMs })
      await other.complete([claim?.id ?? ''])
      expect((await queue.figures()).total).toBe(0)
      await queue.push([copyTask(2)])
      await waitForAge(queue, 2 * shortMs)
      expect(pathsOf(await claimAll(queue))).toEqual(['/photos/2.jpg'])
    })

    test('a task pushed again while queued is deduplicated, and keeps its lease', async () => {
      const [queue, other] = await open()
      await queue.push([copyTask(1), copyTask(1)])
      await other.push([copyTask(1)])
      expect((await queue.figures()).total).toBe(1)
      const [claim] = await claimAll(queue)
      await other.push([copyTask(1)])
      expect(await claimAll(other)).toEqual([])
      await queue.complete([claim?.id ?? ''])
      expect((await queue.figures()).total).toBe(0)
      await other.push([copyTask(1)])
      expect(await claimAll(queue)).toHaveLength(1)
    })

    test('a claim respects its limit, and repeated claims return all tasks', async () => {
      const [queue] = await open()
      await queue.push([...copyTasks(20, '2'), ...copyTasks(17, '3')])
      const counts: number[] = []
      for (let claims = await claimAll(queue, { limit: 5 }); claims.length > 0;) {
        counts.push(claims.length)
        await queue.complete(claims.map(({ id }) => id))
        claims = await claimAll(queue, { limit: 5 })
      }
      expect(Math.max(...counts)).toBe(5)
      expect(counts.reduce((sum, count) => sum + count, 0)).toBe(37)
    })

    test('a claim gives a node with few tasks a fair share next to one with many', async () => {
      const [queue] = await open()
      await queue.push(copyTasks(500, '2'))
      await queue.push(copyTasks(6, '3'))
      const claims = await claimAll(queue, { limit: 60 })
      expect(claims).toHaveLength(60)
      expect(claims.filter(({ task }) => task.to === '3')).toHaveLength(6)
    })

    test('a claim skips the excluded nodes', async () => {
      const [queue] = await open()
      await queue.push([copyTask(1, '2'), copyTask(1, '3'), copyTask(1, '4')])
      const claims = await claimAll(queue, { exceptTo: ['2', '4'] })
      expect(claims.map(({ task }) => task.to)).toEqual(['3'])
      expect((await queue.figures()).byTarget).toEqual({ 2: 1, 3: 1, 4: 1 })
      await queue.complete(claims.map(({ id }) => id))
      expect((await queue.figures()).byTarget).toEqual({ 2: 1, 4: 1 })
    })

    test('an expired lease makes the task due again without counting an attempt', async () => {
      const [queue, other] = await open()
      await queue.push([copyTask(1)])
      expect(await claimAll(queue)).toHaveLength(1)
      expect(await claimAll(other)).toEqual([])
      expect(await queue.figures()).toMatchObject({ due: 0, leased: 1 })
      await queue.push([copyTask(2)])
      const first = await claimAll(queue, { leaseMs: shortMs })
      expect(pathsOf(first)).toEqual(['/photos/2.jpg'])
      await until(async () => (await queue.figures()).due === 1, 'the task is due')
      expect(await queue.figures()).toMatchObject({ delayed: 0, leased: 1, total: 2 })
      expect(await claimAll(other)).toEqual(first)
    })

    test('a renewed lease stays valid', async () => {
      const [queue, other] = await open(quickTurns)
      await queue.push([copyTask(1)])
      const [claim] = await claimAll(queue, { leaseMs: shortMs })
      await queue.renew([claim?.id ?? ''], longMs)
      await queue.renew([claim?.id ?? ''], shortMs / 2)
      await queue.push([copyTask(2)])
      await waitForAge(queue, 2 * shortMs)
      expect(pathsOf(await claimAll(other))).toEqual(['/photos/2.jpg'])
      expect((await queue.figures()).leased).toBe(2)
    })

    test('a failed task is redelivered after its backoff, with its attempt count', async () => {
      const [queue, other] = await open({ backoffFirstMs: shortMs, backoffMostMs: longMs })
      await queue.push([copyTask(1)])
      const [first] = await claimAll(queue)
      await queue.fail(first?.id ?? '', 0)
      const [second] = await claimSoon(other)
      expect(second).toEqual({ ...first, attempts: 1 })
      await other.fail(first?.id ?? '', 1)
      const [third] = await claimSoon(queue)
      expect(third).toEqual({ ...first, attempts: 2 })
      // By now its backoff is a long one.
      await queue.fail(first?.id ?? '', 20)
      expect(await claimAll(other)).toEqual([])
      expect(await queue.figures()).toMatchObject({ due: 0, delayed: 1, leased: 0, total: 1 })
    })

    test('tasks of a paused node are not delivered, including leased ones', async () => {
      const [queue, other] = await open()
      await queue.push([copyTask(1, '2'), copyTask(2, '2'), copyTask(3, '3')])
      const inHand = await claimAll(queue, { limit: 1, exceptTo: ['3'] })
      expect(inHand).toHaveLength(1)
      await queue.pauseTarget('2', longMs)
      expect(await queue.figures()).toMatchObject({ due: 1, delayed: 2, leased: 0 })
      const claims = await claimAll(other)
      expect(claims.map(({ task }) => task.to)).toEqual(['3'])
      expect(await claimAll(other)).toEqual([])
    })

    test('after a pause a node’s tasks are redelivered without counting an attempt, including leased ones', async () => {
      const [queue, other] = await open()
      await queue.push([copyTask(1, '2'), copyTask(2, '2')])
      expect(await claimAll(queue, { limit: 1 })).toHaveLength(1)
      await queue.pauseTarget('2', shortMs)
      const back = await claimSoon(other, 2)
      expect(back.map(({ task, attempts }) => [task.to, attempts])).toEqual([
        ['2', 0],
        ['2', 0],
      ])
    })

    test('ending a pause releases the tasks immediately', async () => {
      const [queue, other] = await open()
      await queue.push([copyTask(1)])
      await queue.pauseTarget('2', longMs)
      expect(await claimAll(other)).toEqual([])
      await other.pauseTarget('2', 0)
      expect(await claimAll(queue)).toHaveLength(1)
    })

    test('a parked task is set aside with its reason until it is retried', async () => {
      const [queue, other] = await open(quickTurns)
      await queue.push([copyTask(1)])
      const [claim] = await claimAll(queue)
      await queue.fail(claim?.id ?? '', 4)
      await queue.park(claim?.id ?? '', 'no source has it')
      expect(await queue.figures()).toMatchObject({ parked: 1, total: 0 })
      const [parked, ...more] = await other.parked(10)
      expect(more).toEqual([])
      expect(parked).toMatchObject({ id: claim?.id, task: copyTask(1), reason: 'no source has it' })
      expect(Math.abs((parked?.parkedAtMs ?? 0) - Date.now())).toBeLessThan(longMs)
      await queue.push([copyTask(2)])
      await waitForAge(queue, 2 * shortMs)
      expect(pathsOf(await claimAll(queue))).toEqual(['/photos/2.jpg'])

      expect(await other.retry()).toBe(1)
      expect(await other.retry()).toBe(0)
      expect(await queue.parked(10)).toEqual([])
      expect((await queue.figures()).parked).toBe(0)
      const [again] = await claimAll(queue)
      expect(again).toMatchObject({ id: claim?.id, attempts: 0 })
    })

    test('only the parked tasks that are named are retried, and those that are pushed again', async () => {
      const [queue] = await open()
      await queue.push(copyTasks(5))
      for (const { id } of await claimAll(queue)) await queue.park(id, 'x')
      expect(await queue.retry([encodeTask(copyTask(1)), encodeTask(copyTask(9)), 'no task'])).toBe(1)
      await queue.push([copyTask(3)])
      expect(pathsOf(await claimAll(queue))).toEqual(['/photos/1.jpg', '/photos/3.jpg'])
      expect(await queue.parked(2)).toHaveLength(2)
      expect(await queue.parked(10)).toHaveLength(3)
    })

    test('at the limit of parked tasks, the node of the next one is marked needs-repair instead', async () => {
      const [queue] = await open({ parkedMax: 2 })
      await queue.push(copyTasks(3))
      for (const { id } of await claimAll(queue)) await queue.park(id, 'x')
      const { parked, total, needsRepair } = await queue.figures()
      expect({ parked, total, nodes: Object.keys(needsRepair) }).toEqual({
        parked: 2,
        total: 0,
        nodes: ['2'],
      })
      await queue.beginRepair('2')
      await queue.push([copyTask(9)])
      expect((await queue.figures()).total).toBe(1)
    })

    test('a node with too many tasks is marked needs-repair, and only its new tasks are dropped', async () => {
      const [queue, other] = await open({ tasksPerTargetMax: 10 })
      await queue.push(copyTasks(25, '2'))
      await queue.push(copyTasks(5, '3'))
      const { total, needsRepair } = await other.figures()
      expect(total).toBe(15)
      expect(Object.keys(needsRepair)).toEqual(['2'])
      expect(Math.abs((needsRepair['2'] ?? 0) - Date.now())).toBeLessThan(longMs)

      await queue.complete((await claimAll(queue)).map(({ id }) => id))
      await queue.push([copyTask(99, '2')])
      expect((await queue.figures()).total).toBe(0)
      expect(await queue.beginRepair('2')).toBe(needsRepair['2'])
      expect((await queue.figures()).needsRepair).toEqual(needsRepair)
      await other.push([copyTask(99, '2')])
      expect((await queue.figures()).total).toBe(1)
      await other.endRepair('2')
      expect((await queue.figures()).needsRepair).toEqual({})
      expect(await queue.beginRepair('2')).toBeUndefined()
    })

    test('a node marked needs-repair again during a repair stays marked afterwards', async () => {
      const [queue] = await open({ tasksPerTargetMax: 3 })
      await queue.push(copyTasks(5))
      const sinceMs = await queue.beginRepair('2')
      await queue.push(copyTasks(5))
      await queue.endRepair('2')
      const { needsRepair } = await queue.figures()
      expect(Object.keys(needsRepair)).toEqual(['2'])
      expect(needsRepair['2']).toBeGreaterThanOrEqual(sinceMs ?? Number.POSITIVE_INFINITY)
    })

    test('a node that has failed too long needs a repair at its next task', async () => {
      const [queue, other] = await open({ failingMsMax: shortMs })
      await queue.markTarget('2', 'failing')
      // Newer than the failure, by the clock of the queue.
      await queue.push([copyTask(1, '3')])
      await waitForAge(queue, 2 * shortMs)
      await other.markTarget('2', 'failing')
      expect((await queue.figures()).needsRepair).toEqual({})
      await queue.push([copyTask(2)])
      const figures = await queue.figures()
      expect(Object.keys(figures.needsRepair)).toEqual(['2'])
      expect(figures.total).toBe(1)
    })

    test('a node that has not failed for long gets its tasks', async () => {
      const [queue] = await open({ failingMsMax: longMs })
      await queue.markTarget('2', 'failing')
      await queue.push([copyTask(1)])
      const { needsRepair, total } = await queue.figures()
      expect({ needsRepair, total }).toEqual({ needsRepair: {}, total: 1 })
    })

    test.each([
      ['is said to answer', (queue: ReplicationQueue) => queue.markTarget('2', 'answering')],
      ['has had a task done', (queue: ReplicationQueue) => queue.complete([encodeTask(copyTask(7))])],
    ])('a node that failed and %s needs no repair', async (_, response) => {
      const [queue, other] = await open({ failingMsMax: shortMs })
      await queue.markTarget('2', 'failing')
      await queue.push([copyTask(1, '3')])
      await response(other)
      await waitForAge(queue, 2 * shortMs)
      await queue.push([copyTask(2)])
      const { needsRepair, total } = await queue.figures()
      expect({ needsRepair, total }).toEqual({ needsRepair: {}, total: 2 })
    })

    test('statistics count each task once, as due, delayed, leased or parked', async () => {
      const [queue] = await open({ backoffFirstMs: longMs, backoffMostMs: longMs, laterServerMs: longMs })
      await queue.push(copyTasks(100))
      expect(await queue.figures()).toMatchObject({ due: 100, delayed: 0, leased: 0, parked: 0, total: 100 })
      const claims = await claimAll(queue, { limit: 30 })
      const ids = claims.map(({ id }) => id)
      for (const id of ids.slice(0, 10)) await queue.fail(id, 0)
      for (const id of ids.slice(10, 12)) await queue.park(id, 'x')
      await queue.complete(ids.slice(12, 15))
      const figures = await queue.figures()
      expect(figures).toMatchObject({
        due: 70,
        delayed: 10,
        leased: 15,
        parked: 2,
        total: 95,
        needsRepair: {},
      })
      expect(figures.serversUp).toBe(figures.servers)
    })

    test('the age of the oldest task keeps growing across its failures until it is closed', async () => {
      const [queue] = await open()
      expect((await queue.figures()).oldestAgeMs).toBe(0)
      await queue.push([copyTask(1)])
      await waitForAge(queue, shortMs)
      const [claim] = await claimAll(queue)
      await queue.fail(claim?.id ?? '', 0)
      const beforeSecondMs = performance.now()
      await queue.push([copyTask(2)])
      expect((await queue.figures()).oldestAgeMs).toBeGreaterThanOrEqual(shortMs)
      await queue.complete([claim?.id ?? ''])
      // The first would be older than the second can be by shortMs.
      const { oldestAgeMs } = await queue.figures()
      expect(oldestAgeMs).toBeLessThan(performance.now() - beforeSecondMs + shortMs)
    })

    test('two concurrent claimers never hold the same task', async () => {
      const random = printedRandom(`${name}: claims at once`)
      const [one, two] = await open({ laterServerMs: 30, backoffFirstMs: 5, backoffMostMs: 20 })
      const count = 120
      const tasks = Array.from({ length: count }, (_, at) => copyTask(at, String(random.between(2, 5))))
      const left = new Set(tasks.map(encodeTask))
      const held = new Set<string>()
      /** From here on it may be redelivered: servers close a task one after the other. */
      const closed = new Set<string>()
      const push = async () => {
        for (let from = 0; from < count; from += 25) await one.push(tasks.slice(from, from + 25))
      }
      const pushed = push()
      // With several servers, a task that has not reached all of them yet may be delivered twice.
      if ((await one.figures()).servers > 1) await pushed
      const work = async (queue: ReplicationQueue) => {
        while (left.size > 0) {
          const claims = await claimAll(queue, { limit: random.between(1, 12) })
          if (claims.length === 0) await nextTurn()
          for (const { id } of claims) {
            if (held.has(id) && !closed.has(id)) throw new Error(`${id} is held twice`)
            held.add(id)
          }
          for (const { id, attempts } of claims) {
            held.delete(id)
            if (random.chance(0.2) && attempts < 3 && !closed.has(id)) {
              await queue.fail(id, attempts)
            } else {
              closed.add(id)
              await queue.complete([id])
              left.delete(id)
            }
          }
        }
      }
      await Promise.all([pushed, work(one), work(one), work(two), work(two)])
      expect((await one.figures()).total).toBe(0)
    })

    test('a closed queue reports that it is closed, and can be closed again', async () => {
      const [queue] = await open()
      await queue.close()
      await queue.close()
      for (const call of [() => queue.push([copyTask(1)]), () => claimAll(queue), () => queue.figures()]) {
        expect((await thrownBy(call())).code).toBe('QUEUE_CLOSED')
      }
    })
  })
}

export function claimAll(queue: ReplicationQueue, options: Partial<ClaimOptions> = {}): Promise<Claim[]> {
  return queue.claim({ limit: 1_000, leaseMs: longMs, ...options })
}

/** Claims until this many tasks have arrived. */
export async function claimSoon(queue: ReplicationQueue, count = 1): Promise<Claim[]> {
  const claims: Claim[] = []
  await until(async () => {
    claims.push(...(await claimAll(queue)))
    return claims.length >= count
  }, `${count} tasks are due`)
  return claims
}

export function pathsOf(claims: readonly Claim[]): string[] {
  return claims.map(({ task }) => task.path).sort()
}

/** Waits until the queue itself reports that its oldest task is this old. */
export async function waitForAge(queue: ReplicationQueue, ageMs: number): Promise<void> {
  await until(async () => (await queue.figures()).oldestAgeMs >= ageMs, `the oldest task is ${ageMs} ms old`)
}
