// The history of real shards, as the trash listing shows it.
import { msOfVersion } from '@backpack/protocol'
import { compactWithGarbage } from '@backpack/test-cluster/compact-with-garbage'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import type { Bucket, TrashEntry, TrashOptions } from '../../../../src/core/index.js'
import { bucketCluster, uploadOf } from '../../bucket/bucket-cluster.js'

const keepDeletedMs = 3_600_000
const storeOptions = { keepDeletedMs, compactGraceMs: 0 }
const bytes = (text: string) => Buffer.from(text)

async function trashOf(bucket: Bucket, options?: TrashOptions): Promise<TrashEntry[]> {
  const entries: TrashEntry[] = []
  for await (const entry of await bucket.listTrash(options)) entries.push(entry)
  return entries
}

async function summaryOf(bucket: Bucket, options?: TrashOptions): Promise<string[]> {
  const entries = await trashOf(bucket, options)
  return entries.map(
    ({ name, sizeBytes, deleted }) => `${name} ${sizeBytes} ${deleted ? 'deleted' : 'overwritten'}`,
  )
}

test.each([
  { clusterSecret: 'the secret of this cluster', historyBytesMax: 1 },
  { clusterSecret: undefined, historyBytesMax: 2 ** 27 },
])(
  'deletions and overwrites in several shards are listed in order: %j',
  async ({ clusterSecret, historyBytesMax }) => {
    const { photos, setWritable, nodes } = await bucketCluster({
      storeOptions,
      limits: { historyBytesMax },
      options: { clusterSecret },
      daemonOptions: clusterSecret === undefined ? {} : { clusterSecret },
    })
    await setWritable('2', false)
    const first = await photos.put('a/moved', bytes('1'))
    for (const name of ['😀', '\uffff', 'a/kept', 'b\n%+']) await photos.put(name, bytes('22'))
    const { upload, parts } = await uploadOf(photos, 'a/parts', ['he', 'llo'])
    await photos.uploads.complete(upload, parts)
    await setWritable('2', true)
    await setWritable('1', false)
    const second = await photos.put('a/moved', bytes('333'))
    await setWritable('1', true)
    for (const name of ['😀', '\uffff', 'a/parts', 'b\n%+', 'a/moved']) await photos.delete(name)
    const all = [
      'a/moved 3 deleted',
      'a/moved 1 overwritten',
      'a/parts 5 deleted',
      'b\n%+ 2 deleted',
      '\uffff 2 deleted',
      '😀 2 deleted',
    ]
    expect(await summaryOf(photos)).toEqual(all)
    for (const { store } of nodes.values()) await compactWithGarbage(store)
    expect(await summaryOf(photos)).toEqual(all)
    expect(await summaryOf(photos, { after: 'a/parts' })).toEqual(all.slice(3))
    const replacedAtMs = second.modifiedAtMs
    expect(await summaryOf(photos, { prefix: 'a/m', sinceMs: replacedAtMs })).toEqual(all.slice(0, 1))
    expect((await trashOf(photos))[1]).toEqual({
      ...{ name: 'a/moved', version: first.version, sizeBytes: 1, modifiedAtMs: first.modifiedAtMs },
      ...{ replacedAtMs, deleted: false, restorableUntilMs: replacedAtMs + keepDeletedMs },
    })
  },
)

test('an overwrite is found although no node has both versions', async () => {
  const { photos, node } = await bucketCluster({ nodesPerShard: [2], storeOptions })
  const { version } = await photos.put('other', bytes('other'))
  const later = (ms: number) => BigInt(`0x${version}`) + (BigInt(ms) << 16n)
  await node('11').store.put('-/b/photos/cat', bytes('old'), { version: later(1) })
  await node('12').store.put('-/b/photos/cat', bytes('newer'), { version: later(3) })
  expect(await summaryOf(photos, { sinceMs: msOfVersion(version) + 2 })).toEqual(['cat 3 overwritten'])
})

test('tagging records its time for the stores alone, and leaves nothing in the trash', async () => {
  const { photos, coordinator, node } = await bucketCluster({ nodesPerShard: [1], storeOptions })
  const { port } = await coordinator.listenS3({ host: '127.0.0.1', port: 0 })
  const url = `http://127.0.0.1:${port}/photos/cat`
  const { modifiedAtMs } = await photos.put('cat', bytes('cat'))
  await until(() => Date.now() > modifiedAtMs, 'a millisecond has passed')
  const body = '<Tagging><TagSet><Tag><Key>k</Key><Value>v</Value></Tag></TagSet></Tagging>'
  expect((await fetch(`${url}?tagging`, { method: 'PUT', body })).status).toBe(200)
  const stored = await node('11').store.head('-/b/photos/cat')
  const [ofVersion, taggedAtMs] = (stored?.headers?.['x-amz-meta-backpack-tagged'] ?? '')
    .split(' ')
    .map(Number)
  expect(ofVersion).toBe(modifiedAtMs)
  expect(taggedAtMs).toBeGreaterThan(modifiedAtMs)
  expect([...(await fetch(url, { method: 'HEAD' })).headers.keys()].join()).not.toContain('tagged')
  await expect(
    photos.put('dog', bytes('dog'), { headers: { 'x-amz-meta-backpack-tagged': '1 2' } }),
  ).rejects.toMatchObject({ code: 'HEADERS_INVALID' })
  expect(await summaryOf(photos)).toEqual([])
  await photos.delete('cat')
  expect(await summaryOf(photos)).toEqual(['cat 3 deleted'])
})

test('a sibling stands in for a stopped node, but nothing for a stopped shard', async () => {
  const { photos, stop } = await bucketCluster({
    nodesPerShard: [2],
    storeOptions,
    limits: { historyBytesMax: 1 },
  })
  for (const name of ['a', 'b', 'c']) {
    await photos.put(name, bytes(name))
    await photos.delete(name)
  }
  const names: string[] = []
  for await (const { name } of await photos.listTrash()) if (names.push(name) === 1) await stop('11')
  expect(names).toEqual(['a', 'b', 'c'])
  await stop('12')
  await expect(photos.listTrash()).rejects.toMatchObject({ code: 'NODES_AWAY' })
})

test('invalid options and an aborted signal are rejected', async () => {
  const { photos } = await bucketCluster({ nodesPerShard: [1] })
  for (const options of [{ sinceMs: Number.NaN }, { prefix: '\ud800' }, { after: 'a'.repeat(1_025) }])
    await expect(photos.listTrash(options)).rejects.toMatchObject({ code: 'INVALID_OPTIONS' })
  await expect(photos.listTrash({ signal: AbortSignal.abort(new Error('enough')) })).rejects.toThrow('enough')
})
