// Finds and reads the needle of a variant, either for an original that the caller has read, or together with the original's prefix.
import type { FoundNeedle } from '../engine/blob/blob-finder.js'
import type { HotReader } from '../engine/blob/hot-reader.js'
import {
  detailsChecksum,
  headerVersion,
  metadataIn,
  readNeedleHeader,
} from '../engine/volume/needle-format.js'
import type { NeedleLocation } from '../engine/volume/needle-location.js'
import { isNameOf, isReadWhole, nameOf, type NeedleRead, readNeedle } from '../engine/volume/needle-reader.js'
import { StoreError } from '../errors.js'
import type { StoreContext } from '../open-context.js'
import { checksumOfKey, fitsInVariant, metadataOfFormat1, originalIn } from './variant-metadata.js'
import { whileOpen } from './variant-needles.js'
import type { VariantRing } from './variant-ring.js'
import type { VariantPlace } from './variant-volume.js'
import type { VariantMemory } from './variants.js'

export interface VariantReaderContext extends Pick<StoreContext, 'keyMap' | 'volumes' | 'disk'> {
  readonly store: { readonly hotReader: HotReader | undefined }
}

export interface FoundVariant extends FoundNeedle {
  /** Whether it must be written again before readWithOriginal() finds it: it has format 1, or its original has moved. */
  readonly isOutdated: boolean
}

/** Without `memory`, the data of a large variant is not read. */
interface ReadOptions {
  readonly withData: boolean
  readonly memory?: VariantMemory | undefined
}

/** A header has the magic and a checksum of its location first. The rest is the same wherever the needle is. */
const placeBytes = 8

export class VariantReader {
  damagedReads = 0
  readonly #context: VariantReaderContext
  readonly #ring: VariantRing

  constructor(context: VariantReaderContext, ring: VariantRing) {
    this.#context = context
    this.#ring = ring
  }

  /** 'later': the variant is large, or `memory` does not allow the read. Throws DISK_SLOW. */
  async read(
    original: NeedleRead,
    key: string,
    options: ReadOptions,
  ): Promise<FoundVariant | 'later' | undefined> {
    const name = nameOf(original)
    const prefix = original.bytes.subarray(0, original.header.prefixBytes)
    const place = this.#ring.find({ name, detailsChecksum: checksumOfKey(key) })
    const found = await this.#readAt(place, name, options)
    if (found === 'later') return found
    const copy = found && originalIn(metadataOf(found), key)
    if (found !== undefined && copy?.subarray(placeBytes).equals(prefix.subarray(placeBytes)) === true) {
      const isOutdated = !copy.equals(prefix)
      if (!isOutdated) place?.noteCompared()
      return { ...found, isOutdated }
    }
    const metadata = metadataOfFormat1(key, original)
    const checksum = detailsChecksum(metadata, original.header.expirySeconds)
    const old = await this.#readAt(this.#ring.find({ name, detailsChecksum: checksum }), name, options)
    if (typeof old !== 'object') return old
    const isWanted =
      headerVersion(old.needle.header) === headerVersion(original.header) && metadata.equals(metadataOf(old))
    return isWanted ? { ...old, isOutdated: fitsInVariant(original) } : undefined
  }

  /**
   * Takes the original's prefix from the variant, with one read. The checksum in that prefix covers the volume and the offset, so it
   * verifies only while the key map points to the needle of which the variant was made.
   *
   * While a store runs, no other needle takes that location. But volumes can be rolled back while it is stopped, so after a start each
   * variant is first compared with its original by read(). Undefined if that is needed. Throws DISK_SLOW and KEY_MAP_AWAY.
   */
  async readWithOriginal(
    name: Buffer,
    key: string,
    memory: VariantMemory,
  ): Promise<
    { original: { entry: NeedleLocation; needle: NeedleRead }; variant: FoundNeedle } | 'later' | undefined
  > {
    const { keyMap, volumes } = this.#context
    const place = this.#ring.find({ name, detailsChecksum: checksumOfKey(key) })
    const entry = place?.isCompared === true ? await keyMap.find(name) : undefined
    const seed = entry?.tombstone === false ? volumes.get(entry.volumeId)?.file.seed : undefined
    if (entry === undefined || seed === undefined) return undefined
    const found = await this.#readAt(place, name, { withData: true, memory })
    if (typeof found !== 'object') return found
    const bytes = originalIn(metadataOf(found), key)
    const header = bytes && readNeedleHeader(bytes, 0, { seed, offsetBytes: entry.offsetBytes })
    if (bytes === undefined || typeof header !== 'object' || !isNameOf(bytes, 0, header, name))
      return undefined
    return { original: { entry, needle: { header, bytes, dataVerified: false } }, variant: found }
  }

  async #readAt(
    place: VariantPlace | undefined,
    name: Buffer,
    { withData, memory }: ReadOptions,
  ): Promise<FoundNeedle | 'later' | undefined> {
    if (place === undefined) return undefined
    const { volume, entry } = place
    const { file } = volume
    const { disk, store } = this.#context
    const { hotReader } = store
    if (memory?.isOnlyCached === true && hotReader?.isRecentPlace(file, entry) !== true) return 'later'
    if (memory !== undefined && !(isReadWhole(entry.lengthBytes) && memory.reserve(entry.lengthBytes)))
      return 'later'
    const recent = hotReader?.readAt(file, entry, name, memory?.take ?? allocate)
    if (recent !== undefined) return { volume, entry, needle: recent }
    if (memory?.isOnlyCached === true && !disk.isPrompt) return 'later'
    const read = () => whileOpen(file, () => readNeedle(file, entry, { name, withData }))
    const needle = await disk.forClient(read, memory?.isAbandoned).catch(asUnreadable)
    if (typeof needle === 'string') {
      if (needle !== 'name') this.damagedReads++
      return undefined
    }
    if (needle.dataVerified) hotReader?.notePlace(file, entry, needle.bytes.length)
    return { volume, entry, needle }
  }
}

function metadataOf({ needle }: FoundNeedle): Buffer {
  return metadataIn(needle.bytes, 0, needle.header)
}

function allocate(bytes: number): Buffer {
  return Buffer.allocUnsafe(bytes)
}

function asUnreadable(error: unknown): 'unreadable' {
  if (error instanceof StoreError && (error.code === 'DISK_SLOW' || error.code === 'ABORTED')) throw error
  return 'unreadable'
}
