// Divides long work on the main thread into slices, which yield to requests. docs/design/disk-time.md#the-main-thread has the design.
//
// CockroachDB's elastic CPU limiter watches how long runnable work waits for a core. Here, that delay is the length of an iteration of the
// event loop. It is measured only while a slice waits, so nothing runs at rest.
import { setImmediate } from 'node:timers/promises'

/** After a longer iteration, requests have queued up, and their next steps go first. */
const quietMsMax = 0.1
/** However busy the thread is, slices get this much time for each millisecond of other work. That is a tenth of the thread. */
const reservedRatio = 1 / 9
/** A slice is longer than `min` only to use up the reservation. `max` also bounds what a pause of the process earns or costs. */
const sliceMs = { min: 1, max: 20 }

/** Each function begins a slice of the given length. All jobs of the process take turns, and each waits for one slice at a time. */
const waiting: ((lengthMs: number) => void)[] = []
let isDispatching = false
/** The unused part of the reservation. It is negative after a slice, until other work has had its time. */
let creditMs = 0

/** One for each job. Between steps of well under a millisecond, it runs `if (slices.isOver) await slices.next()`. */
export class ThreadSlices {
  #endMs = performance.now() + sliceMs.min

  get isOver(): boolean {
    return performance.now() >= this.#endMs
  }

  /** Resolves in a later iteration of the event loop: when the thread has nothing else to do, or the reservation is due. */
  async next(): Promise<void> {
    const lengthMs = await new Promise<number>((begin) => {
      waiting.push(begin)
      if (!isDispatching) void dispatch()
    })
    this.#endMs = performance.now() + lengthMs
  }
}

/** Begins at most one slice in each iteration. A request then waits as briefly beside the scans of 24 disks as beside one scan. */
async function dispatch(): Promise<void> {
  isDispatching = true
  let sinceMs = performance.now()
  while (waiting.length > 0) {
    // Node runs all promise callbacks between two immediates. So the slice has paused or ended when the second one resolves.
    const [beforeSlice, afterSlice] = [setImmediate(), setImmediate()]
    await beforeSlice
    const startedAtMs = performance.now()
    const otherMs = startedAtMs - sinceMs
    creditMs = Math.min(sliceMs.max, creditMs + reservedRatio * otherMs)
    if (otherMs <= quietMsMax) creditMs = 0
    const isDue = creditMs >= 0
    if (isDue) waiting.shift()?.(Math.max(sliceMs.min, creditMs))
    await afterSlice
    sinceMs = performance.now()
    // A slice that pauses early has usually begun a read or a call, whose work follows outside of it.
    if (isDue) creditMs -= Math.min(sliceMs.max, Math.max(sliceMs.min, sinceMs - startedAtMs))
  }
  isDispatching = false
}
