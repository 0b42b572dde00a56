// `backpack start` with photos on a simulated spinning disk, and its clients.
import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { DiskHead, spinningDisk } from '../../../test-cluster/src/helpers/disk-head.mjs'
import { runLoad, sendAll } from '../disks/load.mjs'
import { shuffled } from '../disks/subject.mjs'
import { bucket } from '../gateway/system.mjs'
import { range, sum } from '../lists.mjs'
import { diskOptions, startOneProcess } from '../rivals/backpack.mjs'
import { listFiles } from '../store/measure/memory.mjs'
import { runProgram, startServer } from '../store/servers/child.mjs'
/** @import { Call, Outcome } from '../disks/load.mjs' */

/**
 * @typedef {Awaited<ReturnType<typeof openSite>>} Site
 * `steady` clients arrive at random times, whether or not others wait. `greedy` ones keep the disk busy all the time.
 * @typedef {'none' | 'steady' | 'greedy'} Clients
 */

export const steadyReadsPerSecond = 30
export const waitMsMax = 600_000
export const greedyClients = 16
/** If one disk lacks a younger photo, a read treats its upload as still in flight, and waits. */
const youngMs = 60_000

/**
 * The first of its disks is the spinning one. The result is filled, and not started.
 * @param {{ work: string, checkout: string, photos: number, photoBytes: number, slowdown: number }} settings
 * @param {number} copies @param {import('../types.js').Scope} scope
 */
export async function openSite({ work, checkout, photos, photoBytes, slowdown }, copies, scope) {
  const root = join(work, `copies-${copies}`)
  const [directory, headPath] = [join(root, 'data'), join(root, 'head')]
  /** @type {string[]} */
  const disks = []
  function newDisk() {
    const path = join(root, `disk-${disks.length + 1}`)
    mkdirSync(path, { recursive: true, mode: 0o700 })
    disks.push(path)
    return path
  }
  const options = diskOptions(range(copies).map(newDisk), copies)
  const speed = {
    seekMs: spinningDisk.seekMs * slowdown,
    bytesPerSecond: spinningDisk.bytesPerSecond / slowdown,
  }
  const query = encodeURIComponent(JSON.stringify({ path: disks[0], headPath, ...speed }))
  const env = { NODE_OPTIONS: `--import=${new URL(`disk-preload.mjs?${query}`, import.meta.url).href}` }
  writeFileSync(headPath, new Float64Array(Object.values(new DiskHead())))
  const bin = join(checkout, 'packages/store/bin/backpack.cjs')
  /** @param {string[]} args */
  const run = (...args) => runProgram(process.execPath, [bin, ...args, '--file', directory], waitMsMax)
  const bytes = randomBytes(photoBytes + photos)
  const bodyOf = (/** @type {number} */ number) => bytes.subarray(number, number + photoBytes)
  let server = await startOneProcess({ work: directory, checkout, options }, scope)
  const target = () => ({ port: server.port, isSigned: true })
  const uploads = range(photos).map((number) => ({
    method: 'PUT',
    name: `${number}.jpg`,
    body: bodyOf(number),
  }))
  await sendAll(target(), uploads.values(), 8)
  // After each start, the alarm would read the header of every photo, because all of them are new.
  await run('alarm', 'dismiss', bucket, '--always')
  await server.stop()
  if (copies > 1) await delay(youngMs)

  /** A photo that was read before would come from the page cache. @param {AbortSignal} signal @returns {Generator<Call>} */
  function* gets(signal) {
    for (const number of shuffled(range(photos))) {
      if (signal.aborted) return
      yield { method: 'GET', name: `${number}.jpg`, isRight: (body) => body.equals(bodyOf(number)) }
    }
  }

  return {
    root,
    directory,
    disks,
    newDisk,
    totalBytes: photos * photoBytes,
    start: async () => void (server = await startOneProcess({ work: directory, checkout, env }, scope)),
    stop: () => server.stop(),
    server: () => server.child,
    run,
    /** Starts a command that reads the spinning disk. @param {string[]} args */
    command: (...args) => startServer(process.execPath, [bin, ...args], { env }),
    /** @param {keyof DiskHead} field */
    head: (field) => readFileSync(headPath).readDoubleLE(8 * Object.keys(new DiskHead()).indexOf(field)),

    /** Reads photos until the signal aborts. @param {Clients} clients @param {AbortSignal} signal @returns {Promise<Outcome[]>} */
    async read(clients, signal) {
      if (clients === 'none') return []
      if (clients === 'greedy') return runLoad(target(), gets(signal), { clients: greedyClients })
      const startedMs = performance.now()
      let dueMs = 0
      const reads = []
      for (const call of gets(signal)) {
        const sentMs = performance.now() - startedMs
        const read = runLoad(target(), [call].values(), { clients: 1 })
        reads.push(read.then((all) => all.map((one) => ({ ...one, endedMs: sentMs + one.endedMs }))))
        dueMs -= (Math.log(1 - Math.random()) * 1000 * slowdown) / steadyReadsPerSecond
        await delay(Math.max(0, startedMs + dueMs - performance.now()))
      }
      return (await Promise.all(reads)).flat()
    },
  }
}

/** @param {string} folder */
export function bytesIn(folder) {
  const files = existsSync(folder) ? listFiles(folder) : []
  return sum(files.map((file) => statSync(file, { throwIfNoEntry: false })?.size ?? 0))
}
