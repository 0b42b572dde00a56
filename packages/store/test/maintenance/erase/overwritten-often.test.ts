// A photo is erased on time, and not earlier, whatever happens to its name after its deletion.
import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { versionOfTime } from '../../../src/engine/volume/blob-version.js'
import { filesWith } from '../../helpers/old-bytes.js'
import { openStore } from '../../helpers/open-store.js'

const secret = Buffer.alloc(3_000, 'SECRET photo ')
const isThere = (path: string) => filesWith(path, ['SECRET']).length > 0

test.each([
  ['as long as the store runs', 50],
  ['over many starts', 3],
])('the first photo of a constantly overwritten name is erased in time, %s', async (_, putsPerLife) => {
  const path = temporaryDirectory()
  const options = { path, eraseAfterMs: 800, flushIntervalMs: 10 }
  let store = await openStore(options)
  await store.put('webcam', secret)
  while (isThere(path)) {
    for (let put = 0; put < putsPerLife && isThere(path); put++) {
      await store.put('webcam', Buffer.from(`harmless ${put}`))
      await delay(50)
    }
    await store.close()
    store = await openStore(options)
  }
})

test('a photo whose tombstone comes from a clock that is ahead can still be restored', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, keepDeletedMs: 600_000, eraseAfterMs: 600_080 })
  await store.put('a', secret, { version: versionOfTime(Date.now() + 3_600_000) })
  await store.delete('a')
  // Each of these proves that a pass has visited the photo. The first pass only records when it was deleted.
  for (const name of ['first', 'second']) {
    await store.put(name, Buffer.from('OLD BYTES'), { version: 1n })
    await store.delete(name, { version: 2n })
    await until(() => filesWith(path, ['OLD BYTES']).length === 0, 'an older photo is erased')
  }
  await store.undelete('a')
  expect((await store.get('a'))?.data.equals(secret)).toBe(true)
})
