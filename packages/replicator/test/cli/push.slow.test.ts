// `backpack-replicator-push` with its 2013 arguments and output, against real Redis servers.
// @module-tag redis
// @module-tag zookeeper
import { runHosted } from '@backpack/test-cluster/command-host'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { expect, test } from 'vitest'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'

const servers = sharedServers({ redis: 2 })

const redisAddresses = () => servers.redis.map(({ address }) => address).join(',')

function push(...args: readonly string[]) {
  return runHosted('backpack-replicator-push', args)
}

test('a task pushed by hand is copied', async () => {
  const cluster = await LocalCluster.start(servers)
  const data = patternBytes(1_000)
  await cluster.store('1').store.put('ä name?x=1', data)
  const place = [servers.zooKeeper.connectString, cluster.root, redisAddresses(), cluster.queueKey]
  expect(await push(...place, '1,7', '2', '/%C3%A4 name?x=1')).toEqual({
    code: 0,
    stdout: 'Pushed!\n',
    stderr: '',
  })
  expect(await cluster.queue.figures()).toMatchObject({ total: 1 })
  await cluster.startDaemon()
  await cluster.drained()
  expect(await cluster.read('2', 'ä name?x=1')).toEqual(await cluster.read('1', 'ä name?x=1'))
  expect(await cluster.store('2').read('ä name?x=1')).toEqual(data)
})

test('it needs no ZooKeeper, and only one Redis server of several', async () => {
  const cluster = await LocalCluster.start(servers)
  const dead = `127.0.0.1:${await freePort()}`
  const addresses = `${dead},${redisAddresses()}`
  const pushed = await push(dead, '/backpack', addresses, cluster.queueKey, '1', '2', '/cat.jpg')
  expect(pushed).toMatchObject({ code: 0, stdout: 'Pushed!\n' })
  // It may have to wait for the turn of the dead server.
  expect(await cluster.queue.figures()).toMatchObject({ total: 1 })
})

test('it fails when no server accepts the task, and when an argument is wrong', async () => {
  const dead = `127.0.0.1:${await freePort()}`
  const away = await push(servers.zooKeeper.connectString, '/backpack', dead, 'queue', '1', '2', '/cat.jpg')
  expect(away).toMatchObject({ code: 1, stdout: '' })
  expect(away.stderr).toContain('QUEUE_AWAY')
  const wrong = await push(
    servers.zooKeeper.connectString,
    '/backpack',
    'nowhere',
    'queue',
    '1,',
    'a b',
    'cat.jpg',
  )
  expect(wrong).toMatchObject({ code: 2, stdout: '' })
  for (const name of ['redis-servers', 'from', 'to', 'path']) expect(wrong.stderr).toContain(`${name}: must`)
  expect(await push(servers.zooKeeper.connectString, '/backpack')).toMatchObject({
    code: 1,
    stdout:
      'Usage: backpack-replicator-push <zk_servers> </zk/root> <redis servers> <redis key> <from,from> <to> </path>\n',
  })
})
