// The contract of every ClusterTree for watches, and for keepNode(), which builds on them.
import { until } from '@backpack/test-cluster/until'
import { describe, expect, test } from 'vitest'
import { ClusterError } from '@backpack/protocol'
import { keepNode } from '../../src/tree/keep-node.js'
import { interceptTree } from '../edit/intercept-tree.js'
import type { TreeBackend } from '../tree-backends.js'
import { bytes, counter, textOf } from './tree-contract.js'

export function describeWatches(backend: TreeBackend): void {
  describe('watches', () => {
    test('a watch fires each time another tree creates, sets, removes or recreates the node', async () => {
      const [tree, other] = [await backend.open(), await backend.open()]
      const count = counter()
      tree.watchNode('/queue', count.tell)
      const told = async (change: Promise<unknown>) => {
        const before = count.told
        await change
        await until(() => count.told > before, 'the watch is told')
      }
      await tree.get('/queue')
      await told(other.create('/queue', bytes('one')))
      await told(other.set('/queue', bytes('two'), 0))
      await told(other.remove('/queue'))
      await told(other.create('/queue', bytes('three')))
      await told(tree.set('/queue', bytes('four'), 0))
    })

    test('a node watch does not fire for changes of other nodes or of children', async () => {
      const tree = await backend.open()
      await tree.create('/parent', bytes(''))
      const node = counter()
      const later = counter()
      tree.watchNode('/parent', node.tell)
      tree.watchNode('/last', later.tell)
      await tree.get('/parent')
      await tree.create('/parent/child', bytes(''))
      await tree.create('/other', bytes(''))
      await tree.create('/last', bytes(''))
      await until(() => later.told > 0, 'the last change is told')
      expect(node.told).toBe(0)
    })

    test('a children watch fires on creation and removal, but not on data changes', async () => {
      const [tree, other] = [await backend.open(), await backend.open()]
      await tree.create('/parent', bytes(''))
      const count = counter()
      tree.watchChildren('/parent', count.tell)
      await tree.children('/parent')
      await other.create('/parent/one', bytes(''))
      await until(() => count.told === 1, 'the creation is told')
      const data = counter()
      tree.watchNode('/parent/one', data.tell)
      await tree.get('/parent/one')
      await other.set('/parent/one', bytes('x'), 0)
      await until(() => data.told > 0, 'the data is told')
      expect(count.told).toBe(1)
      await other.remove('/parent/one')
      await until(() => count.told === 2, 'the removal is told')
    })

    test('a children watch on a missing node fires once it has children, and after it is recreated', async () => {
      const [tree, other] = [await backend.open(), await backend.open()]
      const seen: (string[] | undefined)[] = []
      tree.watchChildren('/parent', () => {
        tree.children('/parent').then(
          (names) => seen.push(names),
          () => undefined,
        )
      })
      expect(await tree.children('/parent')).toBeUndefined()
      await other.create('/parent', bytes(''))
      await other.create('/parent/one', bytes(''))
      await until(() => seen.at(-1)?.[0] === 'one', 'the first child is seen')
      await other.remove('/parent/one')
      await other.remove('/parent')
      await other.create('/parent', bytes(''))
      await other.create('/parent/two', bytes(''))
      await until(() => seen.at(-1)?.[0] === 'two', 'the second child is seen')
    })

    test('reading on each notification sees the last of many consecutive changes', async () => {
      const [tree, other] = [await backend.open(), await backend.open()]
      await other.create('/queue', bytes('start'))
      let seen: string | undefined
      tree.watchNode('/queue', () => {
        textOf(tree, '/queue').then(
          (text) => {
            seen = text
          },
          () => undefined,
        )
      })
      await tree.get('/queue')
      for (let version = 0; version < 30; version++) {
        await other.set('/queue', bytes(`change ${version}`), version)
      }
      await until(() => seen === 'change 29', 'the last change is seen')
    })

    test('a change after a read began is notified before another read returns it', async () => {
      const [tree, other] = [await backend.open(), await backend.open()]
      await other.create('/queue', bytes(''))
      const count = counter()
      tree.watchNode('/queue', count.tell)
      await tree.get('/queue')
      // The notification count when the read that returned the version began.
      let [versionSeen, callsBefore] = [0, count.told]
      const writing = (async () => {
        for (let version = 0; version < 20; version++) await other.set('/queue', bytes(''), version)
      })()
      while (versionSeen < 20) {
        const callsAtStart = count.told
        const version = (await tree.get('/queue'))?.version ?? 0
        if (version > versionSeen) expect(count.told).toBeGreaterThan(callsBefore)
        versionSeen = version
        callsBefore = callsAtStart
      }
      await writing
    })

    test('all listeners of a node are notified, except a stopped one', async () => {
      const tree = await backend.open()
      const [first, second, stopped] = [counter(), counter(), counter()]
      tree.watchNode('/queue', first.tell)
      const stop = tree.watchNode('/queue', stopped.tell)
      tree.watchNode('/queue', second.tell)
      await tree.get('/queue')
      stop()
      stop()
      await tree.create('/queue', bytes(''))
      await until(() => first.told > 0 && second.told > 0, 'both are told')
      expect(stopped.told).toBe(0)
      expect([first.told, second.told]).toEqual([1, 1])
    })

    test('a stopped and restarted watch fires on changes', async () => {
      const tree = await backend.open()
      tree.watchNode('/queue', () => undefined)()
      await tree.create('/queue', bytes(''))
      const count = counter()
      tree.watchNode('/queue', count.tell)
      await tree.get('/queue')
      await tree.set('/queue', bytes('x'), 0)
      await until(() => count.told > 0, 'the watch is told')
    })
  })
}

