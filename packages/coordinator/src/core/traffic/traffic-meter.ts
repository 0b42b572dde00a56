// Counts the requests of clients for each bucket. A request only adds to plain numbers. They are passed on every few seconds: by a
// worker to its parent, and by the parent to the metrics and the daily figures.
import type { ClusterWatch } from '@backpack/cluster-model'

export const countNames = [
  'requests',
  'clientErrors',
  'serverErrors',
  'bytesIn',
  'bytesOut',
  'variantHits',
  'variantMisses',
] as const

export type Counts = Record<(typeof countNames)[number], number>

/** What a request counts for. */
export interface TrafficSubject {
  /** As the client has named it. */
  readonly bucket: string
  readonly variant?: 'hit' | 'miss' | undefined
}

export interface Exchange {
  readonly method: string
  readonly status: number
  readonly referer?: string | undefined
  /** Until the response began. Undefined if there was none. */
  readonly waitMs: number | undefined
  readonly bytesIn: number
  readonly bytesOut: number
}

interface Waits {
  /** One for each of `waitBoundsMs`, and one for longer waits. */
  readonly counts: number[]
  sumMs: number
}

/** What a worker reports to its parent. */
export interface TrafficIncrease {
  readonly buckets: ReadonlyMap<string, Counts>
  readonly waits: Record<(typeof waitKinds)[number], Waits>
}

export const noBucket: TrafficSubject = { bucket: '' }
/** For a request whose client has left before the response, as in nginx. */
export const abandonedStatus = 499
export const waitBoundsMs = [0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 10_000]
const waitKinds = ['read', 'variant', 'write'] as const

/** The console asks whether a name exists or is an image, and cancels thumbnails. Anybody can send this header, so a denial still counts. */
function isConsoleProbe({ status, referer }: Exchange): boolean {
  return [404, 412, 415, abandonedStatus].includes(status) && referer?.endsWith('/-/ui') === true
}

export class TrafficMeter {
  /** These two count from the start to the last settle(). Only the total includes removed buckets. */
  readonly total = noCounts()
  readonly buckets = new Map<string, Counts>()
  waits = noWaits()
  readonly #watch: Pick<ClusterWatch, 'snapshot'>
  #recent = new Map<string, Counts>()

  constructor(watch: Pick<ClusterWatch, 'snapshot'>) {
    this.#watch = watch
  }

  /** Call it once for each request, when its response has ended. */
  count({ bucket, variant }: TrafficSubject, exchange: Exchange): void {
    const { method, status, waitMs, bytesIn, bytesOut } = exchange
    const counts = this.#countsOf(bucket)
    counts.requests++
    counts.bytesIn += bytesIn
    counts.bytesOut += bytesOut
    if (status >= 400 && !isConsoleProbe(exchange)) this.countError(bucket, status)
    if (variant === 'hit') counts.variantHits++
    else if (variant === 'miss') counts.variantMisses++
    if (waitMs === undefined) return
    const isRead = method === 'GET' || method === 'HEAD' || method === 'OPTIONS'
    const waits = variant === undefined ? (isRead ? this.waits.read : this.waits.write) : this.waits.variant
    let at = 0
    while (waitMs > (waitBoundsMs[at] ?? Number.POSITIVE_INFINITY)) at++
    waits.counts[at] = (waits.counts[at] ?? 0) + 1
    waits.sumMs += waitMs
  }

  /** For a request that fails after its response has begun with the status 200. */
  countError(bucket: string, status: number): void {
    // With 501, the client has asked for a feature that Backpack does not have.
    if (status >= 500 && status !== 501) this.#countsOf(bucket).serverErrors++
    else if (status >= 400) this.#countsOf(bucket).clientErrors++
  }

  /** For a worker. Returns the counts, and begins again at zero. */
  take(): TrafficIncrease {
    const increase = { buckets: this.#recent, waits: this.waits }
    this.#recent = new Map()
    this.waits = noWaits()
    return increase
  }

  add({ buckets, waits }: TrafficIncrease): void {
    for (const [name, counts] of buckets) addCounts(countsIn(this.#recent, name), counts)
    for (const kind of waitKinds) {
      const own = this.waits[kind]
      own.sumMs += waits[kind].sumMs
      for (const [at, count] of waits[kind].counts.entries()) own.counts[at] = (own.counts[at] ?? 0) + count
    }
  }

  /** Updates `total` and `buckets`, and returns the increase. Only DailyTraffic may call it. */
  settle(): ReadonlyMap<string, Counts> {
    const recent = this.#recent
    this.#recent = new Map()
    for (const [name, counts] of recent) {
      addCounts(this.total, counts)
      addCounts(countsIn(this.buckets, name), counts)
    }
    // A worker may know of a new bucket a moment before its parent.
    for (const name of this.buckets.keys())
      if (name !== '' && !recent.has(name) && !this.#watch.snapshot.buckets.has(name))
        this.buckets.delete(name)
    return recent
  }

  /** Only the model supplies names, so a stranger cannot add one. */
  #countsOf(bucket: string): Counts {
    return countsIn(this.#recent, this.#watch.snapshot.buckets.get(bucket)?.name ?? '')
  }
}

export function noCounts(): Counts {
  return {
    requests: 0,
    clientErrors: 0,
    serverErrors: 0,
    bytesIn: 0,
    bytesOut: 0,
    variantHits: 0,
    variantMisses: 0,
  }
}

export function addCounts(sum: Counts, increase: Counts): void {
  for (const name of countNames) sum[name] += increase[name]
}

/** Adds the entry if it is missing. */
export function countsIn(rows: Map<string, Counts>, name: string): Counts {
  let counts = rows.get(name)
  if (counts === undefined) rows.set(name, (counts = noCounts()))
  return counts
}

function noWaits(): TrafficIncrease['waits'] {
  const none = () => ({ counts: [0, ...waitBoundsMs.map(() => 0)], sumMs: 0 })
  return { read: none(), variant: none(), write: none() }
}
