// A store behind a TLS proxy such as stunnel, HAProxy or nginx. Its address in the model begins with https://.
// @module-tag openssl
import { addServer, addShard, FileTree, initCluster, setShardWritable } from '@backpack/cluster-model'
import { send } from '@backpack/test-cluster/http-request'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { ServerProcess } from '@backpack/test-cluster/servers/server-process'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { createServer } from 'node:tls'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'

const program = fileURLToPath(new URL('../../helpers/coordinator-process.mjs', import.meta.url))
const clusterSecret = 'the secret of this cluster'

test('a store is written and read over HTTPS, with a certificate that the coordinator trusts', async () => {
  const directory = temporaryDirectory()
  const { certFile, keyFile } = makeCertificate(directory, 'store')
  const node = await StoreNode.start({ id: '1', daemon: { clusterSecret, refuseUnsignedReads: true } })
  const server = createServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) }, (socket) => {
    const behind = connect(node.port, '127.0.0.1')
    socket.pipe(behind).pipe(socket)
    for (const each of [socket, behind]) each.on('error', () => socket.destroy(void behind.destroy()))
  })
  const port = await listenOnFreePort(server)
  onTestFinished(() => void server.close())
  const file = join(directory, 'tree.json')
  {
    await using tree = await FileTree.open({ path: file })
    await initCluster(tree, { queueKey: 'backpack', queueServers: [] }, {})
    await addServer(tree, { id: '1', url: `https://localhost:${port}`, ifExists: 'refuse' }, {})
    await addShard(tree, { id: '1', nodes: ['1'], capacityBytes: 2 ** 40, ifExists: 'refuse' }, {})
    await setShardWritable(tree, { id: '1', writable: true }, {})
  }
  const options = JSON.stringify({
    cluster: { file },
    queue: { directory: join(directory, 'queue') },
    spoolDirectory: join(directory, 'spool'),
    clusterSecret,
  })
  const statuses: number[] = []
  for (const env of [{ ...process.env, NODE_EXTRA_CA_CERTS: certFile }, process.env]) {
    const coordinator = new ServerProcess(process.execPath, [program, options], { env })
    onTestFinished(() => coordinator.stop())
    const listening = Number((await coordinator.printed(/^(\d+)$/m))[1])
    const put = await send(listening, 'PUT', '/cat.jpg', { body: 'meow' })
    const got = await send(listening, 'GET', '/1:cat.jpg')
    statuses.push(put.status, got.status)
    await coordinator.stop()
  }
  expect(statuses).toEqual([200, 200, 500, 503])
  expect((await node.read('cat.jpg'))?.toString()).toBe('meow')
})
