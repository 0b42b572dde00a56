import { until } from '@backpack/test-cluster/until'
import { beforeEach, describe, expect, test } from 'vitest'
import { registerDaemon } from '../../src/register-daemon.js'
import { ClusterError } from '@backpack/protocol'
import type { ClusterTree } from '../../src/tree/cluster-tree.js'
import { makeEphemeral } from '../../src/tree/write-node.js'
import { keepNode } from '../../src/tree/keep-node.js'
import { interceptTree } from '../edit/intercept-tree.js'
import type { TreeBackend } from '../tree-backends.js'

const options = { kind: 'replicator', packageVersion: '1.2.3' } as const

export function describeRegistrations(backend: TreeBackend): void {
  describe('a registration', () => {
    let tree: ClusterTree
    let other: ClusterTree

    beforeEach(async () => {
      tree = await backend.open()
      other = await backend.open()
    })

    test('is one child of /daemons that identifies the daemon', async () => {
      await registerDaemon(tree, options)
      const [name, ...more] = (await tree.children('/daemons')) ?? []
      expect(name).toMatch(/^replicator-/)
      expect(more).toEqual([])
      const node = await tree.get(`/daemons/${name}`)
      expect(JSON.parse(node?.data.toString() ?? '')).toMatchObject({ ...options, pid: process.pid })
    })

    test('is separate for each of several daemons in one process', async () => {
      await Promise.all([registerDaemon(tree, options), registerDaemon(tree, options)])
      expect((await tree.children('/daemons'))?.length).toBe(2)
    })

    test('is recreated when it disappears', async () => {
      await registerDaemon(tree, options)
      for (let time = 0; time < 2; time++) {
        const [name] = (await tree.children('/daemons')) ?? []
        await tree.remove(`/daemons/${name}`)
        await until(async () => (await tree.children('/daemons'))?.length === 1, 'it is back')
      }
    })

    test('is gone permanently once it is closed', async () => {
      const registration = await registerDaemon(tree, options)
      await registration.close()
      await registration.close()
      expect(await other.children('/daemons')).toEqual([])
    })

    test('disappears with its tree', async () => {
      await registerDaemon(tree, options)
      await tree.close()
      await until(async () => (await other.children('/daemons'))?.length === 0, 'it is gone')
    })

    test('in a briefly unreachable tree resolves, and is created when the tree is back', async () => {
      let isUnreachable = true
      const away = interceptTree(tree, {
        beforeRead: () => {
          if (!isUnreachable) return Promise.resolve()
          return Promise.reject(new ClusterError('TREE_AWAY', 'There is no connection at present'))
        },
      })
      await registerDaemon(away, options)
      expect(await other.children('/daemons')).toBeUndefined()
      isUnreachable = false
      await until(async () => (await other.children('/daemons'))?.length === 1, 'it is made')
    })

    test('whose create response was lost is recognised as ours, and gone once it is closed', async () => {
      const path = '/daemons/one'
      await tree.create('/daemons', Buffer.alloc(0))
      let responses = 0
      const lossy: ClusterTree = {
        ...interceptTree(tree, {}),
        state: 'connected',
        create: async (...given) => {
          await tree.create(...given)
          if (responses++ === 0) throw new ClusterError('TREE_AWAY', 'The answer was lost')
        },
      }
      const kept = keepNode(lossy, path, Buffer.from('one'))
      await until(() => kept.held(), 'it is held')
      await kept.release()
      expect(await other.get(path)).toBeUndefined()
    })

    test('does not create a missing root', async () => {
      const missing = interceptTree(tree, {
        beforeWrite: () => Promise.reject(new ClusterError('NODE_MISSING', 'There is no root')),
      })
      await expect(makeEphemeral(missing, '/leader', Buffer.alloc(0))).rejects.toMatchObject({
        code: 'NODE_MISSING',
      })
    })

    test('on a closed tree throws TREE_CLOSED', async () => {
      await tree.close()
      await expect(registerDaemon(tree, options)).rejects.toMatchObject({ code: 'TREE_CLOSED' })
    })
  })
}
