// @module-tag zookeeper
import { until } from '@backpack/test-cluster/until'
import { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { keepNode } from '../../../src/tree/keep-node.js'
import { ZooKeeperTree } from '../../../src/tree/zookeeper/zookeeper-tree.js'
import { bytes, textOf } from '../tree-contract.js'
import { describeEachClient } from './zookeeper-clients.js'

let ensemble: ZooKeeperEnsemble

beforeEach(async () => {
  ensemble = await ZooKeeperEnsemble.start({ servers: 3 })
})

afterEach(() => ensemble.close())

describeEachClient('an ensemble', () => {
  test('three trees on three servers survive a killed leader: sets persist, and the lock keeps one holder', async () => {
    // The maximum that the servers allow, so that no session expires on a busy machine.
    const sessionTimeoutMs = 10_000
    const open = () =>
      ZooKeeperTree.open({ servers: ensemble.connectString, root: '/backpack', sessionTimeoutMs })
    const trees = [await open(), await open(), await open()] as const
    try {
      const [tree, other] = trees
      await tree.create('/count', bytes('0'))
      const turns = trees.map((each, index) => keepNode(each, '/turn', bytes(`${index}`)))
      await until(() => turns.some((turn) => turn.held()), 'one has the turn')
      const leader = await ensemble.leader()
      if (leader === undefined) throw new Error('There is no leader')
      let version = 0
      const increment = async () => {
        version = await tree.set('/count', bytes(String(version + 1)), version)
      }
      for (let round = 0; round < 20; round++) await increment()
      await ensemble.kill(leader)
      try {
        await increment()
      } catch (error) {
        // The election took longer than the call timeout. The set was applied once or not at all.
        expect(error).toMatchObject({ code: 'TREE_AWAY' })
        const acknowledged = version
        await until(async () => {
          version = (await tree.get('/count'))?.version ?? -1
          return true
        }, 'the tree is back')
        expect([acknowledged, acknowledged + 1]).toContain(version)
      }
      for (let round = 0; round < 20; round++) await increment()
      await until(() => trees.every(({ state }) => state === 'connected'), 'all are connected')
      expect(await tree.get('/count')).toEqual({ data: bytes(String(version)), version })
      await other.create('/other', bytes('x'))
      await until(async () => (await textOf(tree, '/other')) === 'x', 'the others see it')
      await until(() => turns.filter((turn) => turn.held()).length === 1, 'one has the turn')
    } finally {
      await Promise.all(trees.map((tree) => tree.close()))
    }
  })
})
