// A contender on its disks, filled with photos: the requests for them, and how it is made to forget them.
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { range } from '../lists.mjs'
import { blobBody, blobName } from '../store/blobs.mjs'
import { listFiles } from '../store/measure/memory.mjs'
import { readCpu } from '../store/measure/process-cpu.mjs'
import { mountDisks } from './disks.mjs'
import { sendAll } from './load.mjs'
/** @import { Scope, Session } from '../types.js' */
/** @import { Call } from './load.mjs' */

const clientsPerDisk = 16
const warmUpPhotosPerShard = 50
const fillRoundsMax = 30
/** Until Node has compiled the code of a request, that costs several times the CPU. */
const warmUpRounds = 6

/** @typedef {Awaited<ReturnType<typeof startSubject>>} Subject */

/** @param {Session & { checkout: string, photos: number, readsPerSecond: number, runs: number }} context @param {import('./contenders.mjs').Kind} kind @param {Scope} scope */
export async function startSubject({ work, pool, checkout, photos, readsPerSecond, runs }, kind, scope) {
  const paths = range(kind.shards * kind.copies, 1).map((number) => join(work, `${kind.diskName}-${number}`))
  const disks = mountDisks(paths, scope)
  let running = await disks.inGroup(() => kind.start({ work, checkout, paths }, scope))
  const isSigned = kind.role !== 'files'
  const target = () => ({ port: running.port, isSigned })
  const clients = clientsPerDisk * paths.length

  /** A bucket has one flat folder, and nginx two levels of folders. @param {number} number */
  const nameOf = (number) =>
    isSigned ? `small/${hash('md5', `${number}`).slice(0, 16)}.jpg` : blobName(number)
  /** @param {number} number @returns {Call} */
  const get = (number) => ({
    method: 'GET',
    name: nameOf(number),
    isRight: (body) => body.equals(blobBody(pool, number)),
  })
  let uploadCount = 0
  /** Uploads with new names. @param {number} count @returns {Generator<Call>} */
  function* uploads(count) {
    for (let left = count; left > 0; left--) {
      const number = uploadCount++
      yield { method: 'PUT', name: nameOf(number), body: blobBody(pool, number) }
    }
  }

  /**
   * Returns the numbers of `photos` photos of each shard. Placement prefers the shards that have just written fastest, so a short fill
   * gives some several times as many photos as others. Requests for all of them would leave the other disks idle.
   */
  async function fillEvenly() {
    for (let round = 0; round < fillRoundsMax; round++) {
      await sendAll(target(), uploads(photos * kind.shards), 32)
      if (kind.shards === 1) return range(photos)
      const byShard = paths
        .filter((_, at) => at % kind.copies === 0)
        .map(indexedNames)
        .map((names) => range(uploadCount).filter((number) => names.has(nameOf(number))))
      if (byShard.every(({ length }) => length >= photos))
        return byShard.flatMap((own) => shuffled(own).slice(0, photos))
    }
    throw new Error('a shard got too few photos')
  }

  const numbers = shuffled(await fillEvenly())
  const warmUps = numbers.splice(0, warmUpPhotosPerShard * kind.shards).map(get)

  /** Does nothing to a rival. @param {() => unknown} [whileStopped] */
  async function restart(whileStopped) {
    const start = await running.stop?.()
    await whileStopped?.()
    if (start !== undefined) running = await disks.inGroup(start)
  }
  const warmUp = () => sendAll(target(), warmUps.values(), clients)
  const emptyCache = () => disks.emptyCache(kind.hasFilePerPhoto)

  return {
    ...kind,
    work,
    checkout,
    scope,
    disks,
    clients,
    photos,
    readsPerSecond,
    runs,
    /** The CPU time of the server so far, if its processes are known. */
    cpuUs: () => running.pids && readCpu(running.pids).totalUs,
    target,
    uploads,
    restart,
    warmUp,
    emptyCache,
    /** A GET for each photo that the warm-up does not read, in a new order. */
    gets: () => shuffled(numbers).map(get),
    /** Afterwards neither the server nor the kernel remembers a photo. */
    async forget() {
      await restart()
      for (let round = 0; round < warmUpRounds; round++) await warmUp()
      await disks.untilQuiet()
      await emptyCache()
    },
  }
}

/** The names in the index logs of a store. The last second of uploads may be missing. @param {string} path */
function indexedNames(path) {
  const logs = listFiles(path).filter((file) => file.endsWith('.index'))
  return new Set(logs.flatMap((file) => readFileSync(file, 'latin1').match(/small\/\w{16}\.jpg/g) ?? []))
}

/** @template T @param {T[]} items */
export function shuffled(items) {
  const keyed = items.map((item) => ({ item, key: Math.random() }))
  return keyed.sort((one, other) => one.key - other.key).map(({ item }) => item)
}
