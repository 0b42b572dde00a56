// A server of the queue behind an address that follows the primary, such as a name or a proxy.
// @module-tag redis
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { claimSoon } from '../queue-contract.js'
import { copyTask } from '../some-tasks.js'
import { TestServers } from '../test-servers.js'

const servers = new TestServers(2)

test('after a failover the queue finds the new primary', async () => {
  const [primary, replica] = [servers.client(0), servers.client(1)]
  const [primaryPort = 0, replicaPort = 0] = servers.addresses.map(({ port }) => port)
  // By default a primary waits five seconds for more replicas before the first sync.
  await primary.config('SET', 'repl-diskless-sync-delay', 0)
  await replica.replicaof('127.0.0.1', primaryPort)
  await until(async () => (await replica.info('replication')).includes('link_status:up'), 'it follows')
  let target = primaryPort
  const proxy = await TcpProxy.start(() => target)
  const key = servers.newKey()
  const queue = servers.open({ key, servers: [{ host: '127.0.0.1', port: proxy.port }], silentMs: 20 })
  await queue.push([copyTask(1)])
  await until(async () => (await replica.exists(`${key}:targets`)) === 1, 'the replica has the task')
  await replica.replicaof('NO', 'ONE')
  await primary.replicaof('127.0.0.1', replicaPort)
  await expect(queue.push([copyTask(2)])).rejects.toMatchObject({
    code: 'QUEUE_AWAY',
    message: expect.stringMatching(/read-only replica/) as string,
  })
  target = replicaPort
  await expect
    .poll(() =>
      queue.push([copyTask(2)]).then(
        () => 'taken',
        () => 'refused',
      ),
    )
    .toBe('taken')
  expect(await claimSoon(queue, 2)).toHaveLength(2)
})
