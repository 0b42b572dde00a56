import { crc32, type LeaseGrant } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { runDaemon } from '../helpers/daemon.js'

async function grant(url: string, after?: number): Promise<LeaseGrant> {
  const query = after === undefined ? '' : `?after=${after}`
  return (await (await fetch(`${url}-/lease${query}`, { method: 'POST' })).json()) as LeaseGrant
}

test('a lease lists the writes and deletes in buckets since the previous one', async () => {
  const { url, store } = await runDaemon()
  const first = await grant(url)
  expect(first.changed).toBeUndefined()
  await store.put('-/b/photos/a', Buffer.from('small'))
  await store.put('plain', Buffer.from('small'))
  await store.put('-/b/photos/b', Buffer.alloc(2 ** 21))
  await store.delete('-/b/photos/a')
  const second = await grant(url, first.cursor)
  expect(second.changed).toEqual(['a', 'b', 'a'].map((key) => crc32(Buffer.from(`-/b/photos/${key}`))))
  expect((await grant(url, second.cursor)).changed).toEqual([])
  await expect.poll(async () => (await fetch(`${url}-/lease`)).json()).toEqual({ remainingMs: 0 })
})

test('a lease lists nothing for the cursor of another run, or after too many changes', async () => {
  const [{ url, store }, other] = [await runDaemon(), await runDaemon()]
  const { cursor } = await grant(url)
  expect((await grant(other.url, cursor)).changed).toBeUndefined()
  await Promise.all(Array.from({ length: 8_193 }, (_, at) => store.put(`-/b/photos/${at}`, Buffer.from('x'))))
  expect((await grant(url, cursor)).changed).toBeUndefined()
  expect((await grant(url, cursor + 1)).changed).toHaveLength(8_192)
})
