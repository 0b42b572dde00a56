// @module-tag zookeeper
import { bootId, pidNamespace, startTicks } from '@backpack/system'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { changeCopyRecord, readCopyRecord } from '../src/copies/copy-record.js'
import { setBucketSettings } from '../src/edit/edit-buckets.js'
import { addServer } from '../src/edit/edit-cluster.js'
import { migrateConfiguration } from '../src/migrate-configuration.js'
import { closeAll, type Closer, openCluster } from '../src/open-cluster.js'
import type { ClusterTree } from '../src/tree/cluster-tree.js'
import { writeNode } from '../src/tree/write-node.js'
import { readCluster } from '../src/watch/watch-cluster.js'
import { useTreeBackend } from './tree-backends.js'

const bucket = { acl: [{ user: 'app', token: 'secret', flags: 2 }], grows: true, cors: [], createdAtMs: 5 }
const formerBuckets = {
  photos: {
    ...bucket,
    shards: [{ id: '1' }, { id: 'requires-backpack-1_2_0' }],
    quotaBytes: 1_000,
    hasObjectTags: true,
    requires: ['bucket-quota'],
  },
  format: { ...bucket, shards: [{ id: '1' }] },
}
const stores = {
  1: { shard: '1', state: 'current', revision: 1 },
  2: { shard: '1', state: 'outdated', revision: 2 },
}

const write = (tree: ClusterTree, path: string, json: object) =>
  writeNode(tree, path, Buffer.from(JSON.stringify(json)))
const textOf = async (tree: ClusterTree, path: string) => (await tree.get(path))?.data.toString()
const fileOf = (tree: ClusterTree, suffix = '') =>
  JSON.parse(readFileSync(tree.file!.path + suffix, 'utf8')) as {
    formatVersion: number
    nodes: Record<string, { text: string }>
  }
const copyOf = async (tree: ClusterTree) =>
  tree.file
    ? fileOf(tree, '.before-upgrade').nodes['/buckets-map']?.text
    : textOf(tree, '/before-upgrade/buckets-map')

