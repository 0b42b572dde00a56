// Decides when parts are checked: some minutes after their photo or upload is gone, and in a slow sweep. The sweep finds what was
// abandoned, has expired, or was forgotten because a coordinator stopped.
import type { PeriodicJob } from '@backpack/system'
import { codeOf, formatVersion, msOfVersion } from '@backpack/protocol'
import type { CoreContext, PartsOwner } from '../core-context.js'
import { prefixOf, type BucketWriteContext, type BucketWriteScope } from './bucket-scope.js'
import { walkNames } from './list-names.js'
import { removeUnusedParts } from './remove-parts.js'

type MaintenanceContext = BucketWriteContext & Pick<CoreContext, 'jobs'>

const waitingMax = 100_000
const triesMax = 12
/** A sweep rechecks at most this many multipart photos that earlier sweeps have seen. */
const revisitedMax = 20_000
const ticksPerGrace = 5

interface Waiting extends PartsOwner {
  /** On the clock of performance.now(). */
  readonly dueAtMs: number
  readonly tries: number
}

/** The folders of the last uploads that were checked. */
interface Cursors {
  ended: string
  revisited: string
}

export class PartsMaintenance {
  readonly #context: MaintenanceContext
  readonly #leads: () => boolean
  readonly #waiting: Waiting[] = []
  /** By the prefix of the bucket's parts. */
  readonly #cursors = new Map<string, Cursors>()
  readonly #job: PeriodicJob
  #sweptAtMs = performance.now()

  constructor(context: MaintenanceContext, leads: () => boolean) {
    this.#context = context
    this.#leads = leads
    this.#job = context.jobs.start({
      name: 'multipart-maintenance',
      failure: 'unused parts will be removed later',
      everyMs: context.limits.partsGraceMs / ticksPerGrace,
      run: () => this.#run(),
    })
  }

  release(owner: PartsOwner, tries = 0): void {
    const dueAtMs = performance.now() + this.#context.limits.partsGraceMs
    if (this.#waiting.length < waitingMax && tries < triesMax)
      this.#waiting.push({ ...owner, dueAtMs, tries })
  }

  /** Idempotent. */
  close(): Promise<void> {
    return this.#job.close()
  }

  async #run(): Promise<'skipped' | void> {
    const context = this.#context
    const due = this.#waiting.findLastIndex(({ dueAtMs }) => dueAtMs <= performance.now()) + 1
    for (const owner of this.#waiting.splice(0, due)) {
      if (this.#job.signal.aborted) return
      const isDone = await removeUnusedParts({ context, bucketName: owner.bucket }, owner).catch(
        this.#onFailure,
      )
      if (!isDone) this.release(owner, owner.tries + 1)
    }
    if (!this.#leads() || performance.now() - this.#sweptAtMs < context.limits.partsSweepEveryMs)
      return due === 0 ? 'skipped' : undefined
    this.#sweptAtMs = performance.now()
    for (const bucketName of context.watch.snapshot.buckets.keys())
      if (!this.#job.signal.aborted) await this.#sweep({ context, bucketName }).catch(this.#onFailure)
  }

  async #sweep(scope: BucketWriteScope): Promise<void> {
    const { partUploadMs, partsGraceMs } = this.#context.limits
    const prefix = prefixOf(scope, 'part')
    const endedBeforeMs = Date.now() - partUploadMs - partsGraceMs
    const ended = prefix + formatVersion(BigInt(Math.floor(endedBeforeMs - partUploadMs)) << 16n)
    const cursors = this.#cursors.get(prefix) ?? { ended, revisited: '' }
    this.#cursors.set(prefix, cursors)
    // Returns whether it has reached the end.
    const walk = async (cursor: keyof Cursors, countMax: number) => {
      let count = 0
      for await (const { name } of walkNames(scope, {
        prefix,
        delimiter: '/',
        after: cursors[cursor],
        needs: 'every node',
      })) {
        const uploadId = name.slice(prefix.length, -1)
        if (!(msOfVersion(uploadId) < endedBeforeMs)) break
        if (this.#job.signal.aborted || count++ === countMax) return false
        // Before the work, so that one that always fails does not stop the others.
        cursors[cursor] = name
        await removeUnusedParts(scope, { uploadId })
      }
      return true
    }
    await walk('ended', Number.POSITIVE_INFINITY)
    if (await walk('revisited', revisitedMax)) cursors.revisited = ''
  }

  /** Returns whether there is nothing more to try. */
  readonly #onFailure = (err: unknown): boolean => {
    if (codeOf(err) === 'BUCKET_UNKNOWN') return true
    this.#job.noteFailure(err)
    return false
  }
}
