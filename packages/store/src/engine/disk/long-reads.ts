// Schedules large reads fairly with other work. Small reads would otherwise wait for a pool thread until many large ones are done, and
// for the main thread until all of those are verified and sent.
import { AcceptedFirst } from '@backpack/http-server'

/** This many keep a disk busy, and leave half of the threads for other work. */
const readsMax = 4

const rounds = new AcceptedFirst()
const waiting: (() => void)[] = []
let reads = 0
const done: (() => void)[] = []
let isTurnTaken = false

/** Resolves with what `read` returns, in an event loop iteration in which no other large read resolves. */
export async function readInTurn<T>(read: () => Promise<T>): Promise<T> {
  if (reads < readsMax) reads++
  else await new Promise<void>((resolve) => waiting.push(resolve))
  try {
    const result = await read()
    if (isTurnTaken) await new Promise<void>((resolve) => done.push(resolve))
    else takeTurn()
    return result
  } finally {
    const next = waiting.shift()
    if (next === undefined) reads--
    else next()
  }
}

/** For a large read that blocks this thread. Returns false if this event loop iteration already has a large read. */
export function tryTurn(): boolean {
  if (isTurnTaken) return false
  takeTurn()
  return true
}

/** Calls `work` in an iteration that has no other large read, immediately if possible. It must not throw. */
export function inTurn(work: () => void): void {
  if (tryTurn()) work()
  else done.push(work)
}

function takeTurn(): void {
  isTurnTaken = true
  rounds.after(() => {
    const next = done.shift()
    if (next === undefined) {
      isTurnTaken = false
      return
    }
    takeTurn()
    next()
  })
}
