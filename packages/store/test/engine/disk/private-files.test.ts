import { otherModes, setModes } from '@backpack/test-cluster/modes-below'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openStore } from '../../helpers/open-store.js'

const closed = { directories: 0o700, files: 0o600 }

test('only the owner can read a store, also one that was world-readable', async () => {
  const path = join(temporaryDirectory(), 'photos')
  const first = await openStore({ path })
  await first.put('a', Buffer.from('meow'))
  expect(otherModes(path, closed)).toEqual([])
  await first.close()
  setModes(path, { directories: 0o755, files: 0o644 })
  const second = await openStore({ path })
  await second.put('b', Buffer.from('purr'))
  expect(otherModes(path, closed)).toEqual([])
  expect((await second.get('a'))?.data.toString()).toBe('meow')
})

test('a group that was granted access keeps it', async () => {
  const path = join(temporaryDirectory(), 'photos')
  const first = await openStore({ path })
  await first.put('a', Buffer.from('meow'))
  await first.close()
  const shared = { directories: 0o750, files: 0o640 }
  setModes(path, shared)
  await (await openStore({ path })).close()
  expect(otherModes(path, shared)).toEqual([])
})

test('the name index is closed to others when it opens', async () => {
  const path = join(temporaryDirectory(), 'photos')
  const level = join(path, 'names', 'level')
  for (const state of ['new', 'world-readable']) {
    const store = await openStore({ path, nameIndex: true })
    await until(() => store.list().then(Boolean, () => false), 'the store can list')
    expect(otherModes(level, closed), state).toEqual([])
    await store.close()
    setModes(level, { directories: 0o755, files: 0o644 })
  }
})
