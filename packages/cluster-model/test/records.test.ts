import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import * as z from 'zod'
import {
  changeBackupRecords,
  changeNode,
  FileTree,
  findUnreadableRecords,
  jsonCodec,
  migrateRecords,
  readBackupRecords,
  readCarriedRecords,
  readNode,
  readSubtree,
  writeNode,
} from '../src/index.js'

const openTree = () => FileTree.open({ path: join(temporaryDirectory(), 'cluster.json') })

test('changeNode() keeps what others write between its read and its write', async () => {
  await using tree = await openTree()
  const codec = jsonCodec(z.array(z.string()))
  const rivals = ['created', 'changed']
  await changeNode(tree, '/folder/list', codec, async (list = []) => {
    const rival = rivals.shift()
    if (rival !== undefined) await writeNode(tree, '/folder/list', codec.encode([...list, rival]))
    return [...list, 'own']
  })
  expect(await readNode(tree, '/folder/list', codec)).toEqual(['created', 'changed', 'own'])
})

test('an unreadable /backups is reported and never overwritten, and the empty one of 1.5.0 is healthy', async () => {
  await using tree = await openTree()
  await writeNode(tree, '/backups', Buffer.alloc(0))
  expect([await readBackupRecords(tree), await findUnreadableRecords(tree)]).toEqual([[], []])
  await writeNode(tree, '/backups', Buffer.from('{"format":2}'))
  await expect(changeBackupRecords(tree, () => [{ target: '/b', succeededAtMs: 1 }])).rejects.toMatchObject({
    code: 'MODEL_INVALID',
  })
  expect(await findUnreadableRecords(tree)).toMatchObject([{ path: '/backups' }])
})

test('a repeated migration removes what has ended since, and copies no ephemeral znode', async () => {
  await using source = await openTree()
  await using target = await openTree()
  await writeNode(target, '/pending-events/ended', Buffer.from('{}'))
  for (const path of ['/pending-events/open', '/backups']) await writeNode(source, path, Buffer.from('{}'))
  await source.create('/pending-events/open.running', Buffer.alloc(0), { ephemeral: true })
  await migrateRecords({ source, target, isMember: false })
  expect((await readSubtree(target, '/pending-events')).map(([path]) => path)).toEqual([
    '/pending-events',
    '/pending-events/open',
  ])
  expect(await target.get('/backups')).toBeUndefined()
})

test('a backup omits obsolete records, for which 1.3.0 would refuse it', async () => {
  await using tree = await openTree()
  const write = (path: string, fields: object) =>
    writeNode(tree, path, Buffer.from(JSON.stringify({ format: 1, ...fields })))
  await writeNode(tree, '/buckets-map', Buffer.from('{}'))
  await write('/origin-progress/ended', { entriesMax: 3 })
  await write('/mass-deletions/old', { bucket: 'a', settledUntilMs: 1 })
  await write('/private-uploads', { uploads: [{ namespace: 'a', key: 'a', uploadedAtMs: 1 }] })
  expect(await readCarriedRecords(tree, 'restore')).toEqual({})
  const kept = {
    '/mass-deletions/ignored': { bucket: 'a', settledUntilMs: 1, isIgnored: true },
    '/mass-deletions/recent': { bucket: 'a', settledUntilMs: Date.now() },
    '/mass-deletions/unreadable': { format: 2 },
    '/private-uploads': { format: 2 },
  }
  for (const [path, fields] of Object.entries(kept)) await write(path, fields)
  expect(Object.keys(await readCarriedRecords(tree, 'restore')).sort()).toEqual([
    '/mass-deletions',
    ...Object.keys(kept),
  ])
})
