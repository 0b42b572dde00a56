// What the library returns, and what it logs at startup.
import { expect, test } from 'vitest'
import type { ScanEntry } from '../src/index.js'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { openStore } from './helpers/open-store.js'

const data = Buffer.from('photo')

test('every result can be written as JSON, with its version as in the ETag', async () => {
  const store = await openStore()
  const put = await store.put('a', data)
  expect(typeof put.version).toBe('bigint')
  const version = put.etag.slice(1, 17)
  const { location, ...rest } = JSON.parse(JSON.stringify(put)) as Record<string, unknown>
  expect(rest).toMatchObject({ name: 'a', sizeBytes: 5, version, etag: put.etag, created: true })
  expect(location).toEqual(put.location)
  let scanned: ScanEntry | undefined
  for await (const entry of store.scan({ withData: true })) scanned = entry
  const { stream, ...streamed } = (await store.getStream('a'))!
  stream.destroy()
  for (const result of [await store.get('a'), streamed, scanned, await store.openBlob('a')])
    expect(JSON.parse(JSON.stringify(result))).toMatchObject({ info: { name: 'a', version } })
  expect(JSON.parse(JSON.stringify(await store.head('a')))).toMatchObject({ version })
  const deleted = await store.delete('a')
  expect(JSON.parse(JSON.stringify(deleted))).toEqual({
    outcome: 'deleted',
    version: deleted.version?.toString(16).padStart(16, '0'),
  })
  expect(JSON.stringify(await store.delete('b'))).toBe('{"outcome":"missing"}')
  for (const result of [await store.stats(), store.recovery]) JSON.stringify(result)
})

test('an error can be written as JSON, too', async () => {
  const store = await openStore()
  const { version, etag } = await store.put('a', data)
  const error = await thrownBy(store.put('a', data, { version: version - 1n }))
  expect(error).toMatchObject({ code: 'VERSION_CONFLICT', details: { version } })
  const written = { name: 'StoreError', code: 'VERSION_CONFLICT', details: { version: etag.slice(1, 17) } }
  expect(JSON.parse(JSON.stringify(error))).toEqual(written)
})

test.each(['os', 'sync'] as const)(
  'with durability %s, the same version again is not written again',
  async (durability) => {
    const store = await openStore({ durability, flushIntervalMs: 60_000 })
    const { version, location } = await store.put('a', data)
    expect(await store.put('a', data, { version })).toMatchObject({ created: false, location })
  },
)

test('a store reports at startup that its disk is smaller than the reserve', async () => {
  const warnings: object[] = []
  const log = { info() {}, warn: (details: object) => void warnings.push(details), error() {} }
  await openStore({ log })
  expect(warnings).toEqual([])
  await openStore({ log, reserveBytes: 2 ** 52 })
  expect(warnings).toMatchObject([{ reserveBytes: 2 ** 52 }])
})

test('an option that asks for a protection or a check that the store does not give is refused', async () => {
  const store = await openStore()
  const refusal = { code: 'INVALID_OPTIONS' }
  for (const options of [{ encrypt: true }, { contentMd5: 'wrong' }])
    await expect(store.put('a', data, options as object)).rejects.toMatchObject(refusal)
  await expect(store.get('a', { ifMatch: '"x"' } as object)).rejects.toMatchObject(refusal)
  expect(await store.head('a')).toBeUndefined()
})
