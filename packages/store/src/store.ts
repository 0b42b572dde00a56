// The store. Its methods are in this order: open, put, get, delete, scan, list, close.
import { refuseDemands } from '@backpack/protocol'
import { followDisk, type IdentifiedDisk, type Jobs, type SpaceGuard } from '@backpack/system'
import type { Readable } from 'node:stream'
import { BlobHandle } from './engine/blob/blob-handle.js'
import { type BlobInfo, infoOfNeedle } from './engine/blob/blob-info.js'
import type { DeleteResult, PutResult } from './engine/blob/blob-writer.js'
import type { CompactOptions, CompactResult } from './maintenance/compact/compactor.js'
import { DownloadMemory } from './engine/blob/download-memory.js'
import { FenceGuard } from './engine/blob/fence-guard.js'
import type { LeaseGrants } from './replication/lease-grants.js'
import type { DigestBucket } from './replication/digest/digest-sums.js'
import {
  type DigestEntry,
  type DigestListOptions,
  type DigestOptions,
  StoreDigests,
} from './replication/digest/store-digests.js'
import type { Tombstones } from './replication/digest/tombstones.js'
import { guardSpace } from './engine/disk/space-guard.js'
import { StoreError } from './errors.js'
import { BodyReceiver, type BodySource } from './engine/blob/incoming/body-receiver.js'
import { TableKeyMap } from './engine/key-map/table-key-map.js'
import type { Lineage } from './replication/epochs/lineage.js'
import type { HistoryBounds } from './replication/history-bounds.js'
import { encodeName } from './engine/volume/blob-name.js'
import type { ListEntry, ListOptions, NameLists } from './names/list-options.js'
import { hasSchedule } from './opening/load-volumes.js'
import { writeCleanStop } from './opening/clean-stop.js'
import { openContext, type StoreContext } from './open-context.js'
import type { StoreOptions } from './engine/options.js'
import {
  checkChecksum,
  checkVersion,
  type DeleteOptions,
  encodePut,
  type PutOptions,
  withFinalHeaders,
} from './engine/blob/put-rules.js'
import type { RecoveryReport } from './engine/recovery/recover-volume.js'
import { type ScanEntry, type ScanOptions, scanStore } from './engine/scan.js'
import type { Sizes, VariantsWithOriginals } from './variants/variants.js'
import { StoreVariants } from './variants/store-variants.js'
import { OperationStats, StatsCollector, type StoreStats } from './stats.js'
import type { StoreClock } from './engine/store-clock.js'
import type { StoreRetention } from './engine/store-retention.js'
import { StoreScans } from './store-scans.js'
import { StoreState } from './store-state.js'
import { BlobFinder, type FoundNeedle } from './engine/blob/blob-finder.js'
import { HotReader } from './engine/blob/hot-reader.js'
import type { ByteRange, NeedleRead } from './engine/volume/needle-reader.js'
import { type StoreBatches, type StoreTrash, StoreWriters } from './store-writers.js'
import type { DeletedVersions } from './maintenance/undelete/deleted-versions.js'
import { StoreHistory } from './maintenance/history/store-history.js'
import { StoreLosses } from './maintenance/store-losses.js'
import type { UndeleteOptions } from './maintenance/undelete/undeleter.js'
import type { NeedleLocation } from './engine/volume/needle-location.js'
import type { StoreDisk } from './engine/disk/store-disk.js'

/** A server asks all of its stores for the same name in a row. */
let lastLookup: { name: string | undefined; bytes: Buffer } = { name: undefined, bytes: Buffer.alloc(0) }

