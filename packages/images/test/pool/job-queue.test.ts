import fc from 'fast-check'
import { expect, test } from 'vitest'
import { JobQueue } from '../../src/pool/job-queue.js'
import type { Priority } from '../../src/pool/priority.js'

interface Job {
  readonly name: string
  readonly priority: Priority
}

/** The letters of its name are its clients. */
function jobOf(name: string, more: Partial<Priority> = {}): Job {
  const waiters = [...name.replace(/\d/g, '')].map((client) => ({ client }))
  return { name, priority: { isUrgent: true, waiters, ...more } }
}

function queueOf(
  names: string,
  limits: { workers?: number; waitingMax?: number } = {},
  more?: Partial<Priority>,
) {
  const queue = new JobQueue<Job>({ workers: 1, waitingMax: 100, waitMs: 120_000, ...limits })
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

test.for([true, false])('clients take turns (urgent: %s)', (isUrgent) => {
  expect(orderOf(queueOf('a1 a2 a3 b1 b2 c1', {}, { isUrgent }).queue)).toBe('a1 b1 c1 a2 b2 a3')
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

test('the queue is bounded, and a client with one job is refused only if nobody has more', () => {
  fc.assert(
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
