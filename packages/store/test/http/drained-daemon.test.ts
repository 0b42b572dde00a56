import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'
import { startDaemon, Store } from '../../src/index.js'

async function openAndClose(): Promise<WeakRef<Store>> {
  const store = await Store.open({ path: temporaryDirectory(), reserveBytes: 0 })
  const daemon = await startDaemon({ store, host: '127.0.0.1', port: 0 })
  await daemon.drain()
  await store.close()
  return new WeakRef(store)
}

test('a drained daemon does not keep its store in memory', async () => {
  setFlagsFromString('--expose-gc')
  const collectGarbage = runInNewContext('gc') as () => void
  const store = await openAndClose()
  const isCollected = () => {
    collectGarbage()
    return store.deref() === undefined
  }
  await expect.poll(isCollected, { interval: 500 }).toBe(true)
})
