// A refill reads its source in one direction, with large reads, whatever kinds of photos the source has.
import { setStoreUuid } from '@backpack/cluster-model'
import type { DiskFiles, Store } from '@backpack/store'
import { LocalCluster, type LocalClusterOptions } from '@backpack/test-cluster/local-cluster'
import { until } from '@backpack/test-cluster/until'
import { expect, onTestFinished, test } from 'vitest'
import { nodeDiskFiles } from '../../../store/src/engine/disk/disk-files.js'
import { hoursAgo } from './store-nodes.js'

const mebibyte = 1024 * 1024
/** The sweep must continue from one page of differences to the next. */
const repairLimits = { lookEveryMs: 20, sliceNamesMax: 100 }

/** Counts the reads of the source's volumes, and can hold back the syncs of the target. */
class WatchedDisks {
  sourcePath: string | undefined
  counts = { reads: 0, seeks: 0, bytes: 0, overlaps: 0, targetSyncs: 0 }
  beforeTargetSync: () => Promise<void> | undefined = () => undefined
  #head = ''
  #reading = 0

  readonly files: DiskFiles = {
    ...nodeDiskFiles,
    open: async (path, flags) => {
      const file = await nodeDiskFiles.open(path, flags)
      if (!path.endsWith('.volume')) return file
      const [read, dataSync] = [file.read.bind(file), file.dataSync.bind(file)]
      file.read = (buffer, position) => {
        if (this.sourcePath === undefined || !path.startsWith(this.sourcePath)) return read(buffer, position)
        this.counts.reads++
        this.counts.bytes += buffer.length
        if (this.#head !== `${path} ${position}`) this.counts.seeks++
        if (this.#reading++ > 0) this.counts.overlaps++
        this.#head = `${path} ${position + buffer.length}`
        return read(buffer, position).finally(() => this.#reading--)
      }
      file.dataSync = async () => {
        if (this.sourcePath !== undefined && !path.startsWith(this.sourcePath)) {
          this.counts.targetSyncs++
          await this.beforeTargetSync()
        }
        return dataSync()
      }
      return file
    },
  }
}

async function start({ clusterSecret }: Pick<LocalClusterOptions, 'clusterSecret'> = {}) {
  const disks = new WatchedDisks()
  const secret = clusterSecret === undefined ? {} : { clusterSecret }
  const store = { files: disks.files, durability: 'sync', maintenance: false, compactGraceMs: 0 } as const
  const cluster = await LocalCluster.start({ store, daemon: secret })
  for (const [id, node] of cluster.stores) await setStoreUuid(cluster.tree, id, node.store.uuid ?? '')
  const [source, target] = [cluster.store('1'), cluster.store('2')]
  /** The restart makes the source forget what is in the page cache. */
  const begin = async () => {
    disks.sourcePath = undefined
    await source.restart()
    disks.sourcePath = source.path
    disks.counts = { reads: 0, seeks: 0, bytes: 0, overlaps: 0, targetSyncs: 0 }
    return cluster.replicate({ ...secret, repairEveryMs: 50, repairLimits })
  }
  /** Checks every photo and tombstone on the target. */
  const refill = async () => {
    const replicator = await begin()
    await until(async () => (await replicator.stats()).repaired > 0, 'the repair has ended')
    const counts = { ...disks.counts, repaired: (await replicator.stats()).repaired }
    await replicator.close()
    const listed = await listingOf(source.store)
    expect(await listingOf(target.store)).toEqual(listed)
    for (const { name } of listed.filter(({ tombstone }) => !tombstone)) {
      const data = await target.read(name)
      expect(data?.equals(Buffer.alloc(data.length, name)), name).toBe(true)
    }
    return counts
  }
  return { disks, source, target, begin, refill }
}

async function listingOf(store: Store) {
  const pages = store.digestBucket({ beforeMs: 2 ** 48, bucket: '0-0', to: '99999999-15' })
  const entries = []
  for await (const page of pages) entries.push(...page)
  return entries.sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** By default, the order of the versions has nothing to do with that in the volumes. */
async function putAll(
  store: Store,
  sizes: readonly number[],
  versionAt = (at: number) => hoursAgo(2 + ((at * 37) % 500)),
) {
  const headers = { 'cache-control': 'max-age=5' }
  await Promise.all(
    sizes.map((size, at) =>
      store.put(`p${at}`, Buffer.alloc(size, `p${at}`), { version: versionAt(at), headers }),
    ),
  )
}

function repeated(times: number, ...sizes: number[]): number[] {
  return Array.from({ length: times }, () => sizes).flat()
}

test('small photos that share one version are read in one sweep', async () => {
  const { source, refill } = await start()
  const version = hoursAgo(9)
  await putAll(source.store, repeated(1_200, 15_000), () => version)
  const counts = await refill()
  expect(counts).toMatchObject({ seeks: 1, overlaps: 0, repaired: 1_200 })
  expect(counts.bytes / counts.reads).toBeGreaterThan(mebibyte)
})

test('large photos are read once and in one sweep, also if they must be signed', async () => {
  const { source, refill } = await start({ clusterSecret: 'the secret of this cluster' })
  await putAll(source.store, repeated(2, mebibyte + 1, 2 * mebibyte, 9 * mebibyte))
  const counts = await refill()
  expect(counts).toMatchObject({ seeks: 1, overlaps: 0, repaired: 6 })
  expect(counts.bytes / counts.reads).toBeGreaterThan(mebibyte)
})

test('photos in the trash cause no seeks, and tombstones share their syncs', async () => {
  const { source, refill } = await start()
  await putAll(source.store, repeated(20, 100_000, ...repeated(29, 15_000)))
  const deleted = Array.from({ length: 600 }, (_, at) => at).filter((at) => at % 30 > 0)
  await Promise.all(deleted.map((at) => source.store.delete(`p${at}`, { version: hoursAgo(1) })))
  const counts = await refill()
  expect(counts).toMatchObject({ seeks: 1, repaired: 600 })
  expect(counts.targetSyncs).toBeLessThan(30)
})

test('a volume in which compaction has mixed all kinds is read in one sweep', async () => {
  const { source, refill } = await start()
  const { store } = source
  const put = (name: string, size: number, hours: number) =>
    store.put(name, Buffer.alloc(size, name), { version: hoursAgo(hours) })
  for (let round = 0; round < 3; round++) {
    for (const size of [1_200_000, 50_000]) {
      for (const name of ['a', 'b', 'c']) await put(`${name} ${round} ${size}`, size, 9_000 - round)
      await store.delete(`b ${round} ${size}`, { version: hoursAgo(8_000) })
    }
  }
  const { volumes } = await store.compact({ garbageRatioMin: 0 })
  expect(volumes).toHaveLength(2)
  expect(await refill()).toMatchObject({ seeks: 1, overlaps: 0, repaired: 18 })
})

test('the source reads on while the target syncs, and after a restart only the rest is read', async () => {
  const { disks, source, target, begin, refill } = await start()
  await putAll(source.store, repeated(200, 100_000))
  let release = () => {}
  const held = new Promise<void>((resolve) => (release = resolve))
  onTestFinished(release)
  disks.beforeTargetSync = () => held
  const replicator = await begin()
  await until(() => disks.counts.bytes > 8 * mebibyte, 'the source has read ahead')
  await until(async () => (await target.store.stats()).bodyMemoryBytes > 5 * mebibyte, 'three batches wait')
  await replicator.close()
  release()
  await target.restart()
  const { length: present } = await listingOf(target.store)
  expect(present).toBeGreaterThan(0)
  const counts = await refill()
  expect(counts).toMatchObject({ seeks: 1, overlaps: 0, repaired: 200 - present })
  expect(counts.bytes).toBeLessThan((200 - present) * 101_000)
})
