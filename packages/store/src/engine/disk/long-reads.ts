// Schedules large reads fairly with other work. Small reads would otherwise wait for a pool thread until many large ones are done, and
// for the main thread until all of those are verified and sent.
import { AcceptedFirst } from '@backpack/http-server'

/** This many keep a disk busy, and leave half of the threads for other work. */
const readsMax = 4

const rounds = new AcceptedFirst()
const waiting: (() => void)[] = []
let reads = 0
const done: (() => void)[] = []
let isSlotTaken = false

/** Resolves with what `read` returns, in an event loop iteration in which no other large read resolves. */
export async function readFairly<T>(read: () => Promise<T>): Promise<T> {
  if (reads < readsMax) reads++
  else await new Promise<void>((resolve) => waiting.push(resolve))
  try {
    const result = await read()
    if (isSlotTaken) await new Promise<void>((resolve) => done.push(resolve))
    else takeSlot()
    return result
  } finally {
    const next = waiting.shift()
    if (next === undefined) reads--
    else next()
  }
}

/** For a large read that blocks this thread. Returns false if this event loop iteration already has a large read. */
export function tryLargeRead(): boolean {
  if (isSlotTaken) return false
  takeSlot()
  return true
}

/** Calls `work` in an iteration that has no other large read, immediately if possible. It must not throw. */
export function scheduleLargeRead(work: () => void): void {
  if (tryLargeRead()) work()
  else done.push(work)
}

function takeSlot(): void {
  isSlotTaken = true
  rounds.after(() => {
    const next = done.shift()
    if (next === undefined) {
      isSlotTaken = false
      return
    }
    takeSlot()
    next()
  })
}
