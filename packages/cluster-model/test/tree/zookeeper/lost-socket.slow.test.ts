// A request that finds the connection broken makes the client close its socket, whose descriptor can then be reused.
// @module-tag linux
// @module-tag zookeeper
// @module-tag zookeeper-native
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { until } from '@backpack/test-cluster/until'
import { once } from 'node:events'
import { readdirSync, readlinkSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { setImmediate as macrotask } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import type { ZooKeeperTree } from '../../../src/tree/zookeeper/zookeeper-tree.js'
import { useClient } from './zookeeper-clients.js'
import { useZooKeeper } from './zookeeper-backend.js'

const zooKeeper = useZooKeeper()
useClient('native')
/** Enough to occupy every free descriptor. */
const count = 10

/** A tree whose requests noticed the connection loss before its client did. */
async function openAndLose(): Promise<ZooKeeperTree> {
  // A third of that passes before the client looks for a server again.
  const tree = await zooKeeper.openThroughProxy({ sessionTimeoutMs: 10_000 })
  // Outside the client's own call, after which it would handle its socket.
  await macrotask()
  zooKeeper.proxy.cut({ refuse: true })
  // By then the proxy's sockets are closed, and the client has not been notified.
  await new Promise<void>((resolve) => process.nextTick(resolve))
  const requested = Array.from({ length: 5 }, () => tree.get('/queue').catch(() => undefined))
  onTestFinished(() => Promise.all(requested).then(() => undefined))
  await until(() => tree.state === 'away', 'the loss is noticed')
  return tree
}

async function comeBack(tree: ZooKeeperTree): Promise<void> {
  zooKeeper.proxy.accept()
  await until(() => tree.state === 'connected', 'the link is back')
}

test('other sessions of the process start and continue, however one session lost its connection', async () => {
  const tree = await openAndLose()
  const others = await Promise.all(Array.from({ length: count }, () => zooKeeper.open()))
  await comeBack(tree)
  for (const each of [tree, ...others]) expect(await each.get('/queue')).toBeUndefined()
})

/** The placeholder descriptors held instead of the socket. */
function standIns(): number {
  const targets = readdirSync('/proc/self/fd').map((name) => {
    try {
      return readlinkSync(`/proc/self/fd/${name}`)
    } catch {
      // The descriptor of the listing itself.
      return ''
    }
  })
  return targets.filter((target) => target === '/dev/random').length
}

test('the socket’s descriptor is reserved while disconnected, and nothing afterwards', async () => {
  // Trees of earlier files in this process may hold some.
  const before = standIns()
  const tree = await openAndLose()
  expect(standIns()).toBeGreaterThan(before)
  await comeBack(tree)
  expect(standIns()).toBe(before)
  zooKeeper.proxy.cut({ refuse: true })
  await until(() => tree.state === 'away', 'the loss is noticed')
  expect(standIns()).toBeGreaterThan(before)
  await tree.close()
  expect(standIns()).toBe(before)
})

test('sockets opened after a connection loss receive data once it is back', async () => {
  const port = await listenOnFreePort(createServer((socket) => socket.pipe(socket)))
  const tree = await openAndLose()
  const sockets = Array.from({ length: count }, () => connect(port, '127.0.0.1'))
  onTestFinished(() => sockets.forEach((socket) => socket.destroy()))
  await Promise.all(sockets.map((socket) => once(socket, 'connect')))
  await comeBack(tree)
  let heard = 0
  for (const socket of sockets) socket.once('data', () => heard++).write('hello')
  await until(() => heard === count, 'all of them are heard')
})
