// Writes five years of uploads and deletes to the disks of a stopped server, with a thread for each shard.
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isMainThread, Worker, workerData } from 'node:worker_threads'
import { crc32 } from 'node:zlib'
import { range } from '../lists.mjs'
import { loadEngineParts } from '../store/engine/build-parts.mjs'
import { bodyOf, hex16, isDeleted, keyOf, shardOf, uploadCount } from './photos.mjs'

/** @typedef {{ shape: import('./photos.mjs').Shape, disks: string[], partsPath: string }} Target */

const dayMs = 86_400_000
const ageMs = { firstUpload: 5 * 365 * dayMs, lastUpload: 3 * dayMs, releasedTombstones: 10 * dayMs }
/** About as many as a volume has with photos of 200 KB. So the server has as many files as a real site. */
const volumeNeedles = 18_000
/** A photo is deleted when this fraction of the site has been uploaded after it. */
const lifeRatio = 0.01

/** The server must have run once. @param {Target & { directory: string }} site */
export async function fillDisks({ shape, directory, disks, partsPath }) {
  const firstAtMs = Date.now() - ageMs.firstUpload
  const namespace = loadEngineParts(partsPath).oldServer.backdateBucket(directory, firstAtMs - dayMs)
  const workers = range(shape.shards).map((shard) => {
    const own = disks.slice(shard * shape.copies, (shard + 1) * shape.copies)
    const fill = { shape, disks: own, partsPath, shard, namespace, firstAtMs }
    return new Worker(new URL(import.meta.url), { workerData: { fill } })
  })
  await Promise.all(workers.map((worker) => once(worker, 'exit')))
}

/** @param {Target & { shard: number, namespace: string, firstAtMs: number }} order */
function fillShard({ shape, disks, partsPath, shard, namespace, firstAtMs }) {
  const { contentOf, VolumeBuilder } = loadEngineParts(partsPath)
  const safeBeforeMs = firstAtMs + ageMs.firstUpload - ageMs.releasedTombstones
  for (const disk of disks) {
    for (const index of ['names', 'changes']) rmSync(join(disk, index), { recursive: true, force: true })
    // The regular comparisons of an old server have come this far.
    writeFileSync(join(disk, 'tombstones.json'), JSON.stringify({ safeBeforeMs }))
  }
  // Uploads that arrive seconds apart get an index block each.
  const begin = () => disks.map((disk) => new VolumeBuilder(disk, 1))
  let volumes = begin()
  let needles = 0
  /** @param {number} number @param {number} atMs @param {ReturnType<typeof contentOf>} [content] */
  const add = (number, atMs, content) => {
    for (const volume of volumes) volume.add({ name: `-/b/${namespace}/${keyOf(number)}`, atMs, content })
    if (++needles % volumeNeedles !== 0) return
    for (const volume of volumes) volume.close()
    volumes = begin()
  }
  const uploads = uploadCount(shape)
  const life = Math.ceil(lifeRatio * uploads)
  const stepMs = Math.floor((ageMs.firstUpload - ageMs.lastUpload) / uploads)
  for (let number = 0; number < uploads + life; number++) {
    const atMs = firstAtMs + Math.min(number, uploads) * stepMs + Math.max(0, number - uploads)
    if (isDeleted(number - life) && shardOf(shape, number - life) === shard) add(number - life, atMs - 1)
    if (number >= uploads || shardOf(shape, number) !== shard) continue
    const body = bodyOf(shape, number)
    const checksum = crc32(body)
    const etag = `${hex16(checksum >>> 16)}${hex16(checksum)} ${hash('md5', body)}`
    add(number, atMs, contentOf(body, 'image/jpeg', { etag }))
  }
  for (const volume of volumes) volume.close()
}

if (!isMainThread && workerData?.fill !== undefined) fillShard(workerData.fill)
