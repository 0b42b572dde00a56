// Every size of blob at which something in the engine changes, with every read method.
import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { chunkBytes, wholeChecksumBytesMax } from '../../../src/engine/volume/needle-format.js'
import { openStore } from '../../helpers/open-store.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'

skipDirectoryLocks()

const around = (bytes: number) => [bytes - 1, bytes, bytes + 1]
const sizes = [
  1,
  7,
  8,
  ...around(64 * 1024),
  ...around(chunkBytes),
  wholeChecksumBytesMax - 2_000,
  ...around(wholeChecksumBytesMax),
  wholeChecksumBytesMax + 2_000,
  ...around(5 * chunkBytes),
]

test.each(sizes)(
  'a blob of %i bytes reads back with every read method, before and after reopening',
  async (sizeBytes) => {
    const path = temporaryDirectory()
    let store = await openStore({ path })
    const data = new SeededRandom(sizeBytes).bytes(sizeBytes)
    const given = ['short', 'n'.repeat(1024)]
    const streamed = ['short, streamed', 's'.repeat(1024)]
    for (const name of given) await store.put(name, data, { contentType: 'image/jpeg' })
    for (const name of streamed) {
      await store.put(
        name,
        Readable.from([data.subarray(0, 5), data.subarray(5)].filter(({ length }) => length > 0)),
      )
    }
    for (let opening = 0; opening < 2; opening++) {
      for (const name of [...given, ...streamed]) {
        expect((await store.get(name))?.data.equals(data)).toBe(true)
        if (sizeBytes <= wholeChecksumBytesMax)
          expect((await store.openBlob(name))?.data?.equals(data)).toBe(true)
        const unread = await store.openBlob(name, { withData: false })
        const chunks: Buffer[] = []
        for await (const chunk of unread?.stream() ?? []) chunks.push(chunk as Buffer)
        expect(Buffer.concat(chunks).equals(data)).toBe(true)
        const range = { start: sizeBytes >> 1, end: sizeBytes - 1 }
        expect((await store.get(name, { range }))?.data.equals(data.subarray(range.start))).toBe(true)
        expect((await store.head(name))?.sizeBytes).toBe(sizeBytes)
      }
      await store.close()
      store = await openStore({ path })
    }
  },
)

test.each([
  { start: 0, end: 10 },
  { start: 10, end: 10 },
  { start: 5, end: 4 },
  { start: -1, end: 3 },
  { start: 0.5, end: 3 },
  { start: 0, end: Number.NaN },
])('the range $start to $end of ten bytes is RANGE_INVALID', async (range) => {
  const store = await openStore()
  await store.put('x', Buffer.from('0123456789'))
  expect(await thrownBy(store.get('x', { range }))).toMatchObject({
    code: 'RANGE_INVALID',
    details: { sizeBytes: 10 },
  })
})

test('a closed store reports that it is closed, and closing again does no harm', async () => {
  const store = await openStore()
  await store.put('x', Buffer.from('1'))
  await Promise.all([store.close(), store.close()])
  for (const work of [
    () => store.get('x'),
    () => store.put('x', Buffer.from('2')),
    () => store.delete('x'),
    () => store.addVolume(),
  ]) {
    expect((await thrownBy(work())).code).toBe('STORE_CLOSED')
  }
})

test('puts in flight when the store is closed are either acknowledged and stored or rejected', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  const puts = Array.from({ length: 30 }, (_, at) => store.put(`${at}`, Buffer.from(`data ${at}`)))
  const [results] = await Promise.all([Promise.allSettled(puts), store.close()])
  const again = await openStore({ path })
  for (const [at, result] of results.entries()) {
    if (result.status === 'fulfilled') {
      expect((await again.get(`${at}`))?.data.toString()).toBe(`data ${at}`)
    } else {
      expect(result.reason).toMatchObject({ code: 'STORE_CLOSED' })
    }
  }
})
