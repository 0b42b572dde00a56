// Divides long work on the main thread into slices. The stores and the replicator of a server share that thread, so only one waiting slice runs in each
// iteration of the event loop. A request then waits as briefly beside the scans of 24 disks as beside one scan.
import { setImmediate } from 'node:timers/promises'

/** A read waits for about three slices. If requests keep the thread busy, a slice is longer, so that the work keeps a share of it. */
const sliceMs = { min: 1, max: 4, ofOtherWork: 1 / 4 }
let lastTurn: Promise<number> = Promise.resolve(0)

export class ThreadSlices {
  #endMs = performance.now() + sliceMs.min

  get isOver(): boolean {
    return performance.now() >= this.#endMs
  }

  async next(): Promise<void> {
    const sinceMs = await (lastTurn = lastTurn.then(() => setImmediate(performance.now())))
    const nowMs = performance.now()
    const { min, max, ofOtherWork } = sliceMs
    this.#endMs = nowMs + Math.min(max, Math.max(min, ofOtherWork * (nowMs - sinceMs)))
  }
}
