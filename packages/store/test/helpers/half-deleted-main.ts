// Fills a store with small photos, deletes every second one and compacts. Reports the cost, as JSON. It runs in a process of its own,
// so that its memory can be measured.
import { statSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { type DiskFiles, Store } from '../../src/index.js'
import { unsyncedFiles } from './unsynced-files.js'

export interface HalfDeletedOrders {
  readonly path: string
  readonly photos: number
}

export interface HalfDeleted {
  readonly diskBytes: { readonly full: number; readonly compacted: number }
  /** Of the compaction. */
  readonly diskCalls: number
  readonly ms: { readonly fill: number; readonly delete: number; readonly compact: number }
  /** The total CPU time. */
  readonly cpuMs: number
  readonly peakBytes: number
  /** After a restart. */
  readonly names: number
  readonly wrongPhotos: number
}

const atOnce = 1_000
const photoBytes = 400
/** One in this many is read back. */
const sampleEvery = 50

let diskCalls = 0
const countingFiles: DiskFiles = {
  ...unsyncedFiles,
  async open(path, flags) {
    const file = await unsyncedFiles.open(path, flags)
    const counted = <Args extends unknown[], Result>(call: (...args: Args) => Result) => {
      return (...args: Args): Result => {
        diskCalls++
        return call(...args)
      }
    }
    return { ...file, read: counted(file.read), write: counted(file.write), dataSync: counted(file.dataSync) }
  },
}

async function each(photos: number, step: number, work: (name: string) => Promise<unknown>): Promise<number> {
  const startedAtMs = performance.now()
  for (let from = 0; from < photos; from += atOnce * step) {
    const numbers = Array.from({ length: atOnce }, (_, at) => from + at * step)
    await Promise.all(numbers.filter((number) => number < photos).map((number) => work(`photo ${number}`)))
  }
  return performance.now() - startedAtMs
}

function bodyOf(name: string): Buffer {
  return Buffer.alloc(photoBytes, `${name} `)
}

async function bytesIn(path: string): Promise<number> {
  const files = await readdir(join(path, 'volumes'))
  return files.reduce((sum, file) => sum + statSync(join(path, 'volumes', file)).size, 0)
}

async function run({ path, photos }: HalfDeletedOrders): Promise<HalfDeleted> {
  const volumeBytesMax = 64 * 1024 * 1024
  const usual = { path, reserveBytes: 0, compactGraceMs: 0, volumeBytesMax, files: countingFiles }
  const options = { ...usual, standalone: true }
  const filled = await Store.open(options)
  const fill = await each(photos, 1, (name) => filled.put(name, bodyOf(name)))
  // The index logs are complete only then.
  await filled.close()
  const full = await bytesIn(path)
  const store = await Store.open(options)
  const deleted = await each(photos, 2, (name) => store.delete(name))
  const callsBefore = diskCalls
  const startedAtMs = performance.now()
  // The first one removes the photos, the second one their tombstones.
  for (let time = 0; time < 2; time++) await store.compact({ garbageRatioMin: 0.01 })
  const compact = performance.now() - startedAtMs
  const calls = diskCalls - callsBefore
  await store.close()
  const compacted = await bytesIn(path)
  const again = await Store.open(options)
  const { keyMap } = await again.stats()
  let wrongPhotos = 0
  for (let number = 0; number < photos; number += sampleEvery / 2 + 1) {
    const name = `photo ${number}`
    const data = (await again.get(name))?.data
    const isRight = number % 2 === 0 ? data === undefined : data?.equals(bodyOf(name)) === true
    if (!isRight) wrongPhotos++
  }
  await again.close()
  const { user, system } = process.cpuUsage()
  return {
    diskBytes: { full, compacted },
    diskCalls: calls,
    ms: { fill, delete: deleted, compact },
    cpuMs: (user + system) / 1000,
    peakBytes: process.resourceUsage().maxRSS * 1024,
    names: keyMap.names,
    wrongPhotos,
  }
}

const [orders = ''] = process.argv.slice(2)
console.log(JSON.stringify(await run(JSON.parse(orders) as HalfDeletedOrders)))
