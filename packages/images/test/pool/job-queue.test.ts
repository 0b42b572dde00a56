import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Limits } from '../../src/limits.js'
import { JobQueue } from '../../src/pool/job-queue.js'
import type { Priority } from '../../src/pool/priority.js'

interface Job {
  readonly name: string
  readonly priority: Priority
}

/** The letters of its name are its clients. */
function jobOf(name: string, more: Partial<Priority> = {}): Job {
  const waiters = [...name.replace(/\d/g, '')].map((client) => ({ client }))
  return { name, priority: { kind: 'read', waiters, ...more } }
}

function queueOf(names: string, limits: Partial<Limits> = {}, more?: Partial<Priority>) {
  const queue = new JobQueue<Job>({
    workers: 1,
    waitingMax: 100,
    clientWaitingMax: Infinity,
    uploadsWaitingMax: Infinity,
    waitMs: 120_000,
    shortWaitMs: 120_000,
    ...limits,
  })
  const refused = names.split(' ').flatMap((name) => queue.add(jobOf(name, more), 0)?.name ?? [])
  return { queue, refused }
}

function orderOf(queue: JobQueue<Job>, costMsOf: (name: string) => number = () => 10): string {
  const order: string[] = []
  let nowMs = 0
  for (let job = queue.begin(nowMs); job !== undefined; job = queue.begin(nowMs)) {
    order.push(job.name)
    queue.end(job, (nowMs += costMsOf(job.name)))
  }
  return order.join(' ')
}

test.for(['read', 'background'] as const)('clients take turns (%s)', (kind) => {
  expect(orderOf(queueOf('a1 a2 a3 b1 b2 c1', {}, { kind }).queue)).toBe('a1 b1 c1 a2 b2 a3')
})

test('bulk jobs use every worker, wait for all other jobs, and make way for an urgent one', () => {
  const { queue } = queueOf('g1 g2 g3 g4 g5', { workers: 4 }, { kind: 'bulk' })
  const begin = () => queue.begin(0)?.name
  expect([begin(), begin(), begin()]).toEqual(['g1', 'g2', 'g3'])
  queue.add(jobOf('p1', { kind: 'background' }), 0)
  expect([queue.hasOnlyBulk, queue.findYielding(0), begin()]).toEqual([false, undefined, 'p1'])
  queue.add(jobOf('v1'), 0)
  expect([queue.findYielding(0)?.name, begin(), begin()]).toEqual(['g3', 'v1', 'g4'])
})

test('a turn is measured in time, so many thumbnails pass one slow client', () => {
  const { queue } = queueOf('a1 a2 a3 b1 b2 b3')
  expect(orderOf(queue, (name) => (name.startsWith('a') ? 5_000 : 10))).toBe('a1 b1 b2 b3 a2 a3')
})

test('a shared job runs at the turn of whichever client is next', () => {
  expect(orderOf(queueOf('a1 a2 ab3 a4').queue)).toBe('a1 ab3 a2 a4')
})

test('a full queue refuses the newest job of the client with the most, but not one that another client shares', () => {
  expect(queueOf('a1 a2 a3 ac4 a5 b1 b2', { waitingMax: 4 }).refused).toEqual(['a5', 'a3', 'a2'])
  expect(queueOf('a1 a2 a3 b1', { waitingMax: 4 }, { photoId: 'p' }).refused).toEqual(['a3', 'a2'])
})

test('the queue is bounded, and a client with one job is refused only if nobody has more', async () => {
  await fc.assert(
    fc.property(fc.array(fc.constantFrom('a', 'b', 'c'), { minLength: 1, maxLength: 40 }), (clients) => {
      const { queue } = queueOf(clients.join(' '), { waitingMax: 4 })
      expect(queue.waitingCount).toBe(Math.min(4, clients.length))
      expect(new Set(queue.waiting.map(({ name }) => name))).toEqual(new Set(clients))
    }),
    { seed: 1 },
  )
})

test('a job is abandoned only when all its clients are gone', () => {
  const { queue } = queueOf('a1')
  const gone = { client: 'b', isGone: () => true }
  queue.add(jobOf('alone', { waiters: [gone] }), 0)
  queue.add(jobOf('shared', { waiters: [gone, { client: 'c' }] }), 0)
  expect(queue.removeAbandoned().map(({ name }) => name)).toEqual(['alone'])
  expect(orderOf(queue)).toBe('a1 shared')
})

