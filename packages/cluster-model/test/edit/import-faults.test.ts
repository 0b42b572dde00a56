// A bucket file with several kinds of mistakes: errors in the file and conflicts with the model are reported together.
import { beforeEach, describe, expect, test } from 'vitest'
import { addServer, addShard, importBuckets, initCluster } from '../../src/edit/edit-cluster.js'
import type { ClusterTree } from '../../src/tree/cluster-tree.js'
import { dumpTree, useTreeBackend } from '../tree-backends.js'

describe('a bucket file with mistakes', () => {
  const backend = useTreeBackend('file')
  let tree: ClusterTree

  beforeEach(async () => {
    tree = await backend.open()
    await initCluster(tree, { queueKey: 'q', queueServers: [] })
    for (const id of ['1', '2', '3'])
      await addServer(tree, { id, url: `http://h${id}:1`, ifExists: 'refuse' })
    await addShard(tree, { id: 'a', nodes: ['1'], capacityBytes: 1, ifExists: 'refuse' })
  })

  test('is refused, also listing the model conflicts of its well-formed buckets', async () => {
    const before = await dumpTree(tree)
    const file = {
      generic: { acl: [{ user: 'u', token: 'hush hush', flags: 9 }] },
      buckets: {
        a: { groups: [2] },
        b: { groups: [99] },
        c: { groups: [98], max_size: 5 },
        'd/e': { groups: [97] },
        __proto__: { groups: [96] },
      },
      admin: { acl: 'hush hush' },
    }
    const error: unknown = await importBuckets(tree, { file, capacityBytes: 5 }).catch(
      (thrown: unknown) => thrown,
    )
    expect(error).toMatchObject({
      code: 'EDIT_REFUSED',
      details: {
        reasons: [
          'generic.acl.0.flags: must be a sum of 1, 2 and 4',
          'buckets.c: Unrecognized key: "max_size"; did you mean max-size?',
          'buckets.d/e: must be 1 to 32 letters, digits, - or _',
          'admin.acl: Invalid input: expected array, received string',
          'Shard a has stores 1, the file says 2: correct the file, or update the shard',
          'There is no store "99"; there are 1,2,3',
        ],
      },
    })
    expect((error as Error).message).not.toContain('hush')
    expect(await dumpTree(tree)).toEqual(before)
  })

  test.each([null, 'x', { buckets: [] }, { buckets: null }, { buckets: { a: null } }])(
    'that is %j is refused',
    async (file) => {
      await expect(importBuckets(tree, { file })).rejects.toMatchObject({ code: 'EDIT_REFUSED' })
    },
  )
})
