// A copy of a data directory may list volumes as emptied whose photos are nowhere else in the copy.
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { openStore } from '../../helpers/open-store.js'
import { skippableTime } from '../../helpers/test-time.js'

const bodyOf = (text: string) => Buffer.alloc(5_000, `${text} `)

test('such a volume stays, and is compacted when it is worth it', async () => {
  const skip = skippableTime('timers')
  const path = temporaryDirectory()
  const store = await openStore({ path })
  for (const name of ['a', 'b', 'c']) await store.put(name, bodyOf(name))
  await store.close()
  const file = join(path, 'retired.json')
  writeFileSync(file, JSON.stringify({ retired: { 1: 1_000, 7: 1_000 } }))
  const again = await openStore({ path })
  await skip(1_000)
  await until(() => !existsSync(file), 'the store has looked at it')
  for (const name of ['a', 'b', 'c']) expect((await again.get(name))?.data.equals(bodyOf(name))).toBe(true)
  await again.delete('a')
  expect((await again.compact()).volumes).toMatchObject([{ volumeId: 1, outcome: 'removed' }])
  for (const name of ['b', 'c']) expect((await again.get(name))?.data.equals(bodyOf(name))).toBe(true)
})
