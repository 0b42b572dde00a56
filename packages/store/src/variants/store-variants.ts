// Caches the variants of a store's photos. A variant is valid only while its original is served in the same version, so nothing has to
// be invalidated when a photo is removed. docs/design/formats/variants.md has the rules.
import { storedVariantBytesMax, variantKeyPattern } from '@backpack/protocol'
import { existsSync } from 'node:fs'
import type { BlobFinder, FoundNeedle } from '../engine/blob/blob-finder.js'
import { BlobHandle } from '../engine/blob/blob-handle.js'
import { toBlobInfo } from '../engine/blob/blob-info.js'
import type { DownloadMemory } from '../engine/blob/download-memory.js'
import type { HotReader } from '../engine/blob/hot-reader.js'
import type { BodyReceiver, BodySource } from '../engine/blob/incoming/body-receiver.js'
import { checkChecksum, encodeContentType } from '../engine/blob/put-rules.js'
import type { CompactOptions } from '../maintenance/compact/compactor.js'
import { writeError } from '../engine/disk/disk-errors.js'
import { StoreError } from '../errors.js'
import type { StoreContext } from '../open-context.js'
import { variantsDirectory } from '../engine/recovery/open-directory.js'
import type { StoreState } from '../store-state.js'
import { encodeName } from '../engine/volume/blob-name.js'
import { contentTypeOf, type NeedleRead } from '../engine/volume/needle-reader.js'
import { isLiveIn, isUnreadable, packedLocationOf } from './originals.js'
import { fullnessOf, roomOf } from './variant-fullness.js'
import { lastingCountMax, memorySharers, variantLimits } from './variant-limits.js'
import { VariantRing } from './variant-ring.js'
import type { Originals } from './originals.js'
import { VariantSweeper } from './variant-sweeper.js'
import type {
  PutSizeOptions,
  VariantAddress,
  VariantData,
  VariantMemory,
  Sizes,
  SizesStats,
  VariantsWithOriginals,
} from './variants.js'
import { dataOf, draftOf } from './variant-needles.js'
import { VariantReader } from './variant-reader.js'
import { VariantRenewer } from './variant-renewer.js'
import { hasExpired } from '../engine/volume/blob-metadata.js'

export interface VariantsContext extends StoreContext {
  readonly finder: BlobFinder
  readonly changes: Originals['changes']
  readonly state: StoreState
  readonly store: {
    readonly bodies: BodyReceiver
    readonly downloads: DownloadMemory
    readonly hotReader: HotReader | undefined
  }
}

export class StoreVariants implements Sizes {
  readonly #context: VariantsContext
  readonly #counts = { hits: 0, misses: 0, stored: 0, damagedReads: 0 }
  /** These four are undefined until there is a variant. */
  #ring: VariantRing | undefined
  #reader: VariantReader | undefined
  #renewer: VariantRenewer | undefined
  #sweeper: VariantSweeper | undefined
  /** What space() has last returned. */
  #freeBytes = Number.POSITIVE_INFINITY

  /** The variants of earlier runs are loaded while the store serves. A store that is opened for reading has none. */
  constructor(context: VariantsContext) {
    this.#context = context
    if (!context.options.readOnly && context.options.sizesBytesMax === undefined) memorySharers.add(this)
    if (!context.options.readOnly && existsSync(variantsDirectory(context.options.path))) this.#start()
  }

  /**
   * Returns a variant whose bytes have all been verified. Throws INVALID_OPTIONS, NAME_INVALID, NAME_TOO_LONG, STORE_BUSY and
   * KEY_MAP_AWAY.
   */
  async open(address: VariantAddress): Promise<BlobHandle | undefined> {
    this.#context.state.requireReadable()
    const variant = await this.#open(address, checkedName(address))
    this.#counts[variant === undefined ? 'misses' : 'hits']++
    return variant
  }

