// The history of a store: which versions its names have had since some time, and their bytes.
import { namespaceInName } from '@backpack/protocol'
import type { HistoryEnd, HistoryQuery } from '@backpack/store-client'
import { ThreadSlices } from '@backpack/system'
import type { BlobFinder, FoundNeedle } from '../../engine/blob/blob-finder.js'
import { BlobHandle } from '../../engine/blob/blob-handle.js'
import { infoOfNeedle } from '../../engine/blob/blob-info.js'
import type { DownloadMemory } from '../../engine/blob/download-memory.js'
import { openReplaced } from '../../engine/blob/open-replaced.js'
import type { DiskTime } from '../../engine/disk/disk-time.js'
import type { StoreClock } from '../../engine/store-clock.js'
import type { StoreRetention } from '../../engine/store-retention.js'
import { encodeName } from '../../engine/volume/blob-name.js'
import { versionMs } from '../../engine/volume/blob-version.js'
import type { NeedleLocation } from '../../engine/volume/needle-location.js'
import { isReadWhole } from '../../engine/volume/needle-reader.js'
import { StoreError } from '../../errors.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import type { ChangedName, Changes } from '../../changes/name-records.js'
import type { KnownNeedle } from '../../changes/known-needle.js'
import { describeName, readInfo } from './describe-name.js'
import { formatHint, type LocationHint } from './location-hint.js'

/** Each holds its memory until its client has read it. Further pages wait. */
const pagesAtOnce = 2
/** About so many headers are read concurrently. Each costs a seek, for which the reads of clients wait. */
const needlesAtOnce = { usual: 32, inTurn: 6 }

export interface StoreHistoryContext {
  readonly volumes: VolumeSet
  /** See StoreChanges. */
  readonly changes: {
    readonly index: { prepare(): void }
    readonly isQuickToScan: boolean
    page(query: HistoryQuery, throwIfStopped: () => void): Promise<Changes>
    needlesOf(name: string): Promise<readonly KnownNeedle[]>
  }
  readonly disk: { readonly time: DiskTime }
  readonly finder: BlobFinder
  readonly retention: StoreRetention
  readonly clock: Pick<StoreClock, 'dueUntilMs'>
  readonly downloads: DownloadMemory
}

export interface WantedVersion {
  readonly name: string
  readonly version: bigint
  readonly hint?: LocationHint | undefined
}

export class StoreHistory {
  readonly #context: StoreHistoryContext
  /** Each resolves when its page has ended. */
  readonly #pages = new Set<Promise<void>>()
  #closed = false

  constructor(context: StoreHistoryContext) {
    this.#context = context
  }

  /** Starts to build the change index, unless it exists. */
  prepare(): void {
    this.#context.changes.index.prepare()
  }

  /** Like prepare(), for a history that may be needed later. A small store saves the index process until then. */
  prepareIfLarge(): void {
    if (!this.#context.changes.isQuickToScan) this.prepare()
  }

  /** Yields the lines of a page. Throws STORE_CLOSED, the signal's reason, and the errors of the disk and the key map. */
  async *page(query: HistoryQuery, signal: AbortSignal): AsyncGenerator<Buffer, void, undefined> {
    this.prepare()
    while (this.#pages.size >= pagesAtOnce) await Promise.race(this.#pages)
    let end: () => void = () => undefined
    const ended = new Promise<void>((resolve) => (end = resolve))
    this.#pages.add(ended)
    try {
      yield* this.#lines(query, () => {
        signal.throwIfAborted()
        this.#throwIfClosed()
      })
    } finally {
      this.#pages.delete(ended)
      end()
    }
  }