export class Store implements AsyncDisposable {
  /** @internal What recovery did to each volume when the store was opened. */
  readonly recovery: readonly RecoveryReport[]
  /** @internal Reads blobs from the page cache without waiting. Undefined if the key map is not the embedded one. */
  readonly hotReader: HotReader | undefined
  /** @internal */ readonly gets = new OperationStats()
  /** @internal */ readonly puts = new OperationStats()
  /** @internal */
  readonly batches: StoreBatches
  /** @internal */
  readonly scans: StoreScans
  /** @internal */
  readonly bucketSizes: StoreContext['bucketSizes']
  /** @internal */
  readonly bodies: BodyReceiver
  /** @internal */
  readonly downloads: DownloadMemory
  /** @internal */
  readonly digests: StoreDigests
  /** @internal */
  readonly tombstones: Tombstones
  /** @internal */
  readonly lineage: Lineage
  /** @internal */
  readonly historyBounds: HistoryBounds
  /** @internal */
  readonly clock: StoreClock
  /** @internal */
  readonly retention: StoreRetention
  /** @internal */
  readonly names: NameLists
  /** @internal */
  readonly sizes: Sizes
  /** @internal The directory, unless the store was opened for reading. */
  readonly writablePath: string | undefined
  /** @internal */
  readonly fences: FenceGuard
  /** @internal */
  readonly leases: LeaseGrants
  /** @internal */
  readonly history: StoreHistory
  /** @internal */
  readonly trash: StoreTrash
  /** @internal */
  readonly losses: StoreLosses
  /** @internal */
  readonly disk: StoreDisk
  /** @internal */
  readonly jobs: Jobs
  /** @internal */
  readonly written: StoreContext['written']
  /** @internal */
  readonly variants: VariantsWithOriginals
  /** @internal */
  deletes = 0
  readonly #context: StoreContext
  readonly #finder: BlobFinder
  readonly #space: SpaceGuard
  #diskIdentity: (() => Promise<IdentifiedDisk | undefined>) | undefined
  readonly #writers: StoreWriters
  readonly #stats: StatsCollector
  readonly #state: StoreState
  #closing: Promise<void> | undefined

