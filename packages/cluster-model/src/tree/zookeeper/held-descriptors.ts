// Prevents the reuse of descriptor numbers for a while. When a request meets a broken connection, npm `zookeeper` closes the
// socket. But the number stays in its poll handle until it looks for a server again. If the number is free or reused meanwhile, the
// event loop aborts, another client crashes the process, or a socket of Node gets no more events.
import fs from 'node:fs'

/**
 * The event loop may be about to poll the number. This file can be polled and is always ready, so the client looks for a server
 * at once.
 */
const standIn = '/dev/random'

/** Opens at most this many files. They count against the limit of the process. */
const openedMax = 1_024

export class HeldDescriptors {
  #inUse: ReadonlySet<number> = new Set()
  #highest = -1
  readonly #held: number[] = []

  /** Call this while the socket is open, so that its number is among those in use. Ends hold(). */
  note(): void {
    this.release()
    this.#inUse = descriptorsInUse()
    this.#highest = Math.max(-1, ...this.#inUse)
  }

  /** Call this right after the socket was closed. It takes each number that was in use then and is free now. */
  hold(): void {
    if (this.#held.length > 0) return
    const opened: number[] = []
    try {
      // The system gives the lowest free number.
      while (opened.length < openedMax && (opened.at(-1) ?? -1) < this.#highest) {
        opened.push(fs.openSync(standIn, 'r'))
      }
    } catch {
      // Either no descriptor is left, so nobody else gets the number. Or this file does not exist, and nothing is held.
    }
    for (const descriptor of opened) {
      if (this.#inUse.has(descriptor)) this.#held.push(descriptor)
      else fs.closeSync(descriptor)
    }
  }

  release(): void {
    for (const descriptor of this.#held.splice(0)) fs.closeSync(descriptor)
  }
}

/** Empty where the system does not list them. */
function descriptorsInUse(): ReadonlySet<number> {
  try {
    return new Set(fs.readdirSync('/dev/fd').map(Number))
  } catch {
    return new Set()
  }
}