  /**
   * Opens a version at its hint, or if it is the current one. Throws VERSION_GONE otherwise, in which case find() may help, and the
   * errors of Store.get().
   */
  async open({ name, version, hint }: WantedVersion): Promise<BlobHandle> {
    this.#throwIfClosed()
    const { finder, retention, downloads } = this.#context
    const nameBytes = encodeName(name)
    const isRetained =
      hint !== undefined && hint.currentUntilMs > retention.emptiedAtMs(namespaceInName(name))
    const found =
      (isRetained ? await this.#openAt(hint, nameBytes, version) : undefined) ??
      (await this.#openAt((await finder.find(nameBytes, { withData: false }))?.entry, nameBytes, version))
    if (found === undefined)
      throw new StoreError('VERSION_GONE', 'This version of the blob is not at that location')
    const info = infoOfNeedle(name, found.needle, found.entry)
    // If the needle moves during the download, the client continues with a new hint.
    return new BlobHandle(info, found, {
      memory: downloads,
      hot: undefined,
      onDamage: () => undefined,
      find: async () => found,
    })
  }

  /** Searches for a version, and returns a hint. Undefined if it is gone. Throws like page(). */
  async find({ name, version, hint }: WantedVersion): Promise<string | undefined> {
    const nameBytes = encodeName(name)
    const atMs = versionMs(version)
    while (true) {
      const needles = await this.#context.changes.needlesOf(name)
      const records = needles.filter((needle) => needle.version === version)
      const info = await readInfo(this.#context, nameBytes, records)
      if (info !== 'moved') return info && formatHint(info.location, hint?.currentUntilMs ?? atMs)
    }
  }

  /** Running pages end with STORE_CLOSED. */
  close(): void {
    this.#closed = true
  }

  async *#lines(query: HistoryQuery, throwIfStopped: () => void): AsyncGenerator<Buffer, void, undefined> {
    const { volumes, finder, changes, retention, clock, disk } = this.#context
    const { bytesMax } = query
    const scannedAtMs = Date.now()
    const { keepDeletedMs } = retention
    const dueUntilMs = keepDeletedMs === undefined ? undefined : clock.dueUntilMs(keepDeletedMs)
    // What was replaced until this time has left the trash, however long it remains on the disk.
    const goneUntilMs = Math.max(
      keepDeletedMs === 0 ? 0 : (dueUntilMs ?? 0),
      retention.emptiedAtMs(namespaceInName(`${query.prefix}/`)),
    )
    const wantedMs =
      query.isTrashOnly === true ? Math.max(query.sinceMs, Math.floor(goneUntilMs)) : query.sinceMs
    const { names, older, next, sinceMs } = await changes.page(
      { ...query, sinceMs: wantedMs },
      throwIfStopped,
    )
    const omittedUntilMs = sinceMs > wantedMs ? sinceMs : undefined
    const isDamaged = volumes.all().some(({ index }) => index.isDamaged)
    const endOf = (after: string | undefined) =>
      lineOf({
        next: after,
        older,
        omittedUntilMs,
        keepDeletedMs,
        dueUntilMs,
        isDamaged,
      } satisfies HistoryEnd)
    const describe = (changed: ChangedName) => {
      const emptiedAtMs = retention.emptiedAtMs(namespaceInName(changed.name))
      return describeName({ volumes, finder, sinceMs, scannedAtMs, emptiedAtMs }, changed)
    }
    let last = query.after ?? ''
    let sentBytes = 0
    const slices = new ThreadSlices()
    for (const batch of batchesOf(names, disk.time)) {
      if (slices.isOver) await slices.next()
      const read = () => Promise.all(batch.map(describe))
      // An alarm or a rewind waits for it, so it gets the larger share.
      const described = await (disk.time.areClientsWaiting ? disk.time.refill.run(read) : read())
      // The headers of a closed store cannot be read, which must not look like damage.
      throwIfStopped()
      // After a move, the page ends early: the next page has the new locations of all remaining names.
      const movedAt = described.indexOf('moved')
      const count = movedAt === -1 ? batch.length : movedAt
      const lines = Buffer.from(
        described
          .slice(0, count)
          .map((each) => (each === undefined ? '' : lineOf(each)))
          .join(''),
      )
      last = batch[count - 1]?.name ?? last
      sentBytes += lines.length
      if (lines.length > 0) yield lines
      if (movedAt === -1 && (sentBytes < bytesMax || batch.at(-1) === names.at(-1))) continue
      yield Buffer.from(endOf(last))
      return
    }
    yield Buffer.from(endOf(next))
  }

  async #openAt(
    location: Omit<NeedleLocation, 'tombstone'> | undefined,
    name: Buffer,
    version: bigint,
  ): Promise<FoundNeedle | undefined> {
    if (location === undefined) return undefined
    const { volumeId, offsetBytes, lengthBytes } = location
    const record = { volumeId, offsetBytes, lengthBytes, tombstone: false, name, version }
    const { volumes, finder } = this.#context
    // A large blob is verified chunk by chunk while it is sent.
    const opened = await openReplaced(volumes, record, {
      withData: isReadWhole(lengthBytes),
      read: finder.hot?.readSmall,
    })
    if (typeof opened === 'string') return undefined
    opened.release()
    return opened.found
  }

  #throwIfClosed(): void {
    if (this.#closed) throw new StoreError('STORE_CLOSED', 'The store is closed')
  }
}

function* batchesOf(names: readonly ChangedName[], time: DiskTime): Generator<ChangedName[]> {
  let batch: ChangedName[] = []
  let needles = 0
  for (const name of names) {
    batch.push(name)
    needles += name.needles.length
    if (needles < (time.areClientsWaiting ? needlesAtOnce.inTurn : needlesAtOnce.usual)) continue
    yield batch
    ;[batch, needles] = [[], 0]
  }
  if (batch.length > 0) yield batch
}

function lineOf(value: unknown): string {
  return `${JSON.stringify(value)}\n`
}
