// Decides which of the members has the wrong clock. Two clocks that differ do not tell that, but a third one does: that of another
// machine, or that of a client, which is in its signature. Without either, the machine whose name comes later takes the blame.
import type { MachineReport } from './machine-reports.js'

/** With a smaller difference, even a short presigned link works on every machine. */
const differenceMsMin = 60_000
const agreementMsMax = 30_000

export interface OtherClock {
  readonly host: string
  /** How far it is ahead of this machine's clock. */
  readonly aheadMs: number
  readonly verdict: MachineReport['clock']
}

export class ClockBlame {
  /** What the evidence says of this machine's clock. It stays while the machine gets no requests. */
  verdict: MachineReport['clock']
  isBlamed = false
  #differenceMs = 0

  /** Call it in each round. See RequestOutcomes for `signedAheadMs`. */
  note(host: string, others: readonly OtherClock[], signedAheadMs: number | undefined): void {
    const differing = others.filter(({ aheadMs }) => Math.abs(aheadMs) >= differenceMsMin)
    const differenceMs = differing[0]?.aheadMs ?? 0
    const isSignedAt = (aheadMs: number) => signedAheadMs !== undefined && agree(signedAheadMs, aheadMs)
    // If a clock has jumped in this round, a request that was on time may have come before the jump.
    const hasChanged = !agree(differenceMs, this.#differenceMs)
    this.#differenceMs = differenceMs
    if (differing.some(({ aheadMs }) => isSignedAt(aheadMs))) this.verdict = 'wrong'
    else if (hasChanged || differing.length === 0) this.verdict = undefined
    else if (isSignedAt(0)) this.verdict = 'right'
    else if (differing.length < others.length) this.verdict ??= 'right'
    const prevails = ({ verdict, host: name }: OtherClock) =>
      verdict === undefined ? name < host : verdict === 'right'
    this.isBlamed = this.verdict === undefined ? differing.some(prevails) : this.verdict === 'wrong'
  }
}

function agree(oneMs: number, otherMs: number): boolean {
  return Math.abs(oneMs - otherMs) < agreementMsMax
}
