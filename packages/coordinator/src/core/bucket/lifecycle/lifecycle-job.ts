// The leading coordinator applies lifecycle rules. A pass over a bucket lists only the prefixes of its rules. Buckets take turns, one
// page each, and a pass that fails continues later at the same name.
import type { LifecycleRule, NamedBucket } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { type PeriodicJob, ThreadSlices, Throttle } from '@backpack/system'
import { isDeepStrictEqual } from 'node:util'
import { requireComplete } from '../../consistency/completeness.js'
import { isOutdated } from '../../consistency/model-version.js'
import { type BucketWriteContext, type BucketWriteScope, prefixOf } from '../objects/bucket-scope.js'
import { listNames } from '../objects/list-names.js'
import { listedPhotoOf } from '../objects/photo-of.js'
import { mayHaveExpired, midnightAfter, prefixesToExamine } from './expiration.js'
import { expireObject, passedMs } from './expire-object.js'
import { SavedProgress } from './saved-progress.js'

const pageNames = 500
/** Objects expire at midnight, unless they are tagged or uploaded later. For those, a bucket rests this many times as long as its pass took. */
const restFactor = 100

interface Pass {
  readonly rules: readonly LifecycleRule[]
  /** In ms since 1970. 0 if an earlier leader began it, perhaps with other rules: then the next pass follows at once. */
  readonly startedAtMs: number
  /** The prefixes that are left. */
  readonly prefixes: string[]
  /** The last stored name that was examined under the first of them. */
  after: string
  expired: number
  busyMs: number
  /** When the pass continues after a failure, or the next one begins. On the clock of performance.now(). */
  dueAtMs: number
}

export class LifecycleJob {
  readonly #context: BucketWriteContext
  readonly #job: PeriodicJob
  readonly #stopWatching: () => void
  readonly #throttles: Readonly<Record<'listed' | 'examined' | 'expired', Throttle>>
  /** By the namespace of a bucket. */
  readonly #passes = new Map<string, Pass>()
  /** By the namespace of a bucket. The job is failing until all of them have recovered. */
  readonly #failures = new Map<string, { readonly bucket: string; readonly error: unknown }>()
  /** Undefined unless this coordinator leads, and some bucket has rules. */
  #progress: SavedProgress | undefined
  #hasMore = false

