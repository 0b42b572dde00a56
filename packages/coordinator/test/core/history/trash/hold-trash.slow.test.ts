import type { Shard } from '@backpack/cluster-model'
import { startDaemon, Store } from '@backpack/store'
import { HttpNodeClient } from '@backpack/store-client'
import { silentLog } from '@backpack/system'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { expect, onTestFinished, test } from 'vitest'
import { holdTrash } from '../../../../src/core/history/trash/hold-trash.js'

async function served(path: string) {
  const store = await Store.open({ path, nameIndex: false })
  const daemon = await startDaemon({ store, host: '127.0.0.1', port: 0, log: silentLog })
  const stop = () => daemon.drain().then(() => store.close())
  onTestFinished(stop)
  return { store, stop, url: new URL(daemon.url).origin }
}

test('a hold outlasts the restart of a store, and ends when it is released', async () => {
  const path = temporaryDirectory()
  let server = await served(path)
  const node = { id: '1', url: server.url }
  await using nodes = new HttpNodeClient()
  const hold = await holdTrash({ nodes }, [{ nodes: [node] } as unknown as Shard])
  await server.stop()
  server = await served(path)
  node.url = server.url
  expect((await thrownBy(server.store.compact())).code).toBe('STORE_BUSY')
  await hold.release()
  expect((await server.store.compact()).volumes).toEqual([])
})
