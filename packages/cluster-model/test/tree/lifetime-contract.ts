// The contract of every ClusterTree for ephemeral nodes and for closing.
import { until } from '@backpack/test-cluster/until'
import { describe, expect, test } from 'vitest'
import type { ClusterTree } from '../../src/tree/cluster-tree.js'
import { keepNode } from '../../src/tree/keep-node.js'
import type { TreeBackend } from '../tree-backends.js'
import { bytes, counter, textOf } from './tree-contract.js'
import { TreeProcess } from './tree-process.js'

export function describeEphemerals(backend: TreeBackend): void {
  describe('ephemeral nodes', () => {
    test('an ephemeral node is owned by its tree and foreign to others, until that tree is closed', async () => {
      const [one, other] = [await backend.open(), await backend.open()]
      await one.create('/lasting', bytes('x'))
      await one.create('/fleeting', bytes('y'), { ephemeral: true })
      expect(await one.get('/fleeting')).toEqual({ data: bytes('y'), version: 0, ephemeral: 'own' })
      expect(await other.get('/fleeting')).toEqual({ data: bytes('y'), version: 0, ephemeral: 'foreign' })
      expect(await other.get('/lasting')).toEqual({ data: bytes('x'), version: 0 })
      await one.close()
      expect(await other.children('/')).toEqual(['lasting'])
      await other.create('/fleeting', bytes('z'), { ephemeral: true })
      expect(await textOf(other, '/fleeting')).toBe('z')
    })

    test('an ephemeral node has no children', async () => {
      const tree = await backend.open()
      await tree.create('/fleeting', bytes(''), { ephemeral: true })
      await expect(tree.create('/fleeting/child', bytes(''))).rejects.toThrow(TypeError)
    })
  })
}

/** Separate from the rest, because ZooKeeper needs a whole session timeout to notice. */
export function describeKilledProcess(backend: TreeBackend): void {
  test('a killed process loses its ephemeral nodes: watchers are notified, and its lock passes to the next', async () => {
    const tree = await backend.open()
    const child = await TreeProcess.start(backend.address)
    await child.create('/lasting', 'x')
    await child.create('/fleeting', 'y', { ephemeral: true })
    await child.takeTurn('/turn')
    const turn = keepNode(tree, '/turn', bytes('next'))
    await turn.tried()
    expect(turn.held()).toBe(false)
    expect(await textOf(tree, '/fleeting')).toBe('y')
    const node = counter()
    const root = counter()
    tree.watchNode('/fleeting', node.tell)
    tree.watchChildren('/', root.tell)
    await tree.get('/fleeting')
    await child.kill()
    await until(() => node.told > 0 && root.told > 0, 'the watches are told')
    await until(() => turn.held(), 'the next holds the turn')
    expect(await tree.children('/')).toEqual(['lasting', 'turn'])
    await tree.create('/fleeting', bytes('z'))
    expect(await textOf(tree, '/fleeting')).toBe('z')
  })
}

export function describeClosing(backend: TreeBackend): void {
  describe('close', () => {
    test('any call on a closed tree throws TREE_CLOSED, and it can be closed again', async () => {
      const tree = await backend.open()
      await tree.create('/queue', bytes('one'))
      const states: string[] = []
      tree.onState((state) => states.push(state))
      await tree.close()
      await tree.close()
      expect(states).toEqual(['closed'])
      expect(tree.state).toBe('closed')
      for (const requested of [
        tree.get('/queue'),
        tree.set('/queue', bytes(''), 0),
        tree.create('/other', bytes('')),
        tree.remove('/queue'),
        tree.children('/'),
      ]) {
        await expect(requested).rejects.toMatchObject({ code: 'TREE_CLOSED' })
      }
    })

    test('await using closes the tree at the end of its scope', async () => {
      let left: ClusterTree
      {
        await using tree = await backend.open()
        left = tree
      }
      expect(left.state).toBe('closed')
    })

    test('changes in flight at close() succeed or fail with a code', async () => {
      const [tree, other] = [await backend.open(), await backend.open()]
      const creations = Array.from({ length: 20 }, (_, index) => tree.create(`/node-${index}`, bytes('')))
      const settled = Promise.allSettled(creations)
      await tree.close()
      const names = await other.children('/')
      for (const [index, each] of (await settled).entries()) {
        if (each.status === 'fulfilled') expect(names).toContain(`node-${index}`)
        else expect(each.reason).toMatchObject({ code: expect.stringMatching(/^TREE_/) as string })
      }
    })

    test('listeners of a closed tree are not called any more', async () => {
      const [tree, other] = [await backend.open(), await backend.open()]
      const closed = counter()
      const open = counter()
      tree.watchNode('/queue', closed.tell)
      other.watchNode('/queue', open.tell)
      await tree.get('/queue')
      await tree.close()
      await other.create('/queue', bytes(''))
      await until(() => open.told > 0, 'the open tree is told')
      expect(closed.told).toBe(0)
    })
  })
}
