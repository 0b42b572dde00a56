// The share of another process that reads the files of a running store, such as a backup. It cannot see when the disk is idle. So it
// rests after each turn, and uses the fraction of the time that the store reports as idle, or at least its reservation.
import { sleep } from '@backpack/system'
import type { DiskFiles } from './disk-files.js'
import { type DiskShare, dueAfter, reservedRatios, turnBytes, withRead } from './disk-share.js'
import { type DiskLoad, readLoad } from './load-file.js'

const checkMs = 250

export class OutsideShare implements DiskShare {
  readonly #storePath: string
  #load: DiskLoad | undefined
  #checkedAtMs = Number.NEGATIVE_INFINITY
  #dueAtMs = 0

  constructor(storePath: string) {
    this.#storePath = storePath
  }

  /** Whether clients or a refill wanted the disk when the last turn began. */
  get isDiskBusy(): boolean {
    return this.#load !== undefined
  }

  async run<Result>(work: () => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    let load = await this.#currentLoad()
    // In steps, so that the work resumes soon after the clients have gone.
    for (; load !== undefined && performance.now() < this.#dueAtMs; load = await this.#currentLoad())
      await sleep(Math.max(1, Math.min(checkMs, this.#dueAtMs - performance.now())), { signal })
    if (load === undefined) return work()
    const startedAtMs = performance.now()
    try {
      return await work()
    } finally {
      const turn = { startedAtMs, endedAtMs: performance.now(), clientsMs: load.queueMs }
      this.#dueAtMs = dueAfter(this.#dueAtMs, turn, Math.max(reservedRatios.outside, load.idleRatio))
    }
  }

  async #currentLoad(): Promise<DiskLoad | undefined> {
    if (performance.now() - this.#checkedAtMs >= checkMs) {
      this.#load = await readLoad(this.#storePath)
      this.#checkedAtMs = performance.now()
    }
    return this.#load
  }
}

/** The same files, of which each read takes a turn. A read that waits rejects with the reason of the signal. */
export function yieldingToClients(files: DiskFiles, storePath: string, signal?: AbortSignal): DiskFiles {
  const share = new OutsideShare(storePath)
  // A larger read would keep the clients waiting, and callers repeat a short one.
  const limited = (buffer: Buffer) => (share.isDiskBusy ? buffer.subarray(0, turnBytes.maintenance) : buffer)
  return {
    ...files,
    async open(path, flags) {
      const file = await files.open(path, flags)
      return withRead(file, (buffer, position) =>
        share.run(() => file.read(limited(buffer), position), signal),
      )
    },
  }
}