export function describeTurns(backend: TreeBackend): void {
  describe('keepNode', () => {
    test('a free lock is acquired, and a held one is waited for until it is released', async () => {
      const [one, other] = [await backend.open(), await backend.open()]
      const first = keepNode(one, '/turn', bytes('first'))
      await until(() => first.held(), 'the first holds it')
      const second = keepNode(other, '/turn', bytes('second'))
      await second.tried()
      expect(await textOf(other, '/turn')).toBe('first')
      expect(second.held()).toBe(false)
      await first.release()
      await first.release()
      expect(first.held()).toBe(false)
      await until(() => second.held(), 'the second holds it')
      expect(await textOf(one, '/turn')).toBe('second')
      await second.release()
      expect(await one.get('/turn')).toBeUndefined()
    })

    test('a lock is released when its signal aborts, and never acquired if already aborted', async () => {
      const tree = await backend.open()
      const stop = new AbortController()
      const turn = keepNode(tree, '/turn', bytes(''), { signal: stop.signal })
      await until(() => turn.held(), 'it is held')
      stop.abort()
      expect(turn.held()).toBe(false)
      await until(async () => (await tree.get('/turn')) === undefined, 'the node is gone')
      const never = keepNode(tree, '/turn', bytes(''), { signal: stop.signal })
      await never.release()
      expect(await tree.get('/turn')).toBeUndefined()
    })

    test('a lock whose node is removed is not held until it is reacquired', async () => {
      const [one, other] = [await backend.open(), await backend.open()]
      const turn = keepNode(one, '/turn', bytes('again'))
      await until(() => turn.held(), 'it is held')
      await other.remove('/turn')
      await until(async () => (await textOf(other, '/turn')) === 'again', 'it was taken again')
      await until(() => turn.held(), 'it is held again')
      await turn.release()
      expect(await other.get('/turn')).toBeUndefined()
    })

    test('releasing a lock that is still waiting leaves the holder’s node alone', async () => {
      const [one, other] = [await backend.open(), await backend.open()]
      const first = keepNode(one, '/turn', bytes('first'))
      await until(() => first.held(), 'the first holds it')
      const second = keepNode(other, '/turn', bytes('second'))
      await second.release()
      expect(first.held()).toBe(true)
      expect(await textOf(other, '/turn')).toBe('first')
    })

    test('the lock of a closed tree is not held, and passes to the next', async () => {
      const [one, other] = [await backend.open(), await backend.open()]
      const first = keepNode(one, '/turn', bytes('first'))
      await until(() => first.held(), 'the first holds it')
      const second = keepNode(other, '/turn', bytes('second'))
      await one.close()
      expect(first.held()).toBe(false)
      await until(() => second.held(), 'the second holds it')
      await first.release()
      expect(await textOf(other, '/turn')).toBe('second')
    })

    test('a lock released while the tree does not respond passes to the next once it does', async () => {
      const [one, other] = [await backend.open(), await backend.open()]
      let failures = 0
      const beforeRemove = async () => {
        if (failures++ === 0) throw new ClusterError('TREE_AWAY', 'No answer this time')
      }
      const first = keepNode(interceptTree(one, { beforeRemove }), '/turn', bytes('first'))
      await until(() => first.held(), 'the first holds it')
      const second = keepNode(other, '/turn', bytes('second'))
      await first.release()
      await until(() => second.held(), 'the second holds it')
      expect(failures).toBe(2)
    })

    test('a lock that somebody else acquired and released between two checks is acquired', async () => {
      const tree = await backend.open()
      let attempts = 0
      const beforeWrite = async () => {
        if (attempts++ === 0) throw new ClusterError('NODE_EXISTS', 'Somebody was quicker, and is gone again')
      }
      const turn = keepNode(interceptTree(tree, { beforeWrite }), '/turn', bytes('second'))
      await until(() => turn.held(), 'it is held')
      expect(attempts).toBe(2)
      await turn.release()
    })

    test('of six contenders that release the lock immediately, at most one holds it at any time', async () => {
      const trees = await Promise.all(Array.from({ length: 3 }, () => backend.open()))
      let holders = 0
      let rounds = 0
      const work = async (tree: (typeof trees)[number], index: number) => {
        const turn = keepNode(tree, '/turn', bytes(`${index}`))
        await until(() => turn.held(), 'it is held')
        holders++
        expect(holders).toBe(1)
        await tree.get('/turn')
        expect(holders).toBe(1)
        holders--
        rounds++
        await turn.release()
      }
      for (let round = 0; round < 2; round++) await Promise.all(trees.map(work))
      expect(rounds).toBe(6)
    })
  })
}