  async read(
    original: NeedleRead,
    key: string,
    memory: VariantMemory,
  ): Promise<VariantData | 'later' | undefined> {
    // Lookups of photos share the batch, and must not wait for the variants to load.
    if (this.#ring?.isReady === false) return 'later'
    checkKey(key)
    const found = await this.#reader?.read(original, key, { withData: true, memory })
    if (found === 'later') return found
    this.#counts[found === undefined ? 'misses' : 'hits']++
    if (found !== undefined && (found.isOutdated || this.#ring?.wantsRenewal(found.volume) === true))
      void this.#renewer?.renew(found, { original, key })
    return found && dataOf(found.needle)
  }

  /** Like read(), but it also finds the original, without reading it. Undefined if it cannot: then find the original, and use read(). */
  async readWithOriginal(
    name: string,
    key: string,
    memory: VariantMemory,
  ): ReturnType<VariantsWithOriginals['readWithOriginal']> {
    this.#context.state.requireReadable()
    if (this.#ring?.isReady !== true) return undefined
    checkKey(key)
    const found = await this.#reader?.readWithOriginal(encodeName(name), key, memory)
    if (typeof found !== 'object') return found
    const { entry, needle } = found.original
    if (hasExpired(needle.header.expirySeconds)) return undefined
    this.#counts.hits++
    if (this.#ring.wantsRenewal(found.variant.volume))
      void this.#renewer?.renew(found.variant, { original: needle, key })
    return { entry, needle, variant: dataOf(found.variant.needle) }
  }

  /**
   * Returns false if the original is not served in this version. A power cut may lose the variant. Throws like open() and Store.put().
   */
  async put(address: VariantAddress, source: BodySource, options: PutSizeOptions = {}): Promise<boolean> {
    const { state, store } = this.#context
    const { version, key } = address
    state.requireWritable()
    const name = checkedName(address)
    const contentType = encodeContentType(options.contentType)
    checkLength(options.sizeBytes ?? 0)
    const body = await store.bodies.receive(source, options, async () => undefined)
    try {
      checkLength(body.dataLength)
      checkChecksum(body.dataChecksum, options.checksum)
      const original = await this.#original(name, version)
      if (original === undefined) return false
      state.requireWritable()
      const isStored = await (this.#ring ?? this.#start())
        .add(draftOf(body, { original: original.needle, key, contentType }), packedLocationOf(original.entry))
        .catch((cause: unknown) => Promise.reject(writeError(cause, 'A variant could not be written')))
      if (!isStored)
        throw new StoreError(
          'DISK_FULL',
          'There is no room for this variant; see sizesBytesMax (--sizes-bytes-max)',
        )
      this.#counts.stored++
      return true
    } finally {
      await body.release()
    }
  }

  /** The disk as photos see it: the space of the variants counts as free. If that will soon be needed, variants are evicted first. */
  async space(): Promise<{ freeBytes: number; totalBytes: number }> {
    const { options } = this.#context
    let space = await options.files.space(options.path)
    if (this.#ring === undefined) {
      this.#freeBytes = space.freeBytes
      return space
    }
    this.#ring.fitMemory()
    const lackingBytes = variantLimits(space.totalBytes, options).freeBytesMin - space.freeBytes
    if (lackingBytes > 0) {
      await this.free(lackingBytes)
      space = await options.files.space(options.path)
    }
    this.#freeBytes = space.freeBytes + this.#ring.usage.diskBytes
    return { ...space, freeBytes: this.#freeBytes }
  }

  /** Evicts the oldest variants until this much space is freed. */
  async free(bytes: number): Promise<void> {
    if (bytes > 0) await this.#ring?.free(bytes)
  }

  /** Returns the bytes that were reclaimed, or would be in a dry run. */
  async compact(options: CompactOptions): Promise<number> {
    return (await this.#sweeper?.compact(options)) ?? 0
  }

  /** `totalBytes` is the size of the disk. */
  stats(totalBytes: number): SizesStats {
    const ring = this.#ring
    const limits = variantLimits(totalBytes, this.#context.options)
    return {
      count: ring?.usage.count ?? 0,
      diskBytes: ring?.usage.diskBytes ?? 0,
      bytesMax: limits.bytesMax,
      ...fullnessOf(ring, limits, this.#freeBytes),
      room: roomOf(ring, limits, {
        freeBytes: Math.min(this.#freeBytes, totalBytes),
        countMax: memorySharers.has(this) ? lastingCountMax() : undefined,
      }),
      memoryBytes: ring?.volumes.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0) ?? 0,
      dropped: ring?.dropped ?? 0,
      ...this.#counts,
      damagedReads: this.#counts.damagedReads + (this.#reader?.damagedReads ?? 0),
    }
  }

  async close(): Promise<void> {
    memorySharers.delete(this)
    // The sweeper may be waiting for the volumes to load.
    this.#ring?.stop()
    await this.#sweeper?.close()
    await this.#ring?.close()
  }

  #start(): VariantRing {
    this.#ring = new VariantRing(this.#context)
    this.#reader = new VariantReader(this.#context, this.#ring)
    this.#renewer = new VariantRenewer(this.#context, this.#ring)
    this.#sweeper = new VariantSweeper(this.#context, this.#ring)
    return this.#ring
  }

  async #original(name: Buffer, version: bigint): Promise<FoundNeedle | undefined> {
    const { finder, lineage, store } = this.#context
    if (lineage.isMisplaced) return undefined
    try {
      const wanted = { withData: false }
      const found = store.hotReader?.find(name, wanted) ?? (await finder.find(name, wanted))
      if (found === undefined || !isLiveIn(found, version)) return undefined
      lineage.requireVerified(found.entry)
      return found
    } catch (error) {
      if (isUnreadable(error) || (error as StoreError).code === 'STORE_IN_DOUBT') return undefined
      throw error
    }
  }

  async #open(address: VariantAddress, name: Buffer): Promise<BlobHandle | undefined> {
    const ring = this.#ring
    if (ring === undefined) return undefined
    await ring.ready
    const { version, key } = address
    const original = await this.#original(name, version)
    if (original === undefined) return undefined
    const find = async (withData: boolean) => {
      const read = await this.#reader?.read(original.needle, key, { withData })
      return typeof read === 'object' ? read : undefined
    }
    const found = await find(true)
    if (found === undefined) return undefined
    const { needle, entry: location } = found
    const contentType = contentTypeOf(needle)
    const info = toBlobInfo({ ...needle.header, ...address, contentType, metadata: undefined, location })
    const variant = new BlobHandle(info, found, {
      memory: this.#context.store.downloads,
      hot: undefined,
      onDamage: () => this.#counts.damagedReads++,
      find: () => find(false),
    })
    try {
      // Damage in a later chunk would otherwise show only when half of the response has been sent.
      if (variant.data === undefined) for await (const _ of variant.read());
      if (ring.wantsRenewal(found.volume))
        void this.#renewer?.renew(found, { original: original.needle, key, chunks: variant.read() })
      return variant
    } catch (error) {
      if (isUnreadable(error) || (error as StoreError).code === 'STORE_CLOSED') return undefined
      throw error
    }
  }
}

function checkedName({ name, key }: VariantAddress): Buffer {
  checkKey(key)
  return encodeName(name)
}

function checkKey(key: string): void {
  if (variantKeyPattern.test(key)) return
  throw new StoreError(
    'INVALID_OPTIONS',
    'The key of a variant must have 1 to 64 lowercase letters, digits, _, . and -',
  )
}

function checkLength(bytes: number): void {
  if (bytes > storedVariantBytesMax)
    throw new StoreError('BLOB_TOO_LARGE', `A variant may have at most ${storedVariantBytesMax} bytes`)
}
