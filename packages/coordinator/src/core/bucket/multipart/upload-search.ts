// Chooses which multipart uploads of a bucket are checked in each round. It never decides what is removed.
//
// The first pass checks all uploads. From then on, an upload that is in use can become garbage only if its object expires or changes,
// and the history reports the changes. Whenever the history may lack one, all uploads are checked again. Otherwise the passes continue
// slowly, for whatever no history shows.
import { codeOf } from '@backpack/protocol'
import { noteProgress } from '@backpack/system'
import { pMapIterable } from 'p-map'
import type { Verdict } from './judge-upload.js'

/** With hourly rounds, a slow pass takes 30 days. */
const roundsPerSlowPass = 720
/** So many checks cost about as much as reading the history. */
const revisitedMin = 16
const followedMax = 100_000
/** A version is older than its needle by the duration of its write, and by the difference between two clocks. */
const overlapMsMin = 65_000
const clockJumpMsMin = 5_000

export interface UploadSource {
  /** The ids after this one, in order. */
  list(afterId: string): AsyncIterable<string>
  /** Returns false if it may have missed some. */
  findChanged(sinceMs: number, onUpload: (uploadId: string) => void): Promise<boolean>
  /** Undefined if the upload has no folder any more. */
  check(uploadId: string): Promise<Verdict | undefined>
  /** Changes when a node leaves or returns. It may bring old writes, which the history of the last hours does not show. */
  describeNodes(): string
  /** For a check that has failed. The next round repeats it. */
  onFailure(error: unknown): void
  /** How many uploads a round revisits while all must be checked. */
  readonly revisitedMax: number
  readonly concurrency: number
  readonly signal: AbortSignal
}

interface RoundStart {
  readonly atMs: number
  /** On the clock of performance.now(). */
  readonly monotonicMs: number
  readonly nodes: string
}

export class UploadSearch {
  readonly #source: UploadSource
  /** The uploads that need a check even without a change, and from when on, in ms since 1970. */
  readonly #followed = new Map<string, number>()
  /** The earliest such time of the uploads for which there was no room. */
  #overflowAtMs = Number.POSITIVE_INFINITY
  readonly #orphans = new Set<string>()
  #lastRound: RoundStart | undefined
  #pass = { afterId: '', uploads: 0 }
  #uploadsInLastPass = 0
  /** How many passes, the present one included, run at full speed. */
  #fastPasses = 0

  constructor(source: UploadSource) {
    this.#source = source
  }

  /** How many orphans are known. */
  get orphans(): number {
    return this.#orphans.size
  }

  /** Throws the errors of `list`. The next round then continues. */
  async runRound(): Promise<void> {
    const { concurrency, revisitedMax, signal } = this.#source
    const round = { atMs: Date.now(), monotonicMs: performance.now(), nodes: this.#source.describeNodes() }
    if (!(await this.#followChanges(round)) || this.#overflowAtMs <= Date.now()) {
      this.#overflowAtMs = Number.POSITIVE_INFINITY
      // If a pass takes several rounds, starting it again each time would never reach the last uploads.
      if (Math.max(this.#uploadsInLastPass, this.#pass.uploads) < revisitedMax)
        this.#pass = { afterId: '', uploads: 0 }
      this.#fastPasses = this.#pass.afterId === '' ? 1 : 2
    }
    this.#lastRound = round
    const check = (uploadId: string) => this.check(uploadId)
    for await (const _done of pMapIterable(this.#idsToCheck(), check, { concurrency }))
      if (signal.aborted) return
  }

  /** Checks one upload, and notes when it needs the next check. Never rejects. */
  async check(uploadId: string): Promise<void> {
    noteProgress(this.#source.signal)
    try {
      const verdict = await this.#source.check(uploadId)
      this.#followed.delete(uploadId)
      const isSettled = verdict?.kind === 'used' && verdict.hasUploadMarker
      const dueAtMs = isSettled ? verdict.photo.blob.expiresAtMs : verdict && 0
      if (dueAtMs !== undefined) this.#follow(uploadId, dueAtMs)
      if (verdict?.kind === 'orphan' && this.#followed.has(uploadId)) this.#orphans.add(detached(uploadId))
      else this.#orphans.delete(uploadId)
    } catch (error) {
      this.#follow(uploadId, 0)
      this.#source.onFailure(error)
    }
  }

  /** Returns whether all changes since the last round are known. */
  async #followChanges(round: RoundStart): Promise<boolean> {
    const last = this.#lastRound
    if (last === undefined || Math.max(this.#uploadsInLastPass, this.#pass.uploads) <= revisitedMin)
      return false
    const elapsedMs = round.monotonicMs - last.monotonicMs
    if (last.nodes !== round.nodes || Math.abs(round.atMs - last.atMs - elapsedMs) >= clockJumpMsMin)
      return false
    try {
      const sinceMs = Math.floor(last.atMs - Math.max(overlapMsMin, elapsedMs))
      return await this.#source.findChanged(sinceMs, (uploadId) => this.#follow(uploadId, 0))
    } catch (error) {
      if (codeOf(error) === undefined && !this.#source.signal.aborted) throw error
      return false
    }
  }

  async *#idsToCheck(): AsyncGenerator<string, void, undefined> {
    const due = new Set<string>()
    for (const [uploadId, dueAtMs] of this.#followed) if (dueAtMs <= Date.now()) due.add(uploadId)
    yield* due
    const slowCount = Math.max(revisitedMin, Math.ceil(this.#uploadsInLastPass / roundsPerSlowPass))
    let left = this.#fastPasses > 0 ? this.#source.revisitedMax : slowCount
    for await (const uploadId of this.#source.list(this.#pass.afterId)) {
      if (left-- === 0) return
      this.#pass = { afterId: uploadId, uploads: this.#pass.uploads + 1 }
      if (!due.has(uploadId)) yield uploadId
    }
    this.#uploadsInLastPass = this.#pass.uploads
    this.#pass = { afterId: '', uploads: 0 }
    this.#fastPasses = Math.max(0, this.#fastPasses - 1)
  }

  /** Objects that expire later may take only half of the room. */
  #follow(uploadId: string, dueAtMs: number): void {
    if (this.#followed.has(uploadId) || this.#followed.size < (dueAtMs === 0 ? followedMax : followedMax / 2))
      this.#followed.set(detached(uploadId), dueAtMs)
    else this.#overflowAtMs = Math.min(this.#overflowAtMs, dueAtMs)
  }
}

/** An id is a slice of a page of names, and would keep that whole page in memory. */
function detached(uploadId: string): string {
  return Buffer.from(uploadId).toString()
}
