// Tries what clients do with a bucket: a lookup of a missing name, a listing, and a sample of its multipart photos. A round tries a
// few buckets. It runs when somebody asks for the status, and otherwise seldom.
import type { NamedBucket } from '@backpack/cluster-model'
import { codeOf, messageOf } from '@backpack/protocol'
import { type PeriodicJob, within } from '@backpack/system'
import { randomUUID } from 'node:crypto'
import pMap from 'p-map'
import type { BucketFacts } from '../alarms/cluster-facts.js'
import type { BucketReadContext } from '../bucket/objects/bucket-scope.js'
import { listPhotos } from '../bucket/objects/list-names.js'
import { headPhoto } from '../bucket/objects/read-photo.js'
import { verifyParts } from '../bucket/multipart/verify-parts.js'
import type { CoreContext } from '../core-context.js'

const bucketsPerRound = 16
const bucketsAtOnce = 4
const sampleSize = 4
/** For each bucket, this many damaged photos are remembered, and verified again until they are whole or gone. */
const damagedMax = 8
/** `backpack-cluster status` waits 3 s for a coordinator. A round that takes longer shows in the next status. */
const waitMsMax = 1_500
/** While something fails, rounds come this much sooner, so that the alarm ends soon after its cause. */
const failingFactor = { request: 5, background: 60 }

type Errors = Pick<BucketFacts, 'lookupError' | 'listingError'>

interface Tried {
  /** The number of the round. */
  readonly round: number
  readonly damagedNames: readonly string[]
}

export class BucketChecks {
  readonly #context: BucketReadContext
  readonly #job: PeriodicJob
  /** By namespace. */
  readonly #tried = new Map<string, Tried>()
  /** Lookups and listings fail because of shards. So the last result holds for all buckets with the same shards. */
  readonly #errors = new Map<string, Errors & { readonly round: number }>()
  #round = 0
  #running: Promise<void> | undefined
  /** On the clock of performance.now(). */
  #endedAtMs = performance.now()

  constructor(context: BucketReadContext & Pick<CoreContext, 'jobs'>) {
    this.#context = context
    this.#job = context.jobs.start({
      name: 'bucket-checks',
      failure: 'the buckets cannot be checked',
      run: (signal) => this.#run(signal),
    })
  }

  /** The buckets that have a problem. Starts a round if one is due, and on request waits a moment for it. Never rejects. */
  async read(occasion: 'request' | 'background'): Promise<readonly BucketFacts[]> {
    if (this.#running === undefined && this.#isDue(occasion)) {
      this.#running = this.#job.runNow().then(() => {
        this.#endedAtMs = performance.now()
        this.#running = undefined
      })
    }
    if (occasion === 'request' && this.#running !== undefined) await within(waitMsMax, this.#running)
    return this.#problems()
  }

  /** Idempotent. */
  close(): Promise<void> {
    return this.#job.close()
  }

  #isDue(occasion: 'request' | 'background'): boolean {
    const { watch, limits } = this.#context
    if (watch.snapshot.buckets.size === 0) return false
    if (occasion === 'request' && this.#round === 0) return true
    const everyMs = occasion === 'request' ? limits.bucketCheckMs : limits.bucketCheckIdleMs
    const factor = this.#problems().length === 0 ? 1 : failingFactor[occasion]
    return performance.now() - this.#endedAtMs >= everyMs / factor
  }

  #problems(): BucketFacts[] {
    return [...this.#context.watch.snapshot.buckets.values()].flatMap((bucket) => {
      const { lookupError, listingError } = this.#errors.get(shardsOf(bucket)) ?? {}
      const damaged = this.#tried.get(bucket.namespace)?.damagedNames.length ?? 0
      const isSound = lookupError === undefined && listingError === undefined && damaged === 0
      return isSound ? [] : [{ name: bucket.name, lookupError, listingError, damaged }]
    })
  }

  async #run(signal: AbortSignal): Promise<void> {
    this.#round++
    const buckets = [...this.#context.watch.snapshot.buckets.values()]
    keepOnly(this.#tried, new Set(buckets.map(({ namespace }) => namespace)))
    keepOnly(this.#errors, new Set(buckets.map(shardsOf)))
    // Given the signal, pMap() would not wait for the checks in flight, and neither would close().
    const check = (bucket: NamedBucket) => (signal.aborted ? undefined : this.#try(bucket, signal))
    await pMap(this.#choose(buckets), check, { concurrency: bucketsAtOnce })
  }

  /** Some that had a problem, then one for each set of shards, then the others. Within each group, those that waited longest. */
  #choose(buckets: readonly NamedBucket[]): NamedBucket[] {
    const roundOf = ({ namespace }: NamedBucket) => this.#tried.get(namespace)?.round ?? 0
    const sorted = buckets.toSorted((one, other) => roundOf(one) - roundOf(other))
    const failing = new Set(this.#problems().map(({ name }) => name))
    const firstOfShards = new Map(sorted.toReversed().map((bucket) => [shardsOf(bucket), bucket]))
    const chosen = new Set([
      ...sorted.filter(({ name }) => failing.has(name)).slice(0, bucketsPerRound / 4),
      ...sorted.filter((bucket) => firstOfShards.get(shardsOf(bucket)) === bucket),
      ...sorted,
    ])
    return [...chosen].slice(0, bucketsPerRound)
  }

  async #try(bucket: NamedBucket, signal: AbortSignal): Promise<void> {
    const scope = { context: this.#context, bucketName: bucket.name, ignoresOrigin: true }
    const round = this.#round
    let damagedNames = this.#tried.get(bucket.namespace)?.damagedNames ?? []
    this.#tried.set(bucket.namespace, { round, damagedNames })
    const [lookupError, listingError] = await Promise.all([
      errorOf(headPhoto(scope, `status-check-${randomUUID()}`)),
      errorOf(listPhotos(scope, { limit: 1 })),
    ])
    const isSound = lookupError === undefined && listingError === undefined
    if (!isSound || this.#errors.get(shardsOf(bucket))?.round !== round)
      this.#errors.set(shardsOf(bucket), { round, lookupError, listingError })
    if (!isSound) return
    try {
      damagedNames = (await verifyParts(scope, { sampleSize, alsoNames: damagedNames, signal })).damagedNames
      this.#tried.set(bucket.namespace, { round, damagedNames: damagedNames.slice(0, damagedMax) })
    } catch (error) {
      // A node has just failed, or the bucket is gone. The next round shows that.
      if (codeOf(error) === undefined) this.#job.noteFailure(error)
    }
  }
}

function shardsOf({ writableAtMs }: NamedBucket): string {
  return [...writableAtMs.keys()].join(',')
}

function keepOnly(map: Map<string, unknown>, keys: ReadonlySet<string>): void {
  for (const key of map.keys()) if (!keys.has(key)) map.delete(key)
}

async function errorOf(attempt: Promise<unknown>): Promise<string | undefined> {
  try {
    await attempt
    return undefined
  } catch (error) {
    return codeOf(error) === 'BUCKET_UNKNOWN' ? undefined : messageOf(error)
  }
}
