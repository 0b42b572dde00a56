// Admits uploads to the buckets that have a quota, and warns of buckets that are nearly full. See docs/design/quotas.md.
import type { NamedBucket } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { formatBytes, sleep } from '@backpack/system'
import pMap from 'p-map'
import { type RaisedAlarm, raise } from '../alarms/alarm.js'
import { ReleasedParts, type SumReleased } from './released-parts.js'
import { type EstimateContext, type SizeEstimate, SizeEstimates } from './size-estimates.js'

const warningRatio = 0.9
/** An upload waits no longer for a new estimate. */
const waitMs = 250
/** Refused uploads cause no more than one round of queries in this time. */
const renewalMs = 250
/** Uploads that end within this time share an entry. */
const slotMs = 20
/** No estimate is older. */
const rememberedMs = 60_000
const searchedAtOnce = 8
/** So many workers or coordinators may use up the same room. */
const processesMax = 64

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

interface ClaimedUpload {
  /** Undefined if it is not announced. */
  readonly sizeBytes?: number | undefined
  /** The size of the object that the upload overwrites. */
  readonly replacedBytes?: number | undefined
  /** It replaces a public object with a private one, which no trash prevents. */
  readonly isWithdrawal?: boolean | undefined
}

export class Quotas {
  readonly #estimates: SizeEstimates
  readonly #released: ReleasedParts
  readonly #context: EstimateContext
  /** By namespace. */
  readonly #admitted = new Map<string, Admitted>()
  /** By namespace: since when the size has been unknown, on the clock of performance.now(). */
  #unknownSinceMs = new Map<string, number>()

  constructor(context: EstimateContext, sumReleased: SumReleased) {
    this.#released = new ReleasedParts(sumReleased)
    this.#context = context
    this.#estimates = new SizeEstimates(context)
  }

  /** Undefined if a shard has not reported for a minute. */
  async measure(bucket: NamedBucket): Promise<SizeEstimate | undefined> {
    await this.#estimates.refresh()
    await this.#findReleased(bucket)
    return this.#sizeOf(bucket)
  }

