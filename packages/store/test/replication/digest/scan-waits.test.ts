import { expect, test } from 'vitest'
import { whileScanning } from '../../../src/http/routes/digest-routes.js'
import { ScanLock } from '../../../src/replication/digest/scan-lock.js'
import { openStore } from '../../helpers/open-store.js'

test('a request waits for another scan while that moves, and leaves the queue when it stands still', async () => {
  const lock = new ScanLock()
  await lock.take(undefined)
  const digests = { steps: 0 }
  async function* scan(signal: AbortSignal) {
    await lock.take(signal)
    yield Buffer.from('{}\n')
  }
  const chunks = whileScanning(digests, scan, 0)
  const first = chunks.next()
  digests.steps++
  expect((await first).value).toEqual(Buffer.from('\n'))
  await expect(chunks.next()).rejects.toMatchObject({ code: 'STORE_BUSY' })
  lock.release()
  await lock.take(undefined)
})

test('the sums of a scan serve their own comparison repeatedly, and no other', async () => {
  const store = await openStore()
  const countOf = async (id?: string) => (await store.digests.total({ beforeMs: 2 ** 48, id })).live.count
  expect(await countOf('first')).toBe(0)
  await store.put('a', Buffer.from('a'))
  expect((await store.digest({ beforeMs: 2 ** 48 }).next()).done).toBe(false)
  expect([await countOf('first'), await countOf('second'), await countOf()]).toEqual([0, 1, 1])
})
