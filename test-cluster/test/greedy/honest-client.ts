import type { Listener } from './listener.js'

const photoBytes = 2_000
/** The first requests of a kind run code that is not compiled yet, and a client that has just started opens all its connections. */
const warmUpRounds = 10
const requestsMin = 20

export interface Experience {
  /** What went wrong, in words. */
  readonly errors: readonly string[]
  /** Of the requests after the warm-up. */
  readonly p99Ms: number
  readonly medianMs: number
}

/** Uploads small photos, reads them and deletes them, one after the other, for `measuredMs` after a warm-up. Never rejects. */
export async function behaveWell(listener: Listener, label: string, measuredMs: number): Promise<Experience> {
  const errors: string[] = []
  let tookMs: number[] = []
  const timed = async <Result>(work: () => Promise<Result>): Promise<Result> => {
    const startedAtMs = performance.now()
    try {
      return await work()
    } finally {
      tookMs.push(performance.now() - startedAtMs)
    }
  }
  let endsAtMs = Number.POSITIVE_INFINITY
  for (let at = 0; tookMs.length < requestsMin || performance.now() < endsAtMs; at++) {
    if (at === warmUpRounds) {
      tookMs = []
      endsAtMs = performance.now() + measuredMs
    }
    const photo = Buffer.alloc(photoBytes, at)
    try {
      const target = await timed(() => listener.upload(`${label}-${at}`, photo))
      const { body } = await timed(() => listener.ask({ path: target }))
      await timed(() => listener.delete(target))
      if (!body.equals(photo)) errors.push(`${target} has other bytes`)
    } catch (error) {
      errors.push(String(error))
    }
  }
  tookMs.sort((one, other) => one - other)
  const quantile = (part: number) => tookMs[Math.ceil(tookMs.length * part) - 1] ?? 0
  return { errors, p99Ms: quantile(0.99), medianMs: quantile(0.5) }
}