  private constructor(context: StoreContext) {
    const { options, volumes, keyMap, ballast, disk, clock } = context
    this.#context = context
    this.disk = disk
    this.jobs = context.jobs
    this.#state = new StoreState(options)
    this.writablePath = options.readOnly ? undefined : options.path
    this.recovery = context.reports
    this.tombstones = context.tombstones
    this.lineage = context.lineage
    this.written = context.written
    this.bucketSizes = context.bucketSizes
    this.historyBounds = context.history
    this.clock = clock
    this.retention = context.retention
    const presentWrites = () => this.#writers.blobs.presentWrites()
    const isLocked = (name: string) => this.#writers.blobs.isLocked(name)
    this.fences = new FenceGuard({ ...options, writable: !options.readOnly, presentWrites, isLocked })
    this.hotReader = keyMap instanceof TableKeyMap ? new HotReader(keyMap, volumes, disk) : undefined
    this.#finder = new BlobFinder(keyMap, volumes, this.hotReader)
    this.digests = new StoreDigests({
      volumes,
      keyMap,
      damaged: volumes.damaged,
      clock,
      time: disk.time,
    })
    const onFatal = (error: Error) => {
      this.#state.set('failed')
      options.onFatal?.(error)
    }
    context.lock?.onLost(() => onFatal(new StoreError('STORE_FAILED', `The lock of ${options.path} is gone`)))
    this.downloads = new DownloadMemory(options.downloadMemoryBytesMax)
    this.#space = guardSpace({ space: () => this.#measureSpace() }, options.path, options)
    ballast.onRelease = () => this.#space.noteFull()
    this.bodies = new BodyReceiver(options, this.#space)
    const variants = new StoreVariants({
      ...context,
      finder: this.#finder,
      state: this.#state,
      store: this,
      changes: { indexedNeedlesOf: (names) => this.#writers.changes.indexedNeedlesOf(names) },
    })
    this.sizes = this.variants = variants
    const requireWritable = () => this.#state.requireWritable()
    const { budget } = this.bodies
    const shared = { finder: this.#finder, space: this.#space, budget, puts: this.puts, requireWritable }
    this.#writers = new StoreWriters({ ...context, ...shared, sizes: variants, onFatal })
    const { changes } = this.#writers
    this.history = new StoreHistory({ ...context, finder: this.#finder, changes, downloads: this.downloads })
    this.batches = this.#writers.batches
    this.names = this.#writers.names
    const list = (query: ListOptions) => this.list(query)
    this.scans = new StoreScans({ ...context, finder: this.#finder, share: disk.time.maintenance, list })
    this.leases = this.#writers.leases
    this.trash = this.#writers.trash
    const losses = new StoreLosses({ ...context, ...shared, blobs: this.#writers.blobs, state: this.#state })
    this.losses = losses
    this.#stats = new StatsCollector(context, { ...shared, losses, store: this, writers: this.#writers })
  }

  /** Released ballast does not count as free, or uploads would use it up. */
  async #measureSpace(): Promise<{ freeBytes: number; totalBytes: number }> {
    const { freeBytes, totalBytes } = await this.sizes.space()
    return {
      freeBytes: freeBytes - (await this.#context.ballast.measureLackingBytes(totalBytes)),
      totalBytes,
    }
  }

  /**
   * Opens a data directory and recovers what a crash left behind. When it resolves, the store is ready and every adopted blob is
   * synced. Throws INVALID_OPTIONS, DIRECTORY_LOCKED (details.pid), DIRECTORY_NOT_EMPTY, FORMAT_UNKNOWN, VOLUME_UNREADABLE,
   * KEY_MAP_AWAY and KEY_MAP_REFUSED.
   */
  static async open(options: StoreOptions): Promise<Store> {
    return new Store(await openContext(options))
  }

  /**
   * Stores a blob under a name and replaces the one before. When it resolves, the blob is as durable as `durability` says. If it
   * rejects, nothing was stored, except with KEY_MAP_AWAY. Throws NAME_INVALID, NAME_RESERVED, NAME_TOO_LONG,
   * CONTENT_TYPE_INVALID, HEADERS_INVALID, VERSION_INVALID, VERSION_CONFLICT (details.version is the present one), PRECONDITION_FAILED,
   * LENGTH_REQUIRED (an empty stream), LENGTH_MISMATCH, CHECKSUM_MISMATCH, BLOB_TOO_LARGE, STORE_BUSY, DISK_FULL, WRITE_FAILED, SYNC_FAILED
   * and KEY_MAP_AWAY.
   */
  async put(name: string, source: BodySource, options: PutOptions = {}): Promise<PutResult> {
    const startedAtMs = performance.now()
    this.#state.requireWritable()
    const encoded = encodePut(name, options)
    const takeTail = this.#writers.tails.for(encoded)
    const body = await this.bodies.receive(
      source,
      options,
      // A blob that is repaired or tagged must not go to an earlier volume, which a tail may be in.
      async (bytes) =>
        (await this.#finder.mayRewrite(encoded.name, options.version)) ? undefined : takeTail(bytes),
      encoded.isUrgent,
    )
    try {
      checkChecksum(body.dataChecksum, options.checksum)
      this.#state.requireWritable()
      const result = await this.#writers.blobs.put(name, {
        encoded: withFinalHeaders(encoded, options),
        body,
        options,
      })
      this.puts.add(body.dataLength, performance.now() - startedAtMs)
      return result
    } finally {
      await body.release()
    }
  }

  /**
   * Returns a verified blob, or a range of it that includes its first and its last byte. Returns undefined if the blob is missing
   * or deleted. Throws NAME_INVALID, NAME_TOO_LONG, RANGE_INVALID, BLOB_DAMAGED, READ_FAILED, STORE_BUSY and KEY_MAP_AWAY.
   */
  async get(
    name: string,
    options: { range?: ByteRange } = {},
  ): Promise<{ info: BlobInfo; data: Buffer } | undefined> {
    refuseDemands(options, [], StoreError)
    const startedAtMs = performance.now()
    const blob = await this.openBlob(name)
    if (blob === undefined || blob.deleted) return undefined
    const chunks: Buffer[] = []
    for await (const chunk of blob.read(options.range)) chunks.push(chunk)
    const data = chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks)
    this.gets.add(data.length, performance.now() - startedAtMs)
    return { info: blob.info, data }
  }

  /**
   * Like get(), for blobs that should not be held in memory. If the blob is damaged, the stream fails with BLOB_DAMAGED before it
   * returns a wrong byte.
   */
  async getStream(
    name: string,
    options: { range?: ByteRange } = {},
  ): Promise<{ info: BlobInfo; stream: Readable } | undefined> {
    refuseDemands(options, [], StoreError)
    const { range } = options
    const blob = await this.openBlob(name)
    if (blob === undefined || blob.deleted) return undefined
    this.gets.add(range === undefined ? blob.info.sizeBytes : range.end - range.start + 1, 0)
    return { info: blob.info, stream: blob.stream(range) }
  }

  /**
   * Returns what is known about a blob without reading its data, or undefined if it is missing or deleted. Throws the errors of
   * get().
   */
  async head(name: string): Promise<BlobInfo | undefined> {
    const blob = await this.openBlob(name, { withData: false })
    return blob === undefined || blob.deleted ? undefined : blob.info
  }

  /**
   * @internal Returns a blob to read from, or undefined if there never was one. A deleted blob is returned too, with `deleted` set. Once
   * `isAbandoned` returns true, a read that still waits for the disk throws ABORTED.
   */
  async openBlob(
    name: string,
    {
      withData = true,
      isAbandoned,
    }: { withData?: boolean | undefined; isAbandoned?: (() => boolean) | undefined } = {},
  ): Promise<BlobHandle | undefined> {
    this.#state.requireReadable()
    const nameBytes = encodeName(name)
    const hot = this.hotReader
    const recent = hot?.find(nameBytes, { withData })
    const found = recent ?? (await this.#findCold(nameBytes, withData, isAbandoned))
    if (found === undefined) return undefined
    const info = infoOfNeedle(name, found.needle, found.entry)
    const onDamage = (entry: NeedleLocation) => this.#finder.noteDamage(entry)
    const find = () => this.#finder.find(nameBytes, { withData: false })
    const disk = {
      forClient: <Result>(read: () => Promise<Result>) => this.disk.forClient(read, isAbandoned),
    }
    return new BlobHandle(info, found, { memory: this.downloads, hot, disk, onDamage, find })
  }

  /** @internal The prefix of the newest needle, for lookups. It may be a tombstone, or of a later format. Throws like openBlob(). */
  findNeedle(name: string, isAbandoned?: () => boolean): FoundNeedle | Promise<FoundNeedle | undefined> {
    this.#state.requireReadable()
    const nameBytes = encodeName(name)
    return (
      this.hotReader?.find(nameBytes, { withData: false }) ?? this.#findCold(nameBytes, false, isAbandoned)
    )
  }

  /** @internal Like findNeedle(), but returns only the location if the needle would have to be read from the disk. */
  async findInMemory(name: string): Promise<{ entry: NeedleLocation; needle?: NeedleRead } | undefined> {
    this.#state.requireReadable()
    const nameBytes = encodeName(name)
    const entry = await this.#context.keyMap.find(nameBytes)
    return entry && (this.hotReader?.find(nameBytes, { withData: false }) ?? { entry })
  }

  /** @internal Whether the key map in memory shows that there is no needle of this name. Throws like findNeedle(). */
  lacks(name: string): boolean {
    this.#state.requireReadable()
    if (lastLookup.name !== name) lastLookup = { name, bytes: encodeName(name) }
    return this.#finder.isUnknown(lastLookup.bytes)
  }

  async #findCold(
    name: Buffer,
    withData: boolean,
    isAbandoned?: () => boolean,
  ): Promise<FoundNeedle | undefined> {
    if (this.#finder.isUnknown(name)) return undefined
    const found = await this.disk.forClient(() => this.#finder.find(name, { withData }), isAbandoned)
    if (found === undefined) return undefined
    const { entry, volume, needle } = found
    if (needle.dataVerified) this.hotReader?.noteRead(name, entry)
    else this.hotReader?.notePlace(volume.file, entry, needle.bytes.length)
    return found
  }

  /**
   * Deletes a blob. From then on, its name is reported as deleted. When it resolves, this is as durable as `durability` says.
   * Throws NAME_INVALID, VERSION_INVALID, VERSION_CONFLICT, PRECONDITION_FAILED, DISK_FULL, WRITE_FAILED, SYNC_FAILED and
   * KEY_MAP_AWAY.
   */
  async delete(name: string, options: DeleteOptions = {}): Promise<DeleteResult> {
    this.#state.requireWritable()
    const nameBytes = encodeName(name)
    checkVersion(options.version)
    const result = await this.#writers.blobs.delete(name, nameBytes, options)
    if (result.outcome === 'deleted') this.deletes++
    return result
  }

  /**
   * Restores a deleted or overwritten blob, with its content type and metadata. It gets a new version, and the present blob can be
   * restored in the same way. Throws VERSION_GONE if nothing is left to restore (see `keepDeletedMs`), and the errors of put().
   */
  async undelete(name: string, options: UndeleteOptions = {}): Promise<PutResult> {
    this.#state.requireWritable()
    return this.#writers.undeleter.undelete(name, options)
  }

  /** Lists what undelete() could restore. Throws the errors of head(). */
  async deletedVersions(name: string): Promise<DeletedVersions> {
    this.#state.requireReadable()
    return this.#writers.undeleter.versions(name)
  }

  /**
   * Yields every blob once, in the order of the volumes, with large sequential reads. `after` continues after the cursor of an
   * entry. Blobs that are stored or deleted during the scan may or may not be seen. Those that a compaction moves may come twice.
   * Damaged needles are left out and logged.
   */
  scan(options: ScanOptions = {}): AsyncGenerator<ScanEntry, void, undefined> {
    this.#state.requireReadable()
    const { log } = this.#context.options
    return scanStore({ ...this.#context, log, openBlob: (name) => this.openBlob(name) }, options)
  }

  /**
   * Lists names in the order of their UTF-8 bytes, a page at a time: everything that was stored before the call, and nothing that was
   * deleted or has expired. See `nameIndex`. Throws INVALID_OPTIONS, STORE_BUSY, NAME_INDEX_OFF and NAME_INDEX_BEHIND.
   */
  list(options: ListOptions = {}): Promise<ListEntry[]> {
    this.#state.requireReadable()
    return this.names.list(options)
  }

  /**
   * Yields the count and the sum of all blobs and tombstones for each bucket, in order. If two stores give the same result, they
   * have the same blobs. Before the first bucket, it scans the index logs in small steps. Throws STORE_BUSY if too many
   * digests are waiting, KEY_MAP_AWAY and STORE_CLOSED.
   */
  digest(options: DigestOptions): AsyncGenerator<DigestBucket, void, undefined> {
    this.#state.requireReadable()
    return this.digests.digest(options)
  }

  /** Yields the blobs and tombstones in a range of buckets, some at a time and in no order. Throws the errors of digest(). */
  digestBucket(options: DigestListOptions): AsyncGenerator<DigestEntry[], void, undefined> {
    this.#state.requireReadable()
    return this.digests.list(options)
  }

  /**
   * Reclaims the space of deleted and overwritten blobs. Other operations continue. The live needles of a volume move to another one,
   * so the disk needs room for that. Throws STORE_BUSY if it is running already or a rewind holds the trash, and the errors of put().
   */
  async compact(options: CompactOptions = {}): Promise<CompactResult> {
    this.#state.requireWritable()
    return this.#writers.compact(options)
  }

  /** @internal Adds an empty volume for the next writer that needs one. Returns its id. Throws DISK_FULL and WRITE_FAILED. */
  async addVolume(): Promise<number> {
    this.#state.requireWritable()
    return (await this.#context.volumes.addSpare()).id
  }

  /** @internal The store's name in signatures. Undefined if the store was opened for reading and has none yet. */
  get uuid(): string | undefined {
    return this.#context.uuid
  }

  /**
   * @internal Set if the store has opened as a clean stop had left it. Stores with the same text then had the same version of every name.
   */
  get resumedSum(): string | undefined {
    return this.#context.resumedSum
  }

  /** @internal Whether a request would be served now; false while the key map is unreachable. */
  ready(): boolean {
    return this.#state.isOpen && this.#context.keyMap.ready()
  }

  /** @internal With `measured`, it first finds out how much garbage each volume has, which can take as long as an open. */
  async stats({ measured = false } = {}): Promise<StoreStats> {
    if (measured) await this.#writers.maintenance.measure()
    return this.#stats.collect()
  }

  /** @internal Identifies the disk. Undefined if the directory has gone. */
  diskIdentity(): Promise<IdentifiedDisk | undefined> {
    this.#diskIdentity ??= followDisk(this.#context.options.path)
    return this.#diskIdentity()
  }

  /**
   * Waits for operations in flight, writes the index logs (a failure is logged) and releases the directory. Streams and scans that are
   * not read for `stalledMsMax` fail with STORE_CLOSED. It may be called again.
   */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #close(): Promise<void> {
    const { options, volumes } = this.#context
    const isClean = this.#state.isOpen
    this.#state.set('closing')
    this.digests.close()
    this.batches.reads.close()
    this.scans.close()
    this.history.close()
    try {
      await Promise.all([
        this.#writers.close(),
        this.tombstones.close(),
        this.lineage.close(),
        this.clock.close(),
        this.retention.close(),
        this.fences.close(),
      ])
      // Compaction raises the bounds until it has ended.
      await this.historyBounds.close()
      await this.#context.keyMap.close()
      await volumes.close(options.stalledMsMax)
      if (isClean && hasSchedule(options))
        await writeCleanStop(options, { volumes, fullScan: this.#writers.maintenance.fullScan })
    } finally {
      await this.disk.close()
      await this.#context.lock?.release()
      this.#state.set('closed')
    }
  }
}
