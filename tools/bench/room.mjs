// The memory and disk space of a benchmark: whether the machine has enough, and how much was used.
import { readFileSync, statfsSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { isMainThread, Worker, workerData } from 'node:worker_threads'
import { SetupError } from '../setup/setup-error.mjs'
import { sum } from './lists.mjs'
import { readProcBytes } from './store/measure/memory.mjs'
import { processTree } from './store/measure/process-cpu.mjs'
/** @import { Room } from './types.js' */

const sampleMs = 1_000
const gigabytes = (/** @type {number} */ bytes) => `${(bytes / 1e9).toFixed(1)} GB`

/** Throws unless the machine has this much free. @param {string} work @param {Room} needed */
export function ensureRoom(work, { memoryBytes, diskBytes }) {
  const limitBytes = process.constrainedMemory() || Number.POSITIVE_INFINITY
  const free = {
    memory: Math.min(readProcBytes('meminfo', 'MemAvailable'), limitBytes),
    disk: freeDiskBytes(work),
  }
  const advice = 'Measure less (see --help), or use another machine. TMPDIR chooses the disk.'
  if (memoryBytes > free.memory)
    throw new SetupError(
      `This run needs ${gigabytes(memoryBytes)} of memory, and ${gigabytes(free.memory)} is free.`,
      advice,
    )
  if (diskBytes > free.disk)
    throw new SetupError(
      `This run needs ${gigabytes(diskBytes)} in ${work}, and ${gigabytes(free.disk)} is free.`,
      advice,
    )
}

/**
 * Returns a function that ends the watch, and returns the peaks. Memory is the anonymous and locked memory of this process and its
 * descendants; the kernel can drop the rest. Disk space is how far the free space fell, so other programs count too.
 * @param {string} work
 */
export function watchRoom(work) {
  const peaks = new Float64Array(new SharedArrayBuffer(16))
  const startedMs = performance.now()
  // In this thread, sampling would delay the loads that measure latency.
  const worker = new Worker(new URL(import.meta.url), { workerData: { work, peaks } })
  worker.on('error', () => peaks.fill(Number.NaN)).unref()
  return async () => {
    await worker.terminate()
    const [memoryBytes = 0, diskBytes = 0] = peaks
    return { seconds: Math.round((performance.now() - startedMs) / 1000), memoryBytes, diskBytes }
  }
}

/** @param {Room & { seconds: number }} used */
export const describeUse = ({ seconds, memoryBytes, diskBytes }) =>
  `This took ${seconds} s, and at most ${gigabytes(memoryBytes)} of memory and ${gigabytes(diskBytes)} of disk.`

/** @param {string} path */
function freeDiskBytes(path) {
  const { bavail, bsize } = statfsSync(path)
  return bavail * bsize
}

/** The anonymous and locked memory of a process. @param {number} pid */
export function heldBytes(pid) {
  try {
    const fields = readFileSync(`/proc/${pid}/status`, 'latin1').matchAll(
      /^(?:RssAnon|RssShmem|VmLck):\s+(\d+) kB/gm,
    )
    return sum([...fields].map(([, kibibytes]) => Number(kibibytes) * 1024))
  } catch {
    return 0 // It has just ended.
  }
}

/** @param {{ work: string, peaks: Float64Array }} shared */
async function samplePeaks({ work, peaks }) {
  const freeAtStart = freeDiskBytes(work)
  for (;;) {
    const now = [sum(processTree([process.pid]).map(heldBytes)), freeAtStart - freeDiskBytes(work)]
    for (const [at, bytes] of now.entries()) peaks[at] = Math.max(peaks[at] ?? 0, bytes)
    await delay(sampleMs)
  }
}

if (!isMainThread && workerData?.peaks !== undefined) await samplePeaks(workerData)
