// Listings show the S3 ETag and the imported date of objects and parts, which index logs lack.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Store } from '../../src/store.js'
import { openStore } from '../helpers/open-store.js'
import { namesIn } from './names-in.js'

const etag = '3610a686 5d41402abc4b2a76b9719d911017c592'

async function attributesIn(store: Store): Promise<unknown[]> {
  await namesIn(store)
  const lines = (await store.names.lines({})).trim().split('\n')
  return lines.map((line) => (JSON.parse(line) as { attributes?: unknown }).attributes)
}

test('a store rebuilds the golden index of format 2 with attributes, and adds those of new needles', async () => {
  const path = temporaryDirectory()
  cpSync(new URL('../fixtures/store-of-name-index-2', import.meta.url), path, { recursive: true })
  const store = await openStore({ path })
  expect(await attributesIn(store)).toEqual([{ etag }, undefined])
  expect(readFileSync(join(path, 'names/index.json'), 'utf8')).toContain('"format":4')
  const modified = '3610a686 1767323046123'
  const headers = { 'x-amz-meta-backpack-etag': etag, 'x-amz-meta-backpack-modified': modified }
  // Every length of padding, and data that looks like the end of a header line.
  const sizes = [1, 2, 3, 4, 5, 6, 7, 8, 2 ** 20 + 1]
  for (const size of sizes) await store.put(`-/p/photos/${size}`, Buffer.alloc(size, '\r\n'), { headers })
  await store.put('-/b/photos/cat.jpg', Buffer.from('new'), { headers: { 'x-amz-meta-a': 'b'.repeat(50) } })
  await store.put('a.jpg', Buffer.from('new'), { headers })
  expect(await attributesIn(store)).toEqual([{}, ...sizes.map(() => ({ etag, modified })), undefined])
})

test('tiny objects, whose needles are read together, each get their own attributes', async () => {
  const store = await openStore()
  const etags = Array.from({ length: 600 }, (_, at) => `00000000 ${1000 + at}`)
  const put = (value: string, at: number) =>
    store.put(`-/b/photos/${1000 + at}`, Buffer.alloc(at % 250 === 0 ? 5000 : at % 9), {
      headers: { 'x-amz-meta-backpack-etag': value },
    })
  // A replaced needle puts its successor out of order among the changes of a block.
  await put('00000000 replaced', 300)
  await Promise.all(etags.map(put))
  expect(await attributesIn(store)).toEqual(etags.map((value) => ({ etag: value })))
})
