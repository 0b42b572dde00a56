// Provides tests with fresh trees of each kind: any number of them at one location, as daemons and admins have.
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest'
import type { ClusterTree } from '../src/tree/cluster-tree.js'
import { openTree, type TreeAddress } from '../src/tree/open-tree.js'

export const treeKinds = ['file', 'zookeeper'] as const

export type TreeKind = (typeof treeKinds)[number]

/** The maximum that the servers allow, so that no session expires on a busy machine. */
const sessionTimeoutMs = 10_000

export interface TreeBackend {
  readonly kind: TreeKind
  /** A separate location for each test. */
  readonly address: TreeAddress
  readonly zooKeeper: ZooKeeperEnsemble
  /** Closed after the test, if it is still open. */
  open(): Promise<ClusterTree>
}

/** To be called once within the describe() of a kind. */
export function useTreeBackend(kind: TreeKind): TreeBackend {
  let ensemble: ZooKeeperEnsemble | undefined
  const directory = kind === 'file' ? commonTemporaryDirectory() : ''
  let places = 0
  const opened: ClusterTree[] = []
  beforeAll(async () => {
    if (kind === 'zookeeper') ensemble = await ZooKeeperEnsemble.start()
  })
  afterAll(() => ensemble?.close())
  beforeEach(() => {
    places++
  })
  afterEach(async () => {
    await Promise.all(opened.splice(0).map((tree) => tree.close()))
  })
  const backend = {
    kind,
    get address(): TreeAddress {
      return kind === 'file'
        ? { file: join(directory, `cluster-${places}.json`) }
        : { zookeeper: ensemble?.connectString ?? '', root: `/backpack-${places}` }
    },
    get zooKeeper(): ZooKeeperEnsemble {
      if (ensemble === undefined) throw new TypeError('Only trees in ZooKeeper have one')
      return ensemble
    },
    async open() {
      const tree = await openTree(backend.address, { sessionTimeoutMs })
      opened.push(tree)
      return tree
    },
  }
  return backend
}

/** The contents of the tree as text, without ephemeral nodes and the audit log. */
export async function dumpTree(tree: ClusterTree): Promise<Record<string, string>> {
  const names = ((await tree.children('/')) ?? []).filter(
    (name) => name !== 'edit-lock' && name !== 'audit-log',
  )
  const nodes = await Promise.all(names.map((name) => tree.get(`/${name}`)))
  return Object.fromEntries(
    names.map((name, index) => [`/${name}`, `${nodes[index]?.version} ${nodes[index]?.data.toString()}`]),
  )
}