  constructor(context: BucketWriteContext) {
    const { limits, jobs, watch } = context
    this.#context = context
    this.#throttles = {
      listed: new Throttle(limits.lifecycleListedPerSecond),
      examined: new Throttle(limits.lifecycleLookupsPerSecond),
      expired: new Throttle(limits.lifecycleDeletesPerSecond),
    }
    this.#job = jobs.start({
      name: 'lifecycle',
      failure: 'objects that lifecycle rules have expired will be deleted later',
      waitMs: () => (this.#hasMore ? 0 : limits.lifecycleEveryMs),
      run: () => this.#run(),
    })
    let { modelVersion } = watch.snapshot
    this.#stopWatching = watch.onChange((snapshot) => {
      if (snapshot.modelVersion !== modelVersion) this.#job.runWithin(0)
      modelVersion = snapshot.modelVersion
    })
  }

  /** Idempotent. */
  close(): Promise<void> {
    this.#stopWatching()
    return this.#job.close()
  }

  async #run(): Promise<'skipped' | undefined> {
    const all = this.#context.leadership.isLeader ? [...this.#context.watch.snapshot.buckets.values()] : []
    const buckets = all.filter(({ lifecycle }) => lifecycle !== undefined)
    const namespaces = new Set(buckets.map(({ namespace }) => namespace))
    const wasFailing = this.#failures.size > 0
    for (const map of [this.#passes, this.#failures])
      for (const namespace of map.keys()) if (!namespaces.has(namespace)) map.delete(namespace)
    this.#hasMore = false
    if (buckets.length === 0) this.#progress = undefined
    else this.#progress ??= await SavedProgress.load(this.#context.tree)
    let hasWorked = false
    for (const bucket of buckets) {
      if (this.#job.signal.aborted) break
      const pass = this.#passOf(bucket)
      if (pass.prefixes.length === 0 || pass.dueAtMs > performance.now()) continue
      hasWorked = true
      await this.#takeTurn(bucket, pass)
    }
    this.#hasMore = hasWorked
    if (hasWorked && this.#context.leadership.isLeader && !this.#job.signal.aborted)
      await this.#saveProgress()
    for (const { bucket, error } of this.#failures.values()) this.#job.noteFailure(error, { bucket })
    return hasWorked || wasFailing ? undefined : 'skipped'
  }

  async #saveProgress(): Promise<void> {
    const unfinished = [...this.#passes].flatMap(([namespace, { prefixes, after }]) =>
      prefixes[0] === undefined ? [] : { namespace, prefix: prefixes[0], after },
    )
    await this.#progress?.save(unfinished, this.#context.limits.lifecycleEveryMs)
  }

  /** Begins a new one if the rules have changed, or if the last one has ended and the next is due. */
  #passOf({ namespace, lifecycle: rules = [] }: NamedBucket): Pass {
    const nowMs = passedMs({ context: this.#context })
    const last = this.#passes.get(namespace)
    if (last !== undefined && isDeepStrictEqual(last.rules, rules)) {
      const isResting = last.dueAtMs > performance.now() && nowMs < midnightAfter(last.startedAtMs)
      if (last.prefixes.length > 0 || isResting) return last
    }
    const prefixes = prefixesToExamine(rules, nowMs)
    const pass = { rules, startedAtMs: nowMs, prefixes, after: '', expired: 0, busyMs: 0, dueAtMs: 0 }
    const left = this.#progress?.take(namespace)
    if (left !== undefined && prefixes.includes(left.prefix)) {
      prefixes.splice(0, prefixes.indexOf(left.prefix))
      Object.assign(pass, { startedAtMs: 0, after: left.after })
    }
    this.#passes.set(namespace, pass)
    this.#failures.delete(namespace)
    return pass
  }

  async #takeTurn({ name: bucket, namespace }: NamedBucket, pass: Pass): Promise<void> {
    const context = this.#context
    const startedAtMs = performance.now()
    try {
      await this.#examinePage({ context, bucketName: bucket, namespace }, pass)
      this.#failures.delete(namespace)
    } catch (error) {
      pass.dueAtMs = performance.now() + context.limits.lifecycleEveryMs
      const isHarmless = this.#job.signal.aborted || isOutdated(error) || codeOf(error) === 'BUCKET_UNKNOWN'
      if (!isHarmless) this.#failures.set(namespace, { bucket, error })
      return
    }
    pass.busyMs += performance.now() - startedAtMs
    if (pass.prefixes.length > 0) return
    pass.dueAtMs = performance.now() + Math.max(context.limits.lifecycleEveryMs, restFactor * pass.busyMs)
    if (pass.expired > 0)
      context.log.info({ bucket, objects: pass.expired }, 'lifecycle rules have expired objects')
  }

  async #examinePage(scope: BucketWriteScope, pass: Pass): Promise<void> {
    const { signal } = this.#job
    const { listed, examined, expired } = this.#throttles
    await requireComplete(scope, 'expiry')
    const namespace = prefixOf(scope, 'photo')
    const query = { prefix: namespace + pass.prefixes[0], after: pass.after, needs: 'every node' } as const
    const slices = new ThreadSlices()
    const lines = await listNames(scope, query, pageNames)
    for (const { name, shard, blob } of lines) {
      if (slices.isOver) await slices.next()
      const object = blob && listedPhotoOf(name.slice(namespace.length), shard.id, blob)
      if (object !== undefined && mayHaveExpired(pass.rules, object, passedMs(scope))) {
        await examined.take(1, signal)
        if (!this.#context.leadership.isLeader) return
        if (await expireObject(scope, object.name, pass.rules).catch(skipContested)) {
          pass.expired++
          await expired.take(1, signal)
        }
      }
      pass.after = name
    }
    await listed.take(lines.length + 1, signal)
    if (lines.length === pageNames) return
    pass.prefixes.shift()
    pass.after = ''
  }
}

/** A name that clients keep writing must not hold up the others. The next pass examines it again. */
function skipContested(error: unknown): false {
  if (codeOf(error) !== 'COORDINATOR_BUSY') throw error
  return false
}
