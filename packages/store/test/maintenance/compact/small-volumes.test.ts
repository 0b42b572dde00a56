import { readdirSync } from 'node:fs'
import { dirname, extname } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { openStore } from '../../helpers/open-store.js'
import { volumePath } from '../../helpers/volume-on-disk.js'

test('repeated compactions leave a bounded number of small volumes, and lose nothing', async () => {
  const options = { path: temporaryDirectory(), volumeBytesMax: 1_000_000 }
  const store = await openStore(options)
  const names = Array.from({ length: 45 }, (_, number) => `photo-${number}`)
  for (const name of names) {
    await store.put(name, Buffer.from(name))
    await store.put(`deleted-${name}`, Buffer.alloc(5_000))
    await store.delete(`deleted-${name}`)
    await store.compact()
  }
  await store.close()
  const files = readdirSync(dirname(volumePath(options.path, 1)))
  const volumes = files.filter((file) => extname(file) === extname(volumePath(options.path, 1)))
  // The 32 that may stay, and those of the last two compactions.
  expect(volumes).toHaveLength(34)
  const reopened = await openStore(options)
  for (const name of names) {
    expect((await reopened.get(name))?.data.toString()).toBe(name)
    expect((await reopened.openBlob(`deleted-${name}`))?.deleted).toBe(true)
  }
})
