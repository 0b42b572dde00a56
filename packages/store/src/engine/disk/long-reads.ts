// Schedules large reads fairly with other work, which would otherwise wait for the main thread until all of them are verified and sent.
import { AcceptedFirst } from '@backpack/http-server'

/** The most that one read verifies at once. A read of unknown size counts as this much. */
const turnBytesMax = 1024 * 1024

const rounds = new AcceptedFirst()
const waiting: { readonly work: () => void; readonly bytes: number }[] = []
/** How much this iteration of the event loop has read. */
let turnBytes = 0

/** Resolves with what `read` returns, in an event loop iteration in which no other large read resolves. */
export async function readFairly<T>(read: () => Promise<T>): Promise<T> {
  const result = await read()
  if (!tryLargeRead()) await new Promise<void>((resolve) => scheduleLargeRead(resolve))
  return result
}

/** For a large read that blocks this thread. Returns false if this event loop iteration has no room for it. */
export function tryLargeRead(bytes = turnBytesMax): boolean {
  return waiting.length === 0 && tryTake(bytes)
}

/**
 * Calls `work` in an iteration that has room for it, immediately if possible. It must not throw. Several photos in one iteration cost
 * less CPU than one in each, because their bytes push the code of a request out of the processor's caches.
 */
export function scheduleLargeRead(work: () => void, bytes = turnBytesMax): void {
  if (tryLargeRead(bytes)) work()
  else waiting.push({ work, bytes })
}

function tryTake(bytes: number): boolean {
  if (turnBytes === 0) rounds.after(beginTurn)
  else if (turnBytes + bytes > turnBytesMax) return false
  turnBytes += bytes
  return true
}

function beginTurn(): void {
  turnBytes = 0
  while (waiting[0] !== undefined && tryTake(waiting[0].bytes)) waiting.shift()?.work()
}