test.for([
  ['a1 a2', 'b1', undefined, 'a2'],
  ['a1 a2', 'a3', undefined, undefined],
  ['a1 b1', 'c1', undefined, undefined],
  ['a1 b1', 'c1', 'one photo', 'b1'],
] as const)(
  'with %s running and %s waiting (%s), %s makes way once it is slow',
  ([running, waiting, photoId, yielding]) => {
    const { queue } = queueOf(running, { workers: 2 }, photoId && { photoId })
    queue.begin(10)
    queue.begin(10)
    queue.add(jobOf(waiting), 0)
    expect(queue.findYielding(9)).toBeUndefined()
    expect(queue.findYielding(10)?.name).toBe(yielding)
  },
)

test('one client and the uploads have fewer places than all together', () => {
  const limits = { waitingMax: 7, clientWaitingMax: 2, uploadsWaitingMax: 2 }
  const { queue, refused } = queueOf('a1 a2 a3 b1', limits)
  expect(refused).toEqual(['a3'])
  const upload = (name: string) => queue.add(jobOf(name, { kind: 'upload' }), 0)?.name
  expect(['a4', 'a5', 'a6', 'c1'].map(upload)).toEqual([undefined, undefined, 'a6', 'a5'])
})

test.for([
  ['its own places', { waitingMax: 4_000, clientWaitingMax: 1_000 }, undefined],
  ['all places', { waitingMax: 1_000 }, undefined],
  ['the places of a photo', { waitingMax: 2_000 }, 'photo'],
] as const)(
  'a client that has filled %s is refused without a look at the waiting jobs',
  ([, limits, photoId]) => {
    const { queue } = queueOf('b1', limits)
    let looks = 0
    for (let at = 0; at < 1_000; at++) {
      const { name, priority } = jobOf(`a${at}`, { photoId })
      queue.add(Object.defineProperty({ name, priority }, 'priority', { get: () => (looks++, priority) }), 0)
    }
    looks = 0
    expect(queue.add(jobOf('a1000', { photoId }), 0)?.name).toBe('a1000')
    expect(looks).toBe(0)
    expect(queue.add(jobOf('c1', { photoId }), 0)?.name).not.toBe('c1')
  },
)

test('places are given back, in whatever order jobs leave', async () => {
  const steps = fc.array(fc.oneof(fc.constantFrom('a', 'b', 'c'), fc.nat(5)), { maxLength: 60 })
  await fc.assert(
    fc.property(steps, (all) => {
      const { queue } = queueOf('a', { waitingMax: 6 })
      const countOf = (client: string) => queue.waiting.filter(({ name }) => name === client).length
      for (const step of all) {
        if (typeof step === 'number') queue.remove(queue.waiting[step] ?? jobOf('z'))
        else {
          const [isFull, own, most] = [
            queue.waitingCount === 6,
            countOf(step) + 1,
            Math.max(...['a', 'b', 'c'].map(countOf)),
          ]
          const refused = queue.add(jobOf(step), 0)?.name
          expect([refused !== undefined, refused === step]).toEqual([isFull, isFull && own >= most])
        }
      }
    }),
    { seed: 1 },
  )
})

test('a client waits for two minutes while its queue advances, but an upload or a stalled client only for 20 s', () => {
  const { queue } = queueOf('a1 a2 a3 b1', { shortWaitMs: 20_000 })
  queue.add(jobOf('a4', { kind: 'upload' }), 0)
  queue.add(jobOf('b2', { kind: 'background' }), 0)
  const overdue = (nowMs: number) => queue.removeOverdue(nowMs).map(({ name }) => name)
  const first = queue.begin(0)!
  expect(overdue(19_999)).toEqual([])
  expect(overdue(20_000)).toEqual(['b1', 'a4'])
  queue.end(first, 100_000)
  expect(overdue(119_999)).toEqual([])
  expect(overdue(120_000)).toEqual(['a2', 'a3'])
})

test('without a shorter limit, every job can wait for the whole time, from when a client wants it', () => {
  const { queue } = queueOf('a1', {}, { kind: 'upload' })
  const preset = jobOf('b1', { kind: 'background' })
  queue.add(preset, 0)
  preset.priority.kind = 'read'
  const overdue = (nowMs: number) => queue.removeOverdue(nowMs).map(({ name }) => name)
  expect([119_999, 120_000, 239_998, 239_999].map(overdue)).toEqual([[], ['a1'], [], ['b1']])
})

test('the uploads and the variants of one client alternate, so that neither starves', () => {
  const { queue } = queueOf('a1 a2')
  for (const name of ['a7', 'a8', 'a9']) queue.add(jobOf(name, { kind: 'upload' }), 0)
  const order = queue.waiting.map(() => {
    const job = queue.begin(0, undefined, ({ kind }) => (kind === 'upload' ? 0 : 1))!
    queue.end(job, 0)
    return job.name
  })
  expect(order.join(' ')).toBe('a7 a1 a8 a2 a9')
})
