// Tells what the writes of a store have replaced. It asks the change index, and scans the index logs whenever that has no complete
// answer. See docs/design/formats/changes.md.
import { ThreadSlices } from '@backpack/system'
import type { HistoryQuery } from '@backpack/store-client'
import type { LogScanContext } from '../engine/index-scan/scan-index-logs.js'
import { StoreError } from '../errors.js'
import { DerivedIndex, type IndexContext } from '../indexes/derived-index.js'
import { decodeEntry } from './change-entry.js'
import type { ChangeQuery, ChangeResult, ChangeResults, SentName } from './change-kind.js'
import type { KnownNeedle } from './known-needle.js'
import type { ChangedName, Changes } from './name-records.js'
import { NeedleScan } from './needle-scan.js'
import { scanNewest } from './newest-blobs.js'
import { scanChanges } from './scan-changes.js'

/** In one query of the index. */
const namesAtOnce = 1_000
/** Between so many names, the event loop may handle other work. */
const namesPerStep = 25
const quickScanBytesMax = 1024 * 1024

/** For each name its needles, the newest first. */
export type NeedleLists = readonly (readonly KnownNeedle[])[]

/** Every method throws STORE_CLOSED. A scan also throws the errors of the disk and the key map. */
export class StoreChanges {
  readonly index: DerivedIndex<ChangeQuery, ChangeResult>
  readonly #context: LogScanContext
  readonly #needleScan: NeedleScan
  readonly #scans = new Set<Promise<unknown>>()
  #closed = false

  constructor(context: IndexContext & LogScanContext) {
    this.#context = context
    this.#needleScan = new NeedleScan(context, () => this.#throwIfClosed())
    // Erasure resets these figures while the store runs.
    const damagedBytes = new Map(context.volumes.all().map((volume) => [volume.id, volume.damagedBytes]))
    this.index = new DerivedIndex<ChangeQuery, ChangeResult>(context, {
      name: 'changes',
      title: 'change index',
      consequence: 'the history is slow',
      firstUse: 'request for the history',
      emptyQuery: { kind: 'needles', names: [] },
      // Where recovery has found damage, the log may have lost records that the index has.
      stateOf: ({ id }) => `/${damagedBytes.get(id) ?? 0}`,
    })
  }

  /** Whether a scan of the index logs takes less time than the start of an index process. */
  get isQuickToScan(): boolean {
    const logBytes = this.#context.volumes.all().reduce((sum, { index }) => sum + index.sizeBytes, 0)
    return logBytes <= quickScanBytesMax
  }

  /** Whether work that can wait should wait for the index, instead of scanning. */
  get isBeingBuilt(): boolean {
    return this.index.wasBeingBuilt && !this.isQuickToScan
  }

  /** The names for one page of the history. Throws what `throwIfStopped` throws. */
  async page(query: HistoryQuery, throwIfStopped: () => void): Promise<Changes> {
    const found = await this.ask({ kind: 'changes', query, nowMs: Date.now() })
    const { newest } = query
    if (found === undefined && newest !== undefined)
      return this.#track(scanNewest(this.#context, { ...query, newest }, throwIfStopped))
    if (found === undefined) return this.#track(scanChanges(this.#context, query, throwIfStopped))
    const names: ChangedName[] = []
    for await (const some of decodeInSlices(found.names)) names.push(...some)
    return { ...found, names }
  }

  /** Finds every needle of a name, whether it is current, replaced or erased. The newest comes first. */
  async needlesOf(name: string): Promise<readonly KnownNeedle[]> {
    const [needles = []] =
      (await this.indexedNeedlesOf([name])) ?? (await this.#track(this.#needleScan.find([name])))
    return needles
  }

  /** Like needlesOf(), for background work. Requests do not wait for its scan. */
  async needlesOfAll(names: readonly string[], throwIfStopped: () => void): Promise<NeedleLists> {
    return (
      (await this.indexedNeedlesOf(names)) ??
      this.#track(new NeedleScan(this.#context, throwIfStopped).find(names))
    )
  }

  /** Like needlesOfAll(), but returns undefined instead of scanning. */
  async indexedNeedlesOf(names: readonly string[]): Promise<NeedleLists | undefined> {
    const lists: (readonly KnownNeedle[])[] = []
    for (let at = 0; at < names.length; at += namesAtOnce) {
      const found = await this.ask({ kind: 'needles', names: names.slice(at, at + namesAtOnce) })
      if (found === undefined) return undefined
      for (const text of found) lists.push(decodeEntry(text).needles)
    }
    return lists
  }

  /** Visits the names that have a tombstone, a replaced needle or an expired blob. Returns false if the index has not listed them all. */
  async visitReplaced(visit: (names: readonly ChangedName[]) => Promise<void>): Promise<boolean> {
    let from: string | undefined
    do {
      const found: ChangeResults['replaced'] | undefined = await this.ask({
        kind: 'replaced',
        from,
        nowMs: Date.now(),
      })
      if (found === undefined) return false
      for await (const some of decodeInSlices(found.names)) await visit(some)
      from = found.next
    } while (from !== undefined)
    return true
  }

  /** Returns undefined if the index is off, incomplete or failing. The index logs its own failures. */
  async ask<Query extends ChangeQuery>(query: Query): Promise<ChangeResults[Query['kind']] | undefined> {
    this.#throwIfClosed()
    const result = this.#isWorthAsking() ? await this.index.query(query).catch(() => undefined) : undefined
    this.#throwIfClosed()
    return result as ChangeResults[Query['kind']] | undefined
  }

  /** Running scans end with STORE_CLOSED. When it resolves, none reads an index log any more. The index stays open. */
  async stopQueries(): Promise<void> {
    this.#closed = true
    await Promise.allSettled(this.#scans)
  }

  #isWorthAsking(): boolean {
    if (!this.index.isStarted) return false
    if (this.index.wasReady) return true
    // The next query then knows whether the index has become ready.
    this.index.noteIndexed()
    return !this.isQuickToScan
  }

  #track<Result>(scan: Promise<Result>): Promise<Result> {
    this.#scans.add(scan)
    return scan.finally(() => this.#scans.delete(scan))
  }

  #throwIfClosed(): void {
    if (this.#closed) throw new StoreError('STORE_CLOSED', 'The store is closed')
  }
}

async function* decodeInSlices(sent: readonly SentName[]): AsyncGenerator<ChangedName[], void, undefined> {
  const slices = new ThreadSlices()
  for (let at = 0; at < sent.length; at += namesPerStep) {
    if (slices.isOver) await slices.next()
    yield sent.slice(at, at + namesPerStep).map(decodeName)
  }
}

function decodeName({ name, needles, gapBefore }: SentName): ChangedName {
  return { name, needles: decodeEntry(needles).needles, gapBefore }
}
