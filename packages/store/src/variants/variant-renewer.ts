// Writes a variant that was just served into the newest volume, because it is near its eviction or its metadata is outdated.
import type { FoundNeedle } from '../engine/blob/blob-finder.js'
import { encodeContentType } from '../engine/blob/put-rules.js'
import { hasExpired } from '../engine/volume/blob-metadata.js'
import { detailsChecksum, metadataIn, readNeedleHeader } from '../engine/volume/needle-format.js'
import { isSamePlace } from '../engine/volume/needle-location.js'
import type { NeedleRead } from '../engine/volume/needle-reader.js'
import type { StoreContext } from '../open-context.js'
import type { StoreState } from '../store-state.js'
import { packedLocationOf } from './originals.js'
import { chunkChecksumsOf, dataOf, draftOf } from './variant-needles.js'
import type { VariantRing } from './variant-ring.js'

/** A renewal only saves later work, so it is left out if this much waits for the disk. */
const waitingBytesMax = 16 * 1024 * 1024
/** Each counts as this much at least, because new variants wait behind them. */
const waitingBytesMin = 256 * 1024

type RenewerContext = Pick<StoreContext, 'keyMap' | 'volumes'> & { readonly state: StoreState }

interface Renewal {
  readonly original: NeedleRead
  readonly key: string
  /** Needed for a large variant, whose needle was read without its data. */
  readonly chunks?: AsyncIterable<Buffer>
}

export class VariantRenewer {
  readonly #context: RenewerContext
  readonly #ring: VariantRing
  #waitingBytes = 0

  constructor(context: RenewerContext, ring: VariantRing) {
    this.#context = context
    this.#ring = ring
  }

  /** Never rejects. It copies the bytes of both needles before it returns. */
  async renew(variant: FoundNeedle, renewal: Renewal): Promise<void> {
    const bytes = Math.max(waitingBytesMin, variant.needle.header.dataLength)
    if (this.#waitingBytes + bytes > waitingBytesMax || !this.#context.state.isOpen) return
    this.#waitingBytes += bytes
    // After a failure, the next read tries again.
    await this.#write(variant, renewal).catch(() => undefined)
    this.#waitingBytes -= bytes
  }

  async #write({ needle, entry }: FoundNeedle, { original, key, chunks }: Renewal): Promise<void> {
    const { dataLength, dataChecksum, expirySeconds } = needle.header
    const stored = dataOf(needle)
    const data: Buffer[] = chunks === undefined ? [Buffer.from(stored.data)] : []
    const draft = draftOf(
      { data, dataLength, dataChecksum, chunkChecksums: chunkChecksumsOf(needle) },
      { original, key, contentType: encodeContentType(stored.contentType) },
    )
    const { name } = draft
    const metadata = metadataIn(needle.bytes, 0, needle.header)
    const identity = { name, detailsChecksum: detailsChecksum(metadata, expirySeconds) }
    const prefix = Buffer.from(original.bytes.subarray(0, original.header.prefixBytes))
    if (chunks !== undefined) for await (const chunk of chunks) data.push(Buffer.from(chunk))
    const mark = await this.#markIfCurrent(name, prefix)
    if (mark === undefined) return
    // While the write waits for its turn, the variant may be replaced, and the photo may be deleted and erased.
    await this.#ring.add(draft, mark, async () => {
      const latest = this.#ring.find(identity)?.entry ?? entry
      return isSamePlace(latest, entry) && (await this.#markIfCurrent(name, prefix)) === mark
    })
  }

  /** It needs no read, because the checksum in the original's prefix verifies only for the location of that needle. */
  async #markIfCurrent(name: Buffer, prefix: Buffer): Promise<number | undefined> {
    const { keyMap, volumes } = this.#context
    const entry = await keyMap.find(name)
    const seed = entry?.tombstone === false ? volumes.get(entry.volumeId)?.file.seed : undefined
    if (entry === undefined || seed === undefined) return undefined
    const header = readNeedleHeader(prefix, 0, { seed, offsetBytes: entry.offsetBytes })
    return typeof header === 'object' && !hasExpired(header.expirySeconds)
      ? packedLocationOf(entry)
      : undefined
  }
}
