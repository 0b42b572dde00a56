// Listings while the stores have not yet read the attributes of their old photos.
import { formatChecksum, crc32 } from '@backpack/protocol'
import { HttpNodeClient } from '@backpack/store-client'
import type { PeriodicJob } from '@backpack/system'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Core } from '../../../../src/core/index.js'
import { bucketCluster } from '../bucket-cluster.js'

function stopFills(): void {
  const stopFill = (job: unknown) => {
    if ((job as PeriodicJob).status.name === 'name-attributes') void (job as PeriodicJob).close()
  }
  subscribe('backpack:job', stopFill)
  onTestFinished(() => void unsubscribe('backpack:job', stopFill))
}

test('listings and uploads look up pending attributes, unless a sibling has them, and the counts do not', async () => {
  stopFills()
  const { nodes, coordinator, stop, restart } = await bucketCluster({ nodesPerShard: [2] })
  const core = coordinator.core as Core
  const photos = core.bucket('photos')
  const data = Buffer.from('photo')
  const checksum = formatChecksum(crc32(data))
  const version = BigInt(Date.now() - 86_400_000) << 16n
  const wanted = Array.from({ length: 210 }, (_, at) => ({
    name: String(1_000 + at),
    sizeBytes: data.length,
    attributes: { etag: `imported-${at}`, modifiedAtMs: 1_000 + at },
  }))
  for (const { store } of nodes.values()) {
    await store.list()
    for (const { name, attributes } of wanted) {
      const headers = {
        'x-amz-meta-backpack-etag': `${checksum} ${attributes.etag}`,
        'x-amz-meta-backpack-modified': `${checksum} ${attributes.modifiedAtMs}`,
      }
      await store.put(`-/b/photos/${name}`, data, { version, headers })
    }
    await store.list()
  }
  const upload = await photos.uploads.begin('large')
  const part = { attributes: { etag: 'of-the-part' } }
  await photos.uploads.putPart({ ...upload, number: 1 }, data, part)
  const lookups = vi.spyOn(HttpNodeClient.prototype, 'peek')
  onTestFinished(() => lookups.mockRestore())
  const lookedUp = () =>
    new Set(lookups.mock.calls.map(([, name]) => name).filter((name) => /\/1[12]\d\d$/.test(name))).size
  for (const [at, { id, path }] of [...nodes.values()].entries()) {
    await stop(id)
    rmSync(join(path, 'names'), { recursive: true })
    await restart(id)
    expect((await photos.list()).photos).toMatchObject(wanted)
    expect(lookedUp()).toBe(at === 0 ? 0 : 110)
  }
  lookups.mockClear()
  await expect
    .poll(async () => (await core.usage()).get('photos'))
    .toMatchObject({ objects: 210, bytes: 1_050 })
  expect(lookedUp()).toBe(0)
  expect(await photos.uploads.parts(upload)).toMatchObject([part])
})

test.each([
  { state: 'unreadable', count: 2 },
  { state: 'pending', count: 210 },
])('$state attributes are looked up, and a damaged photo does not fail the listing', async ({ count }) => {
  stopFills()
  const { nodes, coordinator, stop, restart } = await bucketCluster({ nodesPerShard: [1] })
  const photos = (coordinator.core as Core).bucket('photos')
  const { id, path, store } = [...nodes.values()][0]!
  const data = Buffer.from('photo')
  const version = BigInt(Date.now() - 86_400_000) << 16n
  const headers = { 'x-amz-meta-backpack-etag': `${formatChecksum(crc32(data))} imported` }
  const put = (at: number) => store.put(`-/b/photos/${1_000 + at}`, data, { version, headers })
  await Promise.all(Array.from({ length: count }, (_, at) => put(at)))
  await stop(id)
  const volume = join(path, 'volumes/00000001.volume')
  const sound = readFileSync(volume, 'latin1')
  writeFileSync(volume, sound.replace(/(photos\/1000[^]*?)imported/, '$1IMPORTED'), 'latin1')
  rmSync(join(path, 'names'), { recursive: true, force: true })
  await restart(id)
  const etags = async () => (await photos.list({ limit: 2 })).photos.map(({ attributes }) => attributes?.etag)
  expect(await etags()).toEqual([undefined, 'imported'])
  writeFileSync(volume, sound, { encoding: 'latin1', flag: 'r+' })
  expect(await etags()).toEqual(['imported', 'imported'])
})
