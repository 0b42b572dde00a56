// A server may be removed from its shard while it receives a photo. Nothing copies from it after that, so it must
// not have the only copy.
import { beginDrain, replaceServer } from '@backpack/cluster-model'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { until } from '@backpack/test-cluster/until'
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { expect, test } from 'vitest'
import { orderNodes } from '../../../src/core/nodes/node-order.js'
import type { Core } from '../../../src/core/index.js'

test.each(['has left', 'was replaced'])(
  'a photo that reached only a server that %s is stored again on the remaining ones',
  async (how) => {
    const leaving = await StoreNode.start({ id: '12' })
    let release: () => void = () => undefined
    let held = Promise.resolve()
    const proxy = await TcpProxy.start(
      () => leaving.port,
      (client, target) => {
        client.pipe(target)
        target.on('data', (piece: Buffer) => {
          // The upload is sent only after the response about the store's identity.
          if (piece.includes('{"uuid":')) client.write(piece)
          else void held.then(() => client.write(piece))
        })
      },
    )
    const cluster = await smallCluster({ otherNodes: { 12: proxy.url } })
    const shardNow = () => cluster.coordinator.snapshot.shards.get('1')
    await until(() => shardNow()?.nodes.length === 2, 'the coordinator knows the shard')
    const { status } = cluster.coordinator.core as Core
    await until(() => status.nodeFigures('12') !== undefined, 'the coordinator knows the clock of the server')
    const isFirst = (name: string) => orderNodes(shardNow()!.nodes, name, () => true)[0]?.id === '12'
    const name = Array.from({ length: 100 }, (_, at) => `photo-${at}`).find(isFirst)!
    held = new Promise((resolve) => (release = resolve))
    const upload = fetch(`${cluster.url}/${name}`, {
      method: 'PUT',
      body: 'a photo',
      headers: { 'X-Backpack-Copies': '1' },
    })
    await until(async () => (await leaving.read(name)) !== undefined, 'the server has the photo')
    const fresh = await StoreNode.start({ id: '12' })
    if (how === 'was replaced') await replaceServer(cluster.tree, { id: '12', url: fresh.url })
    else await beginDrain(cluster.tree, { id: '12', copiesMin: 1 })
    await until(
      () => shardNow()!.nodes.every(({ url }) => url !== proxy.url),
      'the coordinator knows that the server leaves',
    )
    release()
    expect((await upload).status).toBe(200)
    expect(((await cluster.node('11').read(name)) ?? (await fresh.read(name)))?.toString()).toBe('a photo')
  },
)
