// A repair copies small photos in batches. The copies are the same as those that are made one by one.
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { until } from '@backpack/test-cluster/until'
import { LocalCluster, type LocalClusterOptions, versionOf } from '@backpack/test-cluster/local-cluster'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'

const repairsSoon = { repairEveryMs: 50, repairLimits: { lookEveryMs: 20 } }
const clusterSecret = 'the secret of this cluster'
const hourMs = 3_600_000
const headers = { 'cache-control': 'max-age=5', 'x-amz-meta-by': 'voil\u00c3\u00a0' }

/** Different photos, all on node 1. */
async function filledCluster(options: LocalClusterOptions = {}): Promise<[LocalCluster, string[]]> {
  const cluster = await LocalCluster.start(options)
  const { store } = cluster.store('1')
  const put = (name: string, data: Buffer, more = {}) =>
    store.put(name, data, { version: BigInt(`0x${versionOf(hourMs)}`), contentType: 'image/png', ...more })
  const names = Array.from({ length: 50 }, (_, at) => `folder/ü ${at}?`)
  await Promise.all(names.map((name, at) => put(name, patternBytes(at * 250))))
  await put('with-details', Buffer.from('x'), { headers, expiresAtMs: 4_000_000_000_000 })
  await put('large', patternBytes(2_000_000))
  await put('half', patternBytes(600_000))
  return [cluster, [...names, 'with-details', 'large', 'half']]
}

async function untilEqual(cluster: LocalCluster, names: readonly string[], to: string): Promise<void> {
  const { store } = cluster.store(to)
  await until(async () => (await store.head(names.at(-1) ?? '')) !== undefined, 'the last photo is there')
  await until(async () => {
    for (const name of names) if ((await store.head(name)) === undefined) return false
    return true
  }, 'all photos are there')
  const [from, there] = [cluster.store('1').store, store]
  for (const name of names) {
    const [given, copied] = [await from.get(name), await there.get(name)]
    const { location: _, ...info } = given!.info
    expect(copied?.info).toMatchObject(info)
    expect(copied?.data.equals(given!.data)).toBe(true)
  }
}

async function postsTo(cluster: LocalCluster, id: string): Promise<number> {
  const text = await (await fetch(`${cluster.store(id).url}/-/metrics`)).text()
  return Number(/^backpack_requests_total\{method="POST",status="200"\} (\d+)$/m.exec(text)?.[1] ?? 0)
}

async function putsTo(cluster: LocalCluster, id: string): Promise<number> {
  const text = await (await fetch(`${cluster.store(id).url}/-/metrics`)).text()
  return Number(/^backpack_requests_total\{method="PUT",status="201"\} (\d+)$/m.exec(text)?.[1] ?? 0)
}

test('a node without photos gets them in few requests', async () => {
  const [cluster, names] = await filledCluster()
  await cluster.replicate(repairsSoon)
  await untilEqual(cluster, names, '2')
  await expect.poll(() => postsTo(cluster, '2')).toBeGreaterThan(0)
  // Only the large one is sent singly.
  await expect.poll(() => putsTo(cluster, '2')).toBe(1)
})

test('a batch has at most 32 photos, because clients wait for it', async () => {
  const cluster = await LocalCluster.start()
  const { store } = cluster.store('1')
  const version = BigInt(`0x${versionOf(hourMs)}`)
  const names = Array.from({ length: 200 }, (_, at) => `${at}`)
  await Promise.all(names.map((name) => store.put(name, Buffer.from('x'), { version })))
  const read = vi.spyOn(store.batches.reads, 'read')
  await cluster.replicate(repairsSoon)
  await untilEqual(cluster, names, '2')
  expect(Math.max(...read.mock.calls.map(([requested]) => requested.length))).toBe(32)
})

test('photos are copied in batches if the stores require a cluster secret', async () => {
  const [cluster, names] = await filledCluster({ clusterSecret, daemon: { clusterSecret } })
  await cluster.replicate({ ...repairsSoon, clusterSecret })
  await untilEqual(cluster, names, '2')
  await expect.poll(() => putsTo(cluster, '2')).toBe(1)
})

test('what is damaged on the first node comes from another one', async () => {
  const [cluster, names] = await filledCluster({ shards: { '1': ['1', '2', '3'] } })
  const replicator = await cluster.replicate(repairsSoon)
  await untilEqual(cluster, names, '3')
  await untilEqual(cluster, names, '2')
  await replicator.close()
  const good = await cluster.read('1', names[40]!)
  const volume = join(cluster.store('1').path, 'volumes', '00000001.volume')
  const at = fs.readFileSync(volume).indexOf(patternBytes(40 * 250))
  const file = fs.openSync(volume, 'r+')
  fs.writeSync(file, 'damage', at + 5_000)
  fs.closeSync(file)
  await cluster.store('1').restart()
  await cluster.store('2').restartEmpty()
  await cluster.replicate(repairsSoon)
  await until(
    async () => (await cluster.store('2').store.head(names[40]!)) !== undefined,
    'it is there again',
  )
  expect(await cluster.read('2', names[40]!)).toEqual(good)
})