  /** Throws QUOTA_EXCEEDED. */
  async claim(bucket: NamedBucket, upload: ClaimedUpload): Promise<QuotaClaim> {
    const { replacedBytes = 0, isWithdrawal = false } = upload
    // An overwrite of unknown size is taken to be as large as what it replaces, until it proves to be larger.
    const { sizeBytes = replacedBytes } = upload
    const admitted = this.#admittedTo(bucket)
    let claimedBytes = 0
    // The old object may be deleted while the body arrives, and must not be subtracted twice then.
    let usedBytesMin = 0
    const fits = (bytes: number) => {
      const growthBytes = bytes - replacedBytes
      if (replacedBytes > 0 && growthBytes <= 0) return true
      const usedBytes = this.#usedBytes(bucket, admitted)
      if (usedBytes === undefined) return true
      return Math.max(usedBytesMin, usedBytes - claimedBytes) + growthBytes <= (bucket.quotaBytes ?? Infinity)
    }
    const checkSize = (bytes: number) => {
      if (claimedBytes > 0 && bytes <= claimedBytes) return
      if (!fits(bytes)) throw this.#refusal(bucket)
      // An overwrite claims its whole size, because the old object may be deleted before it ends.
      admitted.inFlightBytes += bytes - claimedBytes
      claimedBytes = bytes
    }
    await this.#estimates.refresh({ waitMs })
    const estimate = this.#estimates.of(bucket)
    // A body of unknown size cannot wait for a search when it reaches the quota.
    if (upload.sizeBytes === undefined || (estimate && this.#released.bytesIn(bucket, estimate) > 0))
      await this.#findReleased(bucket)
    if (!fits(sizeBytes) || this.#mayHaveExcessTrash(bucket, admitted)) {
      const askedAtMs = performance.now()
      await this.#renewEstimate()
      await this.#findReleased(bucket, askedAtMs)
      const excess = isWithdrawal ? undefined : describeExcessTrash(bucket, this.#sizeOf(bucket))
      if (excess !== undefined) throw new ClusterError('QUOTA_EXCEEDED', excess)
    }
    if (replacedBytes > 0) usedBytesMin = Math.max(replacedBytes, this.#sizeOf(bucket)?.bytes ?? 0)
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
    if (limited.length > 0) await this.#estimates.refresh({ waitMs })
    const isHigh = (bucket: NamedBucket) =>
      (this.#estimates.of(bucket)?.bytes ?? 0) >= warningRatio * (bucket.quotaBytes ?? 0)
    await pMap(limited.filter(isHigh), (bucket) => this.#findReleased(bucket), {
      concurrency: searchedAtOnce,
    })
    this.#unknownSinceMs = new Map()
    return limited.flatMap((bucket) => {
      const { name, namespace, quotaBytes = 0 } = bucket
      const size = this.#sizeOf(bucket)
      const excess = describeExcessTrash(bucket, size)
      if (excess !== undefined) return raise('ROOM_LOW', excess, { bucket: name })
      const { bytes } = size ?? {}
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
    await this.#estimates.refresh({ ageMsMax: Number.POSITIVE_INFINITY, waitMs })
    await sleep(Math.max(0, this.#estimates.roundAtMs + renewalMs - performance.now()))
    await this.#estimates.refresh({ ageMsMax: performance.now() - askedAtMs, waitMs })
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

  /** By default, one search serves for as long as its estimate does. */
  async #findReleased(bucket: NamedBucket, sinceMs = this.#estimates.roundAtMs): Promise<void> {
    const estimate = this.#estimates.of(bucket)
    if (estimate !== undefined) await this.#released.refresh(bucket, estimate, sinceMs)
  }

  /** The last estimate, in which the released parts count as trash. */
  #sizeOf(bucket: NamedBucket): SizeEstimate | undefined {
    const estimate = this.#estimates.of(bucket)
    const releasedBytes = estimate === undefined ? 0 : this.#released.bytesIn(bucket, estimate)
    if (estimate === undefined || releasedBytes === 0) return estimate
    return {
      ...estimate,
      bytes: estimate.bytes - releasedBytes,
      trashBytes: estimate.trashBytes + releasedBytes,
    }
  }

  /** The estimate, and the uploads that it may lack. Undefined if the estimate is unknown. */
  #usedBytes(bucket: NamedBucket, admitted: Admitted): number | undefined {
    const size = this.#sizeOf(bucket)
    return size && size.bytes + unseenBytesOf(admitted, size)
  }

  /** Whether a new estimate could show that. The uploads since the last one may have used the room, and each may have replaced an object. */
  #mayHaveExcessTrash(bucket: NamedBucket, admitted: Admitted): boolean {
    const size = this.#sizeOf(bucket)
    if (size === undefined) return false
    const unseenBytes = unseenBytesOf(admitted, size)
    const { quotaBytes = Infinity } = bucket
    if (size.roomBytes === 0) return size.trashBytes + unseenBytes > quotaBytes
    return unseenBytes >= Math.min(size.roomBytes, Math.max(quotaBytes, size.roomBytes / processesMax))
  }

  #refusal({ name, quotaBytes = 0 }: NamedBucket): ClusterError {
    const message = `This upload would take bucket ${name} beyond its quota of ${formatBytes(quotaBytes)}. Delete objects, or ask the owner to raise the quota`
    return new ClusterError('QUOTA_EXCEEDED', message)
  }
}

/** Why the bucket takes no uploads, if its trash would soon take the room or the trash of other buckets. */
function describeExcessTrash(
  { name, quotaBytes = Infinity }: NamedBucket,
  size: SizeEstimate | undefined,
): string | undefined {
  if (size === undefined || size.roomBytes > 0 || size.trashBytes <= quotaBytes) return undefined
  return `Bucket ${name} takes no uploads, because the disks are nearly full and its trash exceeds its quota of ${formatBytes(quotaBytes)}. The owner can add space, raise the quota, or run \`backpack trash empty ${name}\``
}

/** What this process has admitted, and the estimate may lack. */
function unseenBytesOf({ inFlightBytes, slots, endedBytes }: Admitted, { sinceMs }: SizeEstimate): number {
  while (slots[0] !== undefined && slots[0].untilMs < sinceMs) slots.shift()
  return inFlightBytes + endedBytes - (slots[0]?.bytesBefore ?? endedBytes)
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
