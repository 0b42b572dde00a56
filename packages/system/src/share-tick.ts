// One timer for everything that a daemon does at the same interval. With a timer for each, an idle daemon would wake up for each of them.

interface Tick {
  timer: NodeJS.Timeout
  /** When the current interval began, as in performance.now(). */
  sinceMs: number
  readonly works: Set<() => void>
}

/** By interval. */
const ticks = new Map<number, Tick>()

/**
 * Calls `work` at about this interval, the first time maybe sooner. Returns a function that stops it. It does not keep the process
 * alive.
 */
export function shareTick(everyMs: number, work: () => void): () => void {
  const tick = ticks.get(everyMs) ?? { timer: start(everyMs), sinceMs: performance.now(), works: new Set() }
  ticks.set(everyMs, tick)
  // A new function, because another caller may register the same one.
  const own = () => work()
  tick.works.add(own)
  return () => {
    tick.works.delete(own)
    if (tick.works.size > 0 || ticks.get(everyMs) !== tick) return
    clearInterval(tick.timer)
    ticks.delete(everyMs)
  }
}

/** Restarts the interval now. Node wakes up once for timers of the same interval that began in the same turn. */
export function alignTick(everyMs: number): void {
  const tick = ticks.get(everyMs)
  if (tick === undefined) return
  clearInterval(tick.timer)
  tick.timer = start(everyMs)
  tick.sinceMs = performance.now()
}

/** The time until the next call at this interval. */
export function untilTickMs(everyMs: number): number {
  return everyMs - (performance.now() - (ticks.get(everyMs)?.sinceMs ?? 0))
}

function start(everyMs: number): NodeJS.Timeout {
  return setInterval(() => {
    const tick = ticks.get(everyMs)
    if (tick === undefined) return
    tick.sinceMs = performance.now()
    for (const work of [...tick.works]) work()
  }, everyMs).unref()
}
