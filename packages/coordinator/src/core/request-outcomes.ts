// Finds out whether a lasting share of the clients' requests fails. Each kind is judged alone, because a site has a hundred reads for
// each upload.
import { codeOf, detailOf, isAbandonment, meaningOf } from '@backpack/protocol'

export type RequestKind = 'reads' | 'listings' | 'writes' | 'image requests'

interface Tally {
  succeeded: number
  failed: number
  /** The code of the last error. */
  code: string
}

/** What a worker reports to its parent. */
export interface OutcomeCounts {
  readonly tallies: ReadonlyMap<RequestKind, Tally>
  readonly signedAheadMs: number | undefined
}

/** A period in which too many requests have failed. Times are on the clock of performance.now(). */
interface Streak extends Tally {
  readonly firstMs: number
  lastMs: number
  badRounds: number
  succeededSinceLast: number
}

export interface FailingRequests extends Readonly<Tally> {
  readonly kind: RequestKind
  /** The time since the last round with too many failures. */
  readonly failedAgoMs: number
}

/** The code for a correct signature that was refused because of its time. */
export const skewedCode = 'RequestTimeTooSkewed'

const failedShareMin = 0.05
const badRoundsMin = 3
const refusedClientsMax = 1_000
/** A streak ends when one of these holds. The periods without failures are multiples of `failingAfterMs`. */
const endings = [
  { periods: 0.5, successes: 20 },
  { periods: 2, successes: 1 },
  { periods: 10, successes: 0 },
]
/** A stranger can cause these errors on a healthy server. */
const harmlessCodes: ReadonlySet<unknown> = new Set([
  'COORDINATOR_BUSY',
  'COORDINATOR_CLOSED',
  'EDIT_LOCKED',
  'NOT_CONFIGURED',
  'STORE_BUSY',
])
/** These details mark an error with another code that only sheds load, or an image that has exceeded its time limit. */
const harmlessDetails = ['isOverload', 'isOverloaded', 'isTooSlow']

export function kindOfMethod(method: string | undefined): RequestKind {
  return method === 'GET' || method === 'HEAD' ? 'reads' : 'writes'
}

export class RequestOutcomes {
  /** How far the time of a recent, correctly signed request was ahead of this machine's clock. */
  signedAheadMs: number | undefined
  /** True until one request of this round was examined for `signedAheadMs`. */
  wantsSigningTime = true
  #tallies = new Map<RequestKind, Tally>()
  /** The image requests of this round that were refused for lack of CPU, by client. */
  readonly #refusals = new Map<string, number>()
  readonly #streaks = new Map<RequestKind, Streak>()

  /** Whether requests have failed recently, even if only for a moment. */
  get hasFailures(): boolean {
    return this.#streaks.size > 0
  }

  /** Call it for every response. A client's error counts neither as a success nor as a failure. */
  noteStatus(kind: RequestKind, status: number): void {
    if (status < 400) this.#tallyOf(kind).succeeded++
  }

  /** Call it for every error that a client gets. `client` is given for image requests. */
  noteError(kind: RequestKind, thrown: unknown, client?: string): void {
    if (
      client !== undefined &&
      codeOf(thrown) === 'COORDINATOR_BUSY' &&
      detailOf(thrown, 'isOverloaded') === true
    ) {
      const counted = this.#refusals.size < refusedClientsMax || this.#refusals.has(client) ? client : ''
      this.#refusals.set(counted, (this.#refusals.get(counted) ?? 0) + 1)
    }
    const { status } = meaningOf(thrown)
    if (status >= 500 && status !== 501 && !isHarmless(thrown))
      this.noteFailure(kind, status === 507 ? 'OUT_OF_SPACE' : (codeOf(thrown) ?? 'INTERNAL'))
  }

  noteFailure(kind: RequestKind, code: string, count = 1): void {
    const tally = this.#tallyOf(kind)
    tally.failed += count
    tally.code = code
  }

  /** Returns the counts, and begins again at zero. */
  take(): OutcomeCounts {
    // The client with the most refusals may be flooding the server. The refusals of all others are failures.
    const [, ...ofOthers] = [...this.#refusals.values()].sort((one, other) => other - one)
    for (const count of ofOthers) this.noteFailure('image requests', 'COORDINATOR_BUSY', count)
    this.#refusals.clear()
    const counts = { tallies: this.#tallies, signedAheadMs: this.signedAheadMs }
    this.#tallies = new Map()
    this.signedAheadMs = undefined
    this.wantsSigningTime = true
    return counts
  }

  add({ tallies, signedAheadMs }: OutcomeCounts): void {
    this.signedAheadMs = signedAheadMs ?? this.signedAheadMs
    for (const [kind, { succeeded, failed, code }] of tallies) {
      this.#tallyOf(kind).succeeded += succeeded
      if (failed > 0) this.noteFailure(kind, code, failed)
    }
  }

  /** Call it every few seconds. */
  endRound(failingAfterMs: number, nowMs = performance.now()): void {
    for (const [kind, tally] of this.take().tallies) {
      const streak = this.#streaks.get(kind) ?? beginStreak(nowMs)
      streak.succeededSinceLast += tally.succeeded
      if (isBad(tally)) {
        streak.succeeded += streak.succeededSinceLast
        streak.succeededSinceLast = 0
        streak.failed += tally.failed
        streak.code = tally.code
        streak.lastMs = nowMs
        streak.badRounds++
      }
      this.#streaks.set(kind, streak)
    }
    for (const [kind, streak] of this.#streaks) {
      const hasEnded = endings.some(
        ({ periods, successes }) =>
          nowMs - streak.lastMs >= periods * failingAfterMs && streak.succeededSinceLast >= successes,
      )
      if (hasEnded || !isBad(streak)) this.#streaks.delete(kind)
    }
  }

  failing(failingAfterMs: number, nowMs = performance.now()): FailingRequests[] {
    return [...this.#streaks].flatMap(([kind, { firstMs, lastMs, badRounds, succeeded, failed, code }]) =>
      lastMs - firstMs >= failingAfterMs && badRounds >= badRoundsMin
        ? { kind, succeeded, failed, code, failedAgoMs: nowMs - lastMs }
        : [],
    )
  }

  #tallyOf(kind: RequestKind): Tally {
    let tally = this.#tallies.get(kind)
    if (tally === undefined) {
      tally = { succeeded: 0, failed: 0, code: '' }
      this.#tallies.set(kind, tally)
    }
    return tally
  }
}

function beginStreak(nowMs: number): Streak {
  return {
    firstMs: nowMs,
    lastMs: nowMs,
    badRounds: 0,
    succeededSinceLast: 0,
    succeeded: 0,
    failed: 0,
    code: '',
  }
}

function isBad({ succeeded, failed }: Tally): boolean {
  return failed > 0 && failed >= failedShareMin * (succeeded + failed)
}

function isHarmless(thrown: unknown): boolean {
  if (!(thrown instanceof Error)) return false
  const codes = [codeOf(thrown), detailOf(thrown, 'code')]
  return (
    codes.some((code) => harmlessCodes.has(code)) ||
    harmlessDetails.some((name) => detailOf(thrown, name) === true) ||
    isAbandonment(thrown) ||
    isHarmless(thrown.cause)
  )
}
