// The servers of both model tests load this first. It shortens their limits, and lets the test break their disks with marker files:
// `PATH.full` fills the disk of a directory, and `DISK.unreadable` and `DISK.unwritable` cause I/O errors in the volumes of a store.
// `.server-ballast.hangs` makes the job that creates that file hang.
import { subscribe } from 'node:diagnostics_channel'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'

/** The interval between evaluations of alarms stays, because it keeps a short stall of a busy machine from sending an alert. */
const limits = {
  restFactor: 1,
  knownPlaceMs: 500,
  nodeRecoveryMs: 500,
  alertsEveryMs: 500,
  alertQuietMs: 5_000,
  heartbeatEveryMs: 6_000,
  failingAfterMs: 6_000,
  // An upload of 100 KB then needs the spool.
  memoryBodyBytesMax: 65_536,
  quickBodyBytesMax: 65_536,
}

/** Decided at each start, because the server that runs when the marker appears must still be able to stop. */
let hasHangingJob = false

// The workers of the name indexes start faster without the preloads.
delete process.env['NODE_OPTIONS']
simulateHangingJob()
simulateDiskFaults()
if (process.argv[2] === 'start') await shortenLimits(join(String(process.argv[1]), '../../../..'))

/** Neither `backpack start` nor startBackpack() has options for them. @param {string} workspace */
export async function shortenLimits(workspace) {
  const entry = pathToFileURL(join(workspace, 'packages/coordinator/dist/index.js'))
  const { Coordinator } = await import(entry.href)
  const open = Coordinator.open.bind(Coordinator)
  Coordinator.open = (/** @type {{ limits: object, spoolDirectory?: string }} */ options) => {
    hasHangingJob = fs.existsSync(join(options.spoolDirectory ?? '', '../.server-ballast.hangs'))
    return open({ ...options, limits: { ...options.limits, ...limits } })
  }
}

function simulateHangingJob() {
  const { open } = fs.promises
  subscribe('backpack:job', (message) => {
    const job = /** @type {import('@backpack/system').PeriodicJob} */ (message)
    if (job.status.name === 'ballast' && hasHangingJob) job.stalledMsMax = limits.failingAfterMs
    if (job.status.name === 'backup') job.stalledMsMax /= 6
  })
  fs.promises.open = async (path, ...rest) => {
    while (hasHangingJob && fs.existsSync(`${String(path)}.hangs`)) await delay(100)
    return open(path, ...rest)
  }
}

function simulateDiskFaults() {
  const { open, close, read, readSync, write, writev } = fs
  const { statfs } = fs.promises
  /** The disk of each open volume, by its descriptor. @type {Map<unknown, string>} */
  const disks = new Map()
  /** @param {Function} call @param {string} marker */
  const failing = (call, marker) => {
    const replacement = (/** @type {unknown[]} */ ...args) => {
      const [disk, callback] = [disks.get(args[0]), args.at(-1)]
      if (disk === undefined || !fs.existsSync(`${disk}.${marker}`)) return call(...args)
      const error = Object.assign(new Error('EIO: i/o error'), { code: 'EIO', errno: -5, syscall: call.name })
      if (typeof callback !== 'function') throw error
      return setImmediate(() => callback(error))
    }
    return Object.defineProperties(replacement, Object.getOwnPropertyDescriptors(call))
  }
  Object.assign(fs, {
    open(/** @type {unknown[]} */ ...args) {
      const callback = /** @type {Function} */ (args.pop())
      const disk = /^(.*)\/volumes\/[^/]+$/.exec(String(args[0]))?.[1]
      const onOpen = (/** @type {Error | null} */ error, /** @type {number} */ descriptor) => {
        if (error === null && disk !== undefined) disks.set(descriptor, disk)
        callback(error, descriptor)
      }
      Reflect.apply(open, fs, [...args, onOpen])
    },
    close(/** @type {unknown[]} */ ...args) {
      disks.delete(args[0])
      Reflect.apply(close, fs, args)
    },
    read: failing(read, 'unreadable'),
    readSync: failing(readSync, 'unreadable'),
    write: failing(write, 'unwritable'),
    writev: failing(writev, 'unwritable'),
  })
  Object.assign(fs.promises, {
    statfs: async (/** @type {string} */ path) =>
      Object.assign(await statfs(path), fs.existsSync(`${path}.full`) && { bavail: 0, bfree: 0 }),
  })
  syncBuiltinESMExports()
}
