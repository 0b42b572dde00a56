// A loss marker is a needle without data that stands for a lost version. It outranks every older needle of its name, so none of them is
// served, and any intact copy of its version outranks it. See docs/design/formats/losses.md.
import { isErasureRecord } from '@backpack/protocol'
import { hasExpired } from './blob-metadata.js'
import type { IndexRecord } from './index-format.js'
import { type NeedleFields, needleKinds } from './needle-format.js'

export type LostNeedle = Pick<IndexRecord, 'name' | 'version' | 'tombstone' | 'expirySeconds'>

const nothing = Buffer.alloc(0)

export function isLossMarker({ kind }: { readonly kind: number }): boolean {
  return kind === needleKinds.lost
}

/** The needle that takes the place of a lost one. A tombstone or an erasure record has no data to lose, so it is simply written again. */
export function substituteFor(lost: LostNeedle): NeedleFields & { readonly data: readonly Buffer[] } {
  const { name, version, tombstone, expirySeconds } = lost
  return {
    name,
    version,
    tombstone,
    expirySeconds,
    kind: tombstone || isErasureRecord(name.toString()) ? needleKinds.blob : needleKinds.lost,
    contentType: nothing,
    metadata: nothing,
    dataLength: 0,
    dataChecksum: 0,
    chunkChecksums: [],
    data: [],
  }
}

/** The loss markers of one volume, including those that were replaced. The key map does not know the kind of a needle. */
export class LossMarkers {
  /** Changes when a marker is added or replaced. */
  revision = 0
  readonly #offsets: number[] = []
  readonly #expirySeconds: number[] = []

  get count(): number {
    return this.#offsets.length
  }

  /** Takes the records of the volume in order, and ignores other needles. */
  note(record: Pick<IndexRecord, 'kind' | 'offsetBytes' | 'expirySeconds'>): void {
    if (record.kind !== needleKinds.lost) return
    this.#offsets.push(record.offsetBytes)
    this.#expirySeconds.push(record.expirySeconds)
    this.revision++
  }

  noteReplaced(offsetBytes: number): void {
    if (this.has(offsetBytes)) this.revision++
  }

  /** False once the marker has expired, because it then counts as a deletion. */
  has(offsetBytes: number): boolean {
    for (let low = 0, high = this.count; low < high;) {
      const middle = (low + high) >>> 1
      const found = this.#offsets[middle] as number
      if (found === offsetBytes) return !hasExpired(this.#expirySeconds[middle] as number)
      if (found < offsetBytes) low = middle + 1
      else high = middle
    }
    return false
  }
}
