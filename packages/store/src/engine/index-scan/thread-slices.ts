// Divides long work on the main thread into slices. All stores of a process share that thread, so only one waiting slice runs in each
// iteration of the event loop. A request then waits as briefly beside the scans of 24 disks as beside one scan.
import { setImmediate } from 'node:timers/promises'

const sliceMs = 4
let lastTurn: Promise<void> = Promise.resolve()

export class ThreadSlices {
  #endMs = performance.now() + sliceMs

  get isOver(): boolean {
    return performance.now() >= this.#endMs
  }

  async next(): Promise<void> {
    await (lastTurn = lastTurn.then(() => setImmediate()))
    this.#endMs = performance.now() + sliceMs
  }
}
