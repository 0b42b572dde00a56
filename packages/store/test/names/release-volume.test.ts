import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, onTestFinished, test, vi } from 'vitest'
import { LogFollower } from '../../src/indexes/log-follower.js'
import { openStore } from '../helpers/open-store.js'
import { openKeeper } from './open-keeper.js'

test('a volume that is described and released during one step of the index needs no rebuild', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  await store.put('cat', Buffer.from('photo'))
  await store.close()
  const { keeper, follow, failures } = openKeeper(path, temporaryDirectory())
  // Afterwards the index does not know the volume.
  expect(await keeper.release(1)).toBe(true)

  const spy = vi.spyOn(LogFollower.prototype, 'follow')
  onTestFinished(() => spy.mockRestore())
  const released = new Promise((resolve) => {
    spy.mockImplementationOnce(async () => {
      follow()
      resolve(keeper.release(1))
    })
  })
  keeper.follow([], { isShort: false })
  expect([await released, failures]).toEqual([true, []])
})
