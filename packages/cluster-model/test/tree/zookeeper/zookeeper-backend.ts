// Provides the ZooKeeperTree tests with a server, a proxy in front of it, and trees connected to either.
import { until } from '@backpack/test-cluster/until'
import { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { readFileSync } from 'node:fs'
import { afterAll, afterEach, beforeAll, beforeEach, expect } from 'vitest'
import type { ClusterTree } from '../../../src/tree/cluster-tree.js'
import { ZooKeeperConnection } from '../../../src/tree/zookeeper/connection.js'
import { ZooKeeperTree, type ZooKeeperTreeOptions } from '../../../src/tree/zookeeper/zookeeper-tree.js'
import { opcodes } from '../../../src/tree/zookeeper/wire.js'
import { ZooKeeperProxy } from './zookeeper-proxy.js'

/** Short, since the client tries to reconnect three times within it. */
const proxySessionMs = 2_000
/** For a session behind the proxy that must survive a disconnect, even on a busy machine. */
export const lastingSessionMs = 5_000
/** The maximum that the server allows, so that no session expires on a busy machine. */
const longestSessionMs = 10_000

export interface ZooKeeperBackend {
  readonly ensemble: ZooKeeperEnsemble
  /** Per test, like the root. */
  readonly proxy: ZooKeeperProxy
  readonly root: string
  /** Trees are closed after the test. */
  open(options?: Partial<ZooKeeperTreeOptions>): Promise<ZooKeeperTree>
  openThroughProxy(options?: Partial<ZooKeeperTreeOptions>): Promise<ZooKeeperTree>
  /**
   * Expires the session of a tree behind the proxy externally: once it is disconnected, a second client takes the session over and
   * closes it. The tree is kept from taking it back; it learns of it when the proxy accepts again.
   */
  expireBehindProxy(tree: ClusterTree): Promise<void>
}

/** To be called once in a test file. */
export function useZooKeeper(): ZooKeeperBackend {
  let ensemble: ZooKeeperEnsemble | undefined
  let proxy: ZooKeeperProxy | undefined
  let tests = 0
  const opened: ClusterTree[] = []
  const serverPort = () => Number(backend.ensemble.connectString.split(':')[1])
  beforeAll(async () => {
    ensemble = await ZooKeeperEnsemble.start()
  })
  afterAll(() => ensemble?.close())
  beforeEach(async () => {
    tests++
    proxy = await ZooKeeperProxy.start(serverPort())
  })
  afterEach(async () => {
    // A client blocks this process while it waits for the end of its session, so the proxy could not forward its request.
    proxy?.cut({ refuse: true })
    await Promise.all(opened.splice(0).map((tree) => tree.close()))
  })
  const backend: ZooKeeperBackend = {
    get ensemble() {
      if (ensemble === undefined) throw new TypeError('There is no server yet')
      return ensemble
    },
    get proxy() {
      if (proxy === undefined) throw new TypeError('There is no proxy yet')
      return proxy
    },
    get root() {
      return `/backpack/test-${tests}`
    },
    async open(options = {}) {
      const tree = await ZooKeeperTree.open({
        servers: backend.ensemble.connectString,
        root: backend.root,
        sessionTimeoutMs: longestSessionMs,
        ...options,
      })
      opened.push(tree)
      return tree
    },
    openThroughProxy(options = {}) {
      return backend.open({ servers: backend.proxy.address, sessionTimeoutMs: proxySessionMs, ...options })
    },
    async expireBehindProxy(tree) {
      const session = backend.proxy.session
      backend.proxy.cut({ refuse: true })
      await until(() => tree.state === 'away', 'the loss is noticed')
      await takeOverAndClose(serverPort(), session)
    },
  }
  return backend
}

/** A session that has expired meanwhile cannot be taken over. */
async function takeOverAndClose(port: number, { id, password }: ZooKeeperProxy['session']): Promise<void> {
  const connection: ZooKeeperConnection = new ZooKeeperConnection({
    server: { host: '127.0.0.1', port },
    session: { id, password, timeoutMs: longestSessionMs, lastZxid: 0n },
    connectTimeoutMs: 60_000,
    // The server closes the connection after its response.
    connected: () => void connection.request(opcodes.closeSession, [], () => undefined),
    changed() {},
  })
  expect(await connection.ended).not.toBe('failed')
}

export function statesOf(tree: ClusterTree): string[] {
  const states: string[] = []
  tree.onState((state) => states.push(state))
  return states
}

export function isStopped(pid: number): boolean {
  return readFileSync(`/proc/${pid}/stat`, 'latin1').includes(') T ')
}
