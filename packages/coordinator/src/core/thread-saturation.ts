// Measures for how long the main thread was the limit of the server while other cores were idle. `doctor` then suggests workers.
import { usableCores } from '@backpack/system'
import { cpus } from 'node:os'

const spanMs = 3_600_000
const busyRatioMin = 0.9
/** Workers need this share of the cores to be idle, or this many cores of a large machine. */
const idleMin = { share: 1 / 8, cores: 1.5 }

/** All are totals since some start. */
export interface CpuSample {
  readonly atMs: number
  /** The active time of the event loop. */
  readonly activeMs: number
  /** The CPU time of all threads of this process. */
  readonly cpuMs: number
  /** The idle time of all cores of the machine. */
  readonly idleMs: number
}

export class ThreadSaturation {
  #last: CpuSample | undefined
  #periods: { readonly endedAtMs: number; readonly lengthMs: number }[] = []

  /** Within the last hour. */
  get seconds(): number {
    return Math.round(this.#periods.reduce((sum, { lengthMs }) => sum + lengthMs, 0) / 1000)
  }

  /** Call it every few seconds. */
  note(sample = takeSample(), countCores: () => number = usableCores): void {
    const last = this.#last
    this.#last = sample
    this.#periods = this.#periods.filter(({ endedAtMs }) => endedAtMs > sample.atMs - spanMs)
    if (last === undefined) return
    const lengthMs = sample.atMs - last.atMs
    const rateOf = (name: keyof CpuSample) => (sample[name] - last[name]) / lengthMs
    // A process that was paused or waits for a disk is active too, but uses no CPU.
    if (!(Math.min(rateOf('activeMs'), rateOf('cpuMs')) >= busyRatioMin)) return
    const cores = countCores()
    if (Math.min(rateOf('idleMs'), cores - rateOf('cpuMs')) >= Math.min(idleMin.share * cores, idleMin.cores))
      this.#periods.push({ endedAtMs: sample.atMs, lengthMs })
  }
}

function takeSample(): CpuSample {
  const { user, system } = process.cpuUsage()
  const idleMs = cpus().reduce((sum, { times }) => sum + times.idle, 0)
  return {
    atMs: performance.now(),
    activeMs: performance.eventLoopUtilization().active,
    cpuMs: (user + system) / 1000,
    idleMs,
  }
}
