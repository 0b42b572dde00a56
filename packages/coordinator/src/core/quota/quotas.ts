// Admits uploads to the buckets that have a quota, and warns of buckets that are nearly full. See docs/design/quotas.md.
import type { NamedBucket } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { formatBytes, sleep } from '@backpack/system'
import { type RaisedAlarm, raise } from '../alarms/alarm.js'
import { type EstimateContext, SizeEstimates } from './size-estimates.js'

const warningRatio = 0.9
/** An upload waits no longer for a new estimate. */
const waitMs = 250
/** Refused uploads cause no more than one round of queries in this time. */
const renewalMs = 250
/** Uploads that end within this time share an entry. */
const slotMs = 20
/** No estimate is older. */
const rememberedMs = 60_000

/** What this process has admitted to one bucket. */
interface Admitted {
  inFlightBytes: number
  /** The uploads that have ended, the oldest first. `bytesBefore` is `endedBytes` from before them. */
  readonly slots: { readonly fromMs: number; untilMs: number; readonly bytesBefore: number }[]
  endedBytes: number
}

export interface QuotaClaim {
  /** Takes the size of the body, as far as it is known. Throws QUOTA_EXCEEDED. */
  readonly checkSize: (sizeBytes: number) => void
  /** Call it once. After a failure, the upload may be stored all the same, but then the next estimate has it. */
  end(outcome: 'stored' | 'failed'): void
}

export class Quotas {
  readonly estimates: SizeEstimates
  readonly #context: EstimateContext
  /** By namespace. */
  readonly #admitted = new Map<string, Admitted>()
  /** By namespace: since when the size has been unknown, on the clock of performance.now(). */
  #unknownSinceMs = new Map<string, number>()

  constructor(context: EstimateContext) {
    this.#context = context
    this.estimates = new SizeEstimates(context)
  }

  /** `replacedBytes` is the size of the object that the upload overwrites. Throws QUOTA_EXCEEDED. */
  async claim(
    bucket: NamedBucket,
    {
      sizeBytes = 0,
      replacedBytes = 0,
    }: { sizeBytes?: number | undefined; replacedBytes?: number | undefined },
  ): Promise<QuotaClaim> {
    const admitted = this.#admittedTo(bucket)
    let claimedBytes = 0
    const fits = (bytes: number) => {
      const growthBytes = bytes - replacedBytes
      if (replacedBytes > 0 && growthBytes <= 0) return true
      const usedBytes = this.#usedBytes(bucket, admitted)
      return (
        usedBytes === undefined || usedBytes - claimedBytes + growthBytes <= (bucket.quotaBytes ?? Infinity)
      )
    }
    const checkSize = (bytes: number) => {
      if (claimedBytes > 0 && bytes <= claimedBytes) return
      if (!fits(bytes)) throw this.#refusal(bucket)
      // An overwrite claims its whole size, because the old object may be deleted before it ends.
      admitted.inFlightBytes += bytes - claimedBytes
      claimedBytes = bytes
    }
    await this.estimates.refresh({ waitMs })
    if (!fits(sizeBytes)) await this.#renewEstimate()
    checkSize(sizeBytes)
    return {
      checkSize,
      end: (outcome) => {
        admitted.inFlightBytes -= claimedBytes
        if (outcome === 'stored') noteEnded(admitted, claimedBytes)
      },
    }
  }

  /** Uses the last estimates, and asks the stores again if any bucket has a quota. Never rejects. */
  async alarms(): Promise<RaisedAlarm[]> {
    const { watch, limits } = this.#context
    const limited = [...watch.snapshot.buckets.values()].filter(({ quotaBytes }) => quotaBytes !== undefined)
    const before = this.#unknownSinceMs
    if (limited.length > 0) await this.estimates.refresh({ waitMs })
    this.#unknownSinceMs = new Map()
    return limited.flatMap((bucket) => {
      const { name, namespace, quotaBytes = 0 } = bucket
      const { bytes } = this.estimates.of(bucket) ?? {}
      if (bytes !== undefined) {
        const message = `Bucket ${name} has used ${formatBytes(bytes)} of its quota of ${formatBytes(quotaBytes)}`
        return bytes < warningRatio * quotaBytes ? [] : raise('ROOM_LOW', message, { bucket: name })
      }
      const sinceMs = before.get(namespace) ?? performance.now()
      this.#unknownSinceMs.set(namespace, sinceMs)
      // After a start, the stores need a moment.
      if (performance.now() - sinceMs < limits.failingAfterMs / 6) return []
      const message = `The size of bucket ${name} is unknown, so its quota refuses nothing. No current copy of one of its shards reports it`
      return raise('ROOM_LOW', message, { bucket: name })
    })
  }

  /** Gets an estimate that begins after this call, so that an upload right after a delete succeeds. */
  async #renewEstimate(): Promise<void> {
    const askedAtMs = performance.now()
    await this.estimates.refresh({ ageMsMax: Number.POSITIVE_INFINITY, waitMs })
    await sleep(Math.max(0, this.estimates.roundAtMs + renewalMs - performance.now()))
    await this.estimates.refresh({ ageMsMax: performance.now() - askedAtMs, waitMs })
  }

  #admittedTo({ namespace }: NamedBucket): Admitted {
    let admitted = this.#admitted.get(namespace)
    if (admitted === undefined) {
      const namespaces = new Set(
        [...this.#context.watch.snapshot.buckets.values()].map((each) => each.namespace),
      )
      for (const known of this.#admitted.keys()) if (!namespaces.has(known)) this.#admitted.delete(known)
      this.#admitted.set(namespace, (admitted = { inFlightBytes: 0, slots: [], endedBytes: 0 }))
    }
    return admitted
  }

  /** The estimate, and the uploads that it may lack. Undefined if the estimate is unknown. */
  #usedBytes(bucket: NamedBucket, { inFlightBytes, slots, endedBytes }: Admitted): number | undefined {
    const estimate = this.estimates.of(bucket)
    if (estimate === undefined) return undefined
    while (slots[0] !== undefined && slots[0].untilMs < estimate.sinceMs) slots.shift()
    return estimate.bytes + inFlightBytes + endedBytes - (slots[0]?.bytesBefore ?? endedBytes)
  }

  #refusal({ name, quotaBytes = 0 }: NamedBucket): ClusterError {
    const message = `This upload would take bucket ${name} beyond its quota of ${formatBytes(quotaBytes)}. Delete objects, or ask the owner to raise the quota. Aborted uploads and deleted multipart objects count for about 5 more minutes`
    return new ClusterError('QUOTA_EXCEEDED', message)
  }
}

function noteEnded(admitted: Admitted, bytes: number): void {
  const { slots } = admitted
  const nowMs = performance.now()
  const last = slots.at(-1)
  if (last !== undefined && nowMs - last.fromMs < slotMs) last.untilMs = nowMs
  else slots.push({ fromMs: nowMs, untilMs: nowMs, bytesBefore: admitted.endedBytes })
  admitted.endedBytes += bytes
  while (nowMs - (slots[0]?.untilMs ?? nowMs) > rememberedMs) slots.shift()
}
