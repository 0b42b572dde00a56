// The real client and tree run against the model, over real sockets.
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { afterEach, beforeEach, describe } from 'vitest'
import { type ClusterTree, openTree } from '../../../../packages/cluster-model/src/index.js'
import { describeContract } from '../../../../packages/cluster-model/test/tree/describe-contract.js'
import { useClient } from '../../../../packages/cluster-model/test/tree/zookeeper/zookeeper-clients.js'
import type { TreeBackend } from '../../../../packages/cluster-model/test/tree-backends.js'
import { ZooKeeperModel } from './zookeeper-model.js'

describe('the model of ZooKeeper satisfies the contract of a tree', () => {
  const opened: ClusterTree[] = []
  const address = { zookeeper: '', root: '/backpack' }
  let model: ZooKeeperModel
  const server = createServer({ noDelay: true }, (socket) => {
    const client = model.accept({
      name: 'test',
      send: (frame) => socket.write(frame),
      close: () => socket.end(),
    })
    let received = Buffer.alloc(0)
    socket.on('error', () => undefined).on('close', () => client.closed())
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk])
      while (received.length >= 4 && received.length >= 4 + received.readUInt32BE()) {
        const frame = received.subarray(0, 4 + received.readUInt32BE())
        received = received.subarray(frame.length)
        client.receive(frame)
      }
    })
  })
  useClient('javascript')
  beforeEach(async () => {
    model = new ZooKeeperModel()
    await once(server.listen(0, '127.0.0.1'), 'listening')
    address.zookeeper = `127.0.0.1:${(server.address() as AddressInfo).port}`
  })
  afterEach(async () => {
    await Promise.all(opened.splice(0).map((tree) => tree.close()))
    model.close()
    await once(server.close(), 'close')
  })
  const open = async () => {
    const tree = await openTree(address, { sessionTimeoutMs: 10_000 })
    opened.push(tree)
    return tree
  }
  describeContract('zookeeper', { kind: 'zookeeper', address, open } as TreeBackend)
})
