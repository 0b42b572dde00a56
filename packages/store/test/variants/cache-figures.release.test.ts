// Measures the figures of docs/design/formats/variants.md. `--silent=false` shows them.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { createHash } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'
import { nodeDiskFiles } from '../../src/engine/disk/disk-files.js'
import { needleKinds } from '../../src/engine/volume/needle-format.js'
import { Volume } from '../../src/engine/volume/volume.js'
import { openIndexed } from '../changes/indexed-store.js'
import { openStore } from '../helpers/open-store.js'
import { addVariant } from './with-variants.js'

const memory = { reserve: () => true, take: (bytes: number) => Buffer.alloc(bytes) }
const sizesBytesMax = 2 ** 40

/** A stopped store whose variants have real index logs, and holes for needles. */
async function storeWith({ volumes, count }: { volumes: number; count: number }): Promise<string> {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  const photos = await Promise.all(
    Array.from({ length: 500 }, async (_, at) => {
      const name = `albums/2026/photo-${at}.jpg`
      return { name: Buffer.from(name), version: (await store.put(name, Buffer.from('photo'))).version }
    }),
  )
  await store.close()
  mkdirSync(join(path, 'sizes'))
  const record = {
    ...photos[0]!,
    kind: needleKinds.derived,
    offsetBytes: 0,
    lengthBytes: 4096,
    dataLength: 3900,
    dataChecksum: 0,
    detailsChecksum: 0,
    contentTypeLength: 0,
    expirySeconds: 0,
    tombstone: false,
    damage: false,
  }
  for (let number = 1; number <= volumes; number++) {
    const volume = await Volume.create(nodeDiskFiles, join(path, 'sizes'), {
      volumeId: 2 * number,
      storeId: 1,
    })
    record.offsetBytes = volume.file.committedBytes
    for (let left = count / volumes; left > 0; left -= photos.length) {
      for (const { name, version } of photos) {
        record.name = name
        record.version = version
        volume.index.append(record)
        record.offsetBytes += record.lengthBytes
      }
      record.detailsChecksum++
      await volume.index.flush(record.offsetBytes)
    }
    await volume.file.file.truncate(record.offsetBytes)
    await volume.close(0)
  }
  return path
}

async function cpuMsOf(work: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage()
  await work()
  const { user, system } = process.cpuUsage(before)
  return Math.round((user + system) / 1000)
}

async function usedMemory(): Promise<NodeJS.MemoryUsage> {
  setFlagsFromString('--expose-gc')
  for (let round = 0; round < 2; round++) {
    runInNewContext('gc()')
    await delay(100)
  }
  return process.memoryUsage()
}

test('the hit ratio under a Zipf load, with room for a tenth of the variants', async () => {
  const [count, requests] = [4_000, 16_000]
  const store = await openStore({ sizesBytesMax: (count / 10) * 4096 })
  const variant = await addVariant(store, 'cat.jpg', 10)
  let total = 0
  const sums = Array.from({ length: count }, (_, rank) => (total += 1 / (rank + 1)))
  let [hits, popularMisses] = [0, 0]
  for (let at = -2_000; at < requests; at++) {
    const drawn = (createHash('sha256').update(String(at)).digest().readUInt32LE() / 2 ** 32) * total
    const rank = sums.findIndex((sum) => sum >= drawn)
    const key = String(rank)
    const isHit = (await store.variants.readWithOriginal(variant.name, key, memory)) !== undefined
    if (!isHit) await store.sizes.put({ ...variant, key }, variant.data)
    if (at < 0) continue
    if (isHit) hits++
    else if (rank < 10) popularMisses++
  }
  console.log({ hitRatio: hits / requests, popularMisses })
  expect(popularMisses).toBeLessThan(50)
})

test('the start, the memory and a miss with millions of variants', async () => {
  const count = 6_000_000
  const path = await storeWith({ volumes: 300, count })
  const before = await usedMemory()
  const store = await openStore({ path, sizesBytesMax })
  const readyMs = await cpuMsOf(() => store.sizes.open({ name: 'none', version: 1n, key: 'a' }))
  const remainingMs = await cpuMsOf(() => until(() => store.sizes.stats(0).count === count, 'all are loaded'))
  const after = await usedMemory()
  const heapEach = (after.heapUsed - before.heapUsed) / count
  const otherEach = (after.arrayBuffers - before.arrayBuffers) / count
  const missesMs = await cpuMsOf(async () => {
    for (let at = 0; at < 5_000; at++) await store.variants.readWithOriginal(String(at), 'a', memory)
  })
  console.log({ readyMs, remainingMs, heapEach, otherEach, missUs: missesMs / 5 })
  expect(heapEach).toBeLessThan(2)
  expect(otherEach).toBeLessThan(28)
})

test('a full sweep costs far less once the originals have been looked up', async () => {
  const count = 320_000
  const store = await openIndexed({ path: await storeWith({ volumes: 32, count }), sizesBytesMax })
  const sweep = async () => (1000 * (await cpuMsOf(() => store.sizes.compact({ dryRun: true })))) / count
  const [firstUs, laterUs] = [await sweep(), await sweep()]
  console.log({ firstUs, laterUs })
  expect(laterUs).toBeLessThan(firstUs / 2)
})
