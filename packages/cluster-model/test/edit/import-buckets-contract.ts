import { beforeEach, describe, expect, test } from 'vitest'
import { addShard, importBuckets, initCluster } from '../../src/edit/edit-cluster.js'
import { readCluster } from '../../src/watch/watch-cluster.js'
import type { ClusterTree } from '../../src/tree/cluster-tree.js'
import { dumpTree, type TreeBackend } from '../tree-backends.js'
import { manualAcl, manualFile, manualServers, readerToken, writerToken } from './bucket-files.js'
import { interceptTree } from './intercept-tree.js'

const gb = 2 ** 30
const refuse = { ifExists: 'refuse' } as const
const mary = { user: 'mary', token: 'token of mary', flags: 2 }

export function describeBucketImports(backend: TreeBackend): void {
  describe('importing buckets', () => {
    let tree: ClusterTree

    beforeEach(async () => {
      tree = await backend.open()
      await initCluster(tree, { queueKey: 'q', queueServers: [] })
      const servers = Object.fromEntries(manualServers.map((id) => [id, { host: `host-${id}`, port: '1' }]))
      await tree.set('/servers-map', Buffer.from(JSON.stringify(servers)), 0)
    })

    const makeShard = (id: string, nodes: string[]) =>
      addShard(tree, { id, nodes, capacityBytes: gb, ...refuse })

    async function write(path: string, text: string): Promise<void> {
      await tree.create(path, Buffer.from(text))
    }

    async function read(path: string): Promise<unknown> {
      return JSON.parse((await tree.get(path))?.data.toString() ?? 'null')
    }

    test("creates every shard of the manual's file, read-only, each with its own ACL", async () => {
      const report = await importBuckets(tree, { file: manualFile, capacityBytes: gb })
      expect(report).toMatchObject({ changed: true, warnings: [] })
      expect(report.done.slice(0, 2)).toEqual([
        'Made shard b1 of size 1gb on stores 1,2',
        'Bucket b1: users * (read, unsigned), writer (read, write)',
      ])
      const { shards, problems } = await readCluster(tree)
      expect(problems).toEqual([])
      expect([...shards.values()].map(({ id, nodes }) => [id, nodes.map((node) => node.id).join()])).toEqual([
        ['b1', '1,2'],
        ['b2', '3,4'],
        ['b3', '5,6'],
        ['b4', '7,8,9'],
        ['b5', '10,11,12'],
      ])
      for (const id of Object.keys(manualFile.buckets)) {
        expect(shards.get(id)).toMatchObject({ readOnly: true, capacityBytes: gb, usedBytesMax: undefined })
        expect(await read(`/shard-acl-${id}`)).toEqual(manualFile.generic)
      }
      expect(JSON.stringify(report)).not.toMatch(/secure/)
      expect(await tree.get('/admin-acl')).toBeUndefined()
    })

    test('a second time changes nothing, even with a different size or node order', async () => {
      await importBuckets(tree, { file: manualFile, capacityBytes: gb })
      const before = await dumpTree(tree)
      const buckets = { ...manualFile.buckets, b1: { groups: ['2', 1] } }
      const again = { file: { ...manualFile, buckets }, capacityBytes: 2 * gb }
      expect(await importBuckets(tree, again)).toMatchObject({ changed: false, warnings: [] })
      expect(await dumpTree(tree)).toEqual(before)
    })

    test('sets the users and limits of an existing shard, and leaves other shards alone', async () => {
      await makeShard('1', ['1', '2'])
      await makeShard('2', ['3', '4'])
      const buckets = { 1: { groups: [1, 2], acl: [mary], 'max-size': gb, 'max-key-num': 1000 } }
      const report = await importBuckets(tree, { file: { buckets } })
      expect(report.done).toEqual([
        'Bucket 1: users mary (read, write); at most 1gb and 1000 blobs on each store',
      ])
      const { shards } = await readCluster(tree)
      expect(shards.get('1')).toMatchObject({ usedBytesMax: gb, blobsMax: 1000 })
      expect(shards.get('2')?.access).toBe('open')
      expect(await tree.get('/shard-acl-2')).toBeUndefined()
    })

    test('detects a changed token, and preserves fields of other tools', async () => {
      await makeShard('1', ['1'])
      await write('/shard-acl-1', JSON.stringify({ acl: [mary], owner: 'photos' }))
      const file = (token: string) => ({ buckets: { 1: { groups: [1], acl: [{ ...mary, token }] } } })
      expect(await importBuckets(tree, { file: file(mary.token) })).toMatchObject({ changed: false })
      expect(await importBuckets(tree, { file: file('another') })).toMatchObject({ changed: true })
      expect(await read('/shard-acl-1')).toMatchObject({
        acl: [{ ...mary, token: 'another' }],
        owner: 'photos',
      })
    })

    test('opens a shard by writing an empty list', async () => {
      await makeShard('1', ['1'])
      const file = { buckets: { 1: { groups: [1], acl: [mary] } } }
      await importBuckets(tree, { file })
      const open = { generic: { acl: [] }, buckets: { 1: { groups: [1] } } }
      const report = await importBuckets(tree, { file: open })
      expect(report.done).toEqual(['Bucket 1: open to everybody, because there is no ACL'])
      expect(await read('/shard-acl-1')).toMatchObject({ acl: [] })
      expect((await readCluster(tree)).shards.get('1')?.access).toBe('open')
    })

    test('writes the admin list only if the file has one', async () => {
      const root = { user: 'root', token: 'token of root', flags: 4 }
      const report = await importBuckets(tree, { file: { admin: { acl: [root] } } })
      expect(report).toMatchObject({ done: ['Administration: users root (admin)'], warnings: [] })
      expect((await readCluster(tree)).adminAccess).toMatchObject({
        users: new Map([['root', { flags: 4 }]]),
      })
      expect(await importBuckets(tree, { file: {} })).toEqual({ done: [], warnings: [], changed: false })
      expect(await read('/admin-acl')).toEqual({ acl: [root] })
    })

    test('warns about unsigned write access, a missing admin and risky shards', async () => {
      const file = {
        buckets: {
          1: {
            groups: [1],
            acl: [
              { ...mary, user: '*', flags: 3 },
              { ...mary, flags: 3 },
            ],
          },
        },
        admin: { acl: [mary] },
      }
      const { warnings } = await importBuckets(tree, { file, capacityBytes: gb })
      expect(warnings).toEqual([
        'Shard 1 has a single store: there is no second copy of its photos',
        'Everybody may read, write in bucket 1 without a signature',
        'Anyone who uses the name mary may read, write in bucket 1 without a signature',
        'No user of the admin ACL has flag 4: nobody may administer',
      ])
    })

    test('reports a missing shard and different, unknown or used nodes together, and changes nothing', async () => {
      await makeShard('1', ['1', '2'])
      await makeShard('2', ['3', '4'])
      const before = await dumpTree(tree)
      const groups = { 1: [1, 5], 9: [6] }
      const file = {
        buckets: Object.fromEntries(Object.entries(groups).map(([id, each]) => [id, { groups: each }])),
      }
      await expect(importBuckets(tree, { file })).rejects.toMatchObject({
        code: 'EDIT_REFUSED',
        details: {
          reasons: [
            'Shard 1 has stores 1,2, the file says 1,5: correct the file, or update the shard',
            'There is no shard 9: create it on stores 6 first, or give a size for missing shards',
          ],
        },
      })
      const taken = { buckets: { 9: { groups: [3, 6, 6, 99] } } }
      await expect(importBuckets(tree, { file: taken, capacityBytes: gb })).rejects.toMatchObject({
        details: {
          reasons: [
            'Store 3 is in shard 2: a store belongs to one shard only',
            'Store 6 is given more than once',
            expect.stringMatching(/^There is no store "99"/) as string,
          ],
        },
      })
      await expect(importBuckets(tree, { file: manualFile, capacityBytes: 0 })).rejects.toThrow(/above 0/)
      await expect(importBuckets(tree, { file: { buckets: [] } })).rejects.toMatchObject({
        code: 'EDIT_REFUSED',
      })
      expect(await dumpTree(tree)).toEqual(before)
    })

    test('with update assigns the file’s nodes to shards, even if two shards swap them', async () => {
      await makeShard('1', ['1', '2'])
      await makeShard('2', ['3', '4'])
      const file = { buckets: { 1: { groups: [3, 4] }, 2: { groups: [1, 2] } } }
      const { done } = await importBuckets(tree, { file, update: true })
      expect(done).toContain('Shard 1 has stores 3,4 now, it had 1,2')
      const { shards, problems } = await readCluster(tree)
      expect(shards.get('1')?.nodes.map(({ id }) => id)).toEqual(['3', '4'])
      expect(problems).toEqual([])
    })

    test('replaces an unparsable ACL only with update', async () => {
      await makeShard('1', ['1'])
      await write('/shard-acl-1', '{"acl":[{"token":"garbled')
      await write('/admin-acl', '[]')
      const file = { buckets: { 1: { groups: [1], acl: [mary] } }, admin: { acl: [{ ...mary, flags: 4 }] } }
      await expect(importBuckets(tree, { file })).rejects.toMatchObject({
        details: {
          reasons: [
            '/shard-acl-1 cannot be parsed: correct it, or use --update to replace it from the file',
            '/admin-acl cannot be parsed: correct it, or use --update to replace it from the file',
          ],
        },
      })
      const { warnings } = await importBuckets(tree, { file, update: true })
      expect(warnings).toEqual([
        '/shard-acl-1 could not be parsed and was replaced',
        '/admin-acl could not be parsed and was replaced',
      ])
      expect(await read('/shard-acl-1')).toMatchObject({ acl: [mary] })
    })

    test('as a dry run reports the same and writes nothing', async () => {
      const before = await dumpTree(tree)
      const request = { file: manualFile, capacityBytes: gb }
      const dry = await importBuckets(tree, request, { dryRun: true })
      expect(await dumpTree(tree)).toEqual(before)
      expect(await importBuckets(tree, request)).toEqual(dry)
    })

    test('interrupted after any of its writes leaves no new shard without its ACL, and can be repeated', async () => {
      const file = { generic: { acl: manualAcl }, buckets: { 8: { groups: [1] }, 9: { groups: [2] } } }
      const request = { file, capacityBytes: gb }
      let rounds = 0
      for (let finished = false; !finished; rounds++) {
        let left = 1
        const killed = interceptTree(tree, {
          beforeWrite: (path) => {
            if (path !== '/edit-lock' && left-- === 0) throw new Error('killed')
            return Promise.resolve()
          },
        })
        finished = await importBuckets(killed, request).then(
          () => true,
          () => false,
        )
        const { shards, problems } = await readCluster(tree)
        expect(problems).toEqual([])
        expect(shards.size).toBe(finished ? 2 : 0)
        for (const { access } of shards.values()) expect(access).toBeTypeOf('object')
      }
      // Two sizes, two ACLs, the map.
      expect(rounds).toBe(5)
    })

    test('replans after a concurrent ACL write', async () => {
      await makeShard('1', ['1'])
      await write('/shard-acl-1', '{"acl":[]}')
      let interfered = 0
      const slow = interceptTree(tree, {
        beforeWrite: async (path) => {
          if (path !== '/shard-acl-1' || interfered++ > 0) return
          await tree.set(path, Buffer.from('{"acl":[],"owner":"photos"}'), 0)
        },
      })
      await importBuckets(slow, { file: { buckets: { 1: { groups: [1], acl: [mary] } } } })
      expect(await read('/shard-acl-1')).toMatchObject({ acl: [mary], owner: 'photos' })
    })

    test('reveals no token in any report or error', async () => {
      const file = { ...manualFile, admin: { acl: manualAcl } }
      const reports = [
        await importBuckets(tree, { file, capacityBytes: gb }, { dryRun: true }),
        await importBuckets(tree, { file }).catch((error: unknown) => error),
        await importBuckets(tree, { file, capacityBytes: gb }),
      ]
      for (const token of [readerToken, writerToken]) expect(JSON.stringify(reports)).not.toContain(token)
    })
  })
}
