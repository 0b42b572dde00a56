import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { setTimeout } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { started } from '../start/started.js'
import { EventReceiver } from './event-receiver.js'

test.each([
  { workers: 1, eventMs: 1_000, count: 60 },
  { workers: 1, eventMs: 3_000, count: 20 },
  { workers: 100, eventMs: 5_000, count: 100 },
])(
  '$workers workers that need $eventMs ms get each of $count events once',
  async ({ workers, eventMs, count }) => {
    const directory = temporaryDirectory()
    const [server, receiver] = [await started({ directory }), await EventReceiver.start()]
    await receiver.subscribe((...words) => runHosted('backpack', [...words, '--file', directory]))
    const turns = Array.from({ length: workers }, () => Promise.resolve())
    receiver.work = () => {
      const worker = receiver.attempts % workers
      return (turns[worker] = turns[worker]!.then(() => setTimeout(eventMs)))
    }
    const startedAtMs = performance.now()
    for (let at = 0; at < count; at++)
      await fetch(`${server.url}/photos/${at}`, { method: 'PUT', body: 'photo' })
    await expect.poll(() => receiver.records.length, { timeout: 90_000 }).toBe(count)
    console.log(`${receiver.attempts} requests in ${Math.round((performance.now() - startedAtMs) / 1_000)} s`)
    expect(receiver.attempts).toBe(count)
  },
)

test('events that never get a response do not hold up new ones', async () => {
  const directory = temporaryDirectory()
  const [server, receiver] = [await started({ directory }), await EventReceiver.start()]
  await receiver.subscribe((...words) => runHosted('backpack', [...words, '--file', directory]))
  const put = (name: string) => fetch(`${server.url}/photos/${name}`, { method: 'PUT', body: 'photo' })
  receiver.statusOf = (body) => (body.includes('hangs') ? undefined : 204)
  for (const name of ['hangs-1', 'hangs-2', 'hangs-3']) await put(name)
  await expect.poll(() => receiver.attempts, { timeout: 90_000 }).toBeGreaterThan(3)
  await put('cat')
  await expect.poll(() => receiver.changes, { timeout: 15_000 }).toEqual(['Put cat'])
})