describe.each(['file', 'zookeeper'] as const)('in a tree of the kind %s', (kind) => {
  const backend = useTreeBackend(kind)

  test('separate daemons lose a record that they have inherited, and have not kept', async () => {
    const tree = await openFormer()
    await write(tree, '/servers-map', { 1: { host: 'a', port: '1' }, 2: { host: 'b', port: '1' } })
    await migrateConfiguration(tree)
    expect((await readCopyRecord(tree)).stores).toEqual({})
  })

  /** A configuration as 1.7.0 writes it. */
  async function openFormer(epochOfSecond: object = { keepsCopies: true }): Promise<ClusterTree> {
    const tree = await backend.open()
    const local = { host: '127.0.0.1', port: '1', local: { directory: 'store-1', port: 1 } }
    await write(tree, '/servers-map', { 1: local, 2: { host: 'b', port: '1' } })
    await write(tree, '/shards-map', { 1: { nodes: ['1', '2'] } })
    await write(tree, '/shard-size-1', { capacity: 9, current: 0 })
    await write(tree, '/queue', { key: 'queue', servers: [] })
    await write(tree, '/buckets-map', formerBuckets)
    await write(tree, '/current-copies', { format: 1, revision: 2, reducedIn: 2, stores })
    await write(tree, '/lineage/1', { keepsCopies: true })
    await write(tree, '/lineage/2', epochOfSecond)
    if (tree.file) writeFileSync(tree.file.path, JSON.stringify({ ...fileOf(tree), formatVersion: 2 }))
    await tree.get('/')
    return tree
  }

  async function expectFormer(tree: ClusterTree): Promise<void> {
    expect(await textOf(tree, '/buckets-map')).toBe(JSON.stringify(formerBuckets))
    expect(await tree.get('/format')).toBeUndefined()
    if (tree.file) expect(fileOf(tree).formatVersion).toBe(2)
  }

  test('reading and the edits of 2013 leave the former formats', async () => {
    const tree = await openFormer()
    const { buckets, problems } = await readCluster(tree)
    expect(problems).toEqual([])
    expect([...buckets.keys()].sort()).toEqual(['format', 'photos'])
    expect(buckets.get('photos')).toMatchObject({ quotaBytes: 1_000, shards: [{ id: '1' }] })
    await setBucketSettings(tree, { name: 'photos', settings: { quotaBytes: 5 } }, { dryRun: true })
    await addServer(tree, { id: '3', url: 'http://c:1', ifExists: 'refuse' })
    await expectFormer(tree)
  })

  test('a migration that is killed after any write can be repeated, and keeps the copy', async () => {
    const tree = await openFormer()
    const before = await readCluster(tree)
    let kills = 0
    for (let isKilled = true; isKilled; kills++) {
      // Each attempt gets one write further, and that write takes effect.
      let writesLeft = kills
      const spies = (['set', 'create'] as const).map((method) => {
        const real = tree[method].bind(tree) as (...args: unknown[]) => Promise<never>
        return vi.spyOn(tree, method).mockImplementation(async (...args: unknown[]) => {
          const result = await real(...args)
          if (args[0] !== '/edit-lock' && writesLeft-- <= 0) throw new Error('killed')
          return result
        })
      })
      isKilled = await migrateConfiguration(tree).then(
        () => false,
        (error: Error) => error.message === 'killed' || Promise.reject(error),
      )
      for (const spy of spies) spy.mockRestore()
      expect((await readCluster(tree)).buckets).toEqual(before.buckets)
    }
    expect(kills).toBeGreaterThan(1)
    expect(await textOf(tree, '/buckets-map')).not.toMatch(/requires|hasObjectTags/)
    expect(JSON.parse((await textOf(tree, '/buckets-map'))!)).toMatchObject({ format: 2 })
    expect(await copyOf(tree)).toBe(JSON.stringify(formerBuckets))
    expect((await readCopyRecord(tree)).stores).toEqual(stores)
    if (tree.file) expect(fileOf(tree).formatVersion).toBe(3)
  })

  test('an edit of a bucket migrates first', async () => {
    const tree = await openFormer()
    await setBucketSettings(tree, { name: 'photos', settings: { quotaBytes: 5 } })
    expect((await readCluster(tree)).buckets.get('photos')?.quotaBytes).toBe(5)
    expect(await textOf(tree, '/format')).toBe('{"format":3}')
    expect(await copyOf(tree)).toBe(JSON.stringify(formerBuckets))
  })

  test('the record of current copies is discarded if 1.4.0 has run since', async () => {
    const tree = await openFormer({})
    await migrateConfiguration(tree)
    expect((await readCopyRecord(tree)).stores).toEqual({})
  })

  test.each([
    ['/daemons/old', '{"kind":"replicator","hostname":"two","pid":8}', 'Process 8 on two has protocol 1'],
    ['/model-readers/old', '{"hostname":"two","pid":8,"features":[]}', 'Process 8 on two has protocol 1'],
    ['/running-machines/old', '', 'A running machine has protocol 1'],
  ])('nothing changes while %s exists', async (path, text, message) => {
    const tree = await openFormer()
    await writeNode(tree, path, Buffer.from(text))
    await expect(migrateConfiguration(tree, { waitMs: 0 })).rejects.toThrow(message)
    const edit = setBucketSettings(tree, { name: 'photos', settings: { quotaBytes: 5 } }, { waitMs: 0 })
    await expect(edit).rejects.toMatchObject({ code: 'PROTOCOL_MISMATCH' })
    await expectFormer(tree)
  })

  test('a later format is refused', async () => {
    const tree = await openFormer()
    await write(tree, '/format', { format: 4 })
    await expect(migrateConfiguration(tree)).rejects.toThrow('A later version')
  })

  if (kind === 'zookeeper') {
    test('the record of current copies gets a format that keeps a returning machine from emptying it', async () => {
      const tree = await openFormer()
      const former = await textOf(tree, '/current-copies')
      await migrateConfiguration(tree)
      expect(await textOf(tree, '/before-upgrade/current-copies')).toBe(former)
      expect(await changeCopyRecord(tree, () => ({}))).toMatchObject({ format: 2, revision: 3 })
      for (const path of ['/format', '/current-copies']) await tree.remove(path)
      await migrateConfiguration(tree)
      expect(await readCopyRecord(tree)).toMatchObject({ format: 2, revision: 0 })
    })

    test('the migration waits for the session of a killed daemon', async () => {
      const tree = await openFormer()
      await write(tree, '/daemons/old', { hostname: 'two', pid: 8 })
      const children = vi.spyOn(tree, 'children')
      const migration = migrateConfiguration(tree)
      await expect.poll(() => children.mock.calls.length).toBeGreaterThan(3)
      await tree.remove('/daemons/old')
      await migration
      expect(await tree.get('/format')).toBeDefined()
    })
    return
  }

  test('nothing changes while a server that is still opening its disks holds the queue', async () => {
    const tree = await openFormer()
    const queue = join(tree.directory!, 'queue')
    mkdirSync(queue)
    onTestFinished(() => rmSync(queue, { recursive: true }))
    const lock = `${bootId()} ${pidNamespace()} ${startTicks(process.pid)}`
    writeFileSync(join(queue, `lock-${process.pid}-0123abcd`), lock)
    await expect(migrateConfiguration(tree)).rejects.toThrow(`Process ${process.pid} has protocol 1`)
    await expectFormer(tree)
  })

  test('an epoch that a command records before the migration is no trace of 1.4.0', async () => {
    const tree = await openFormer()
    await write(tree, '/lineage/2', { run: 'another' })
    await migrateConfiguration(tree)
    expect((await readCopyRecord(tree)).stores).toEqual(stores)
  })

  test('a daemon does not start beside one with another protocol number', async () => {
    const tree = await backend.open()
    await write(tree, '/daemons/later', { hostname: 'two', pid: 8, protocol: 3 })
    const closers: Closer[] = []
    await expect(openCluster({ cluster: tree }, closers)).rejects.toThrow('Process 8 on two has protocol 3')
    await closeAll(closers)
  })
})
