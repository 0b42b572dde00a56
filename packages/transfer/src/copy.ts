// Copies everything that a source finds to a target, several blobs at a time, and counts the results. Every import, export and upload
// runs through this.
import { anySignal } from '@backpack/system'
import assert from 'node:assert/strict'
import { CliError } from '@backpack/command-line'
import { setMaxListeners } from 'node:events'
import { type Comparison, compareMetadata } from './compare-metadata.js'
import { copyBlob, verifyBlob, withLoaded } from './copy-blob.js'
import { noMetadata, type PhotoMetadata } from './photo-metadata.js'
import type { Source, SourceItem, SourceRejection } from './sources/source.js'
import type { BlobTarget, CopiedBlob, ItemTarget } from './targets/target.js'
import { connectionErrors, isUselessTarget } from './transfer-error.js'

export const copyConcurrency = 16
/** The limit on the total size of small blobs. Larger ones do not count, because there are few of them. */
const smallInFlightBytesMax = 8 * 1024 * 1024

/** After one of these errors, and after a CliError, the next blob would fail too. */
const fatalCodes = new Set([
  'DISK_FULL',
  'QUOTA_EXCEEDED',
  'STORE_FAILED',
  'STORE_CLOSED',
  'READ_ONLY',
  'KEY_MAP_AWAY',
  'SIGNATURE_REQUIRED',
  'SIGNATURE_INVALID',
  'EMFILE',
  'ENOSPC',
  'EDQUOT',
  'EROFS',
])

export type CopyOutcome = CopiedBlob['outcome']

export interface CopyResult {
  readonly origin: string
  /** Undefined if the source refused the file. */
  readonly name: string | undefined
  readonly sizeBytes: number | undefined
  readonly checksum: number | undefined
  readonly shardId?: string | undefined
  /** As the source has offered it. */
  readonly version?: bigint | undefined
  readonly outcome: CopyOutcome
  readonly reason: string | undefined
  /** See SourceItem. */
  readonly isUnverified?: boolean
}

export interface CopySummary {
  readonly counts: Readonly<Record<CopyOutcome, number>>
  readonly importedBytes: number
  /** Blobs that were read back and are equal to their source; undefined if nothing was read back. */
  readonly verified: number | undefined
  /** Blobs that could not be read back or differ from their source. */
  readonly mismatched: number
  readonly interrupted: boolean
}

export interface CopyOptions {
  /** How many blobs of any size may be in flight. With 1, and a target without batches, they are copied in the order of the source. */
  readonly parallel?: number
  /** Any error ends the copy, even one that concerns only a single blob. */
  readonly failFast?: boolean
  /** Keeps a blob that already has the name, whatever it contains. */
  readonly keep?: boolean
  /** Metadata for every blob. It takes precedence over that of the source. */
  readonly overrides?: PhotoMetadata
  /** After the copy, reads every blob back and compares its bytes and metadata with its source. The target must have read(). */
  readonly verify?: boolean
  readonly signal: AbortSignal
  readonly onResult: (result: CopyResult) => void
  /** Called once for each blob that is done, with its weight. */
  readonly onProgress?: (by: number) => void
  /** Called before blobs are read back. */
  readonly onVerify?: () => void
  /** Called for each blob that was read back and is equal to its source. */
  readonly onVerified?: (result: CopyResult) => void
}

/** Copies some blobs in its own way, and passes one result for each to `onResult`. Yields the other entries of the source. */
export type Shortcut<Item extends SourceItem = SourceItem> = (
  options: CopyOptions,
) => AsyncIterable<Item | SourceRejection>

type VerifiedTarget = BlobTarget | Pick<ItemTarget, 'read' | 'hasMetadata'>
type SourceEntries<Item extends SourceItem> = Pick<Source<Item>, 'unit' | 'entries'>

/**
 * Returns a summary, even if the signal was aborted. Blobs that were in flight may then be abandoned, and a later run can continue.
 * Rejects with an error of the source, or with one of the target if no further blob could be stored after it. Closes neither.
 */
export async function copy<Item extends SourceItem>(
  source: SourceEntries<Item>,
  target: BlobTarget | ItemTarget<Item>,
  { shortcut, ...options }: CopyOptions & { readonly shortcut?: Shortcut<Item> | undefined },
): Promise<CopySummary> {
  const { keep = false, overrides = noMetadata, failFast = false } = options
  const counts = { imported: 0, present: 0, kept: 0, skipped: 0, failed: 0 }
  let importedBytes = 0
  const failed = new Set<string>()
  const record = (result: CopyResult) => {
    counts[result.outcome]++
    if (result.outcome === 'imported') importedBytes += result.sizeBytes ?? 0
    options.onResult(result)
  }
  const entries = () => shortcut?.({ ...options, onResult: record }) ?? source.entries()
  await forEachItem({ unit: source.unit, entries }, options, {
    smallInFlightMax: () => target.smallInFlightMax ?? 0,
    refused: (rejection) =>
      record({ ...rejection, name: undefined, sizeBytes: undefined, checksum: undefined }),
    async item(item, signal) {
      const { origin, name, sizeBytes, version } = item
      if (hasExpired(item, options)) {
        const reason = `it expired at ${new Date(item.expiresAtMs ?? 0).toISOString()}`
        record({ origin, name, sizeBytes, checksum: undefined, outcome: 'skipped', reason })
        return
      }
      try {
        const copied = await ('take' in target
          ? target.take(item, signal)
          : copyBlob(item, { target, keep, overrides, verify: options.verify === true, signal }))
        const unverified = item.isUnverified?.() === true && { isUnverified: true }
        record({ origin, name, sizeBytes, version, ...copied, ...unverified, reason: copied.reason })
      } catch (error) {
        if (signal.aborted) return
        if (failFast || isFatal(error)) throw error
        const reason = (error as Error).message
        failed.add(origin)
        record({ origin, name, sizeBytes, checksum: undefined, outcome: 'failed', reason })
      }
    },
  })
  const verification =
    options.verify === true && !options.signal.aborted
      ? await verify(source, target, { ...options, failed })
      : { verified: undefined, mismatched: 0 }
  return { counts, importedBytes, ...verification, interrupted: options.signal.aborted }
}

/** Leaves out what has failed, which was reported already. */
async function verify(
  source: SourceEntries<SourceItem>,
  target: VerifiedTarget,
  options: CopyOptions & { failed: ReadonlySet<string> },
): Promise<{ verified: number; mismatched: number }> {
  const read = target.read?.bind(target)
  assert(read !== undefined, 'This target cannot be read back')
  let verified = 0
  let mismatched = 0
  options.onVerify?.()
  await forEachItem(source, options, {
    smallInFlightMax: () => 0,
    refused() {},
    async item(item, signal) {
      if (options.failed.has(item.origin) || hasExpired(item, options)) return
      const { origin, name, sizeBytes } = item
      const { overrides = noMetadata } = options
      const isFromService = item.load !== undefined
      let reason: string
      try {
        const found = await withLoaded(item, signal, async (loaded) => {
          const checksum = await verifyBlob(loaded, read(name))
          if (checksum === undefined) return 'read back, it differs from its source'
          const differs = await differenceIn(target, loaded, { overrides, isFromService })
          return differs === undefined ? checksum : `read back, it differs from its source in: ${differs}`
        })
        if (typeof found === 'number') {
          verified++
          options.onVerified?.({
            origin,
            name,
            sizeBytes,
            checksum: found,
            outcome: 'present',
            reason: undefined,
          })
          return
        }
        reason = found ?? 'it was deleted at the source meanwhile'
      } catch (error) {
        if (signal.aborted) return
        if (isFatal(error)) throw error
        reason = `it could not be read back: ${(error as Error).message}`
      }
      mismatched++
      options.onResult({ origin, name, sizeBytes, checksum: undefined, outcome: 'failed', reason })
    },
  })
  return { verified, mismatched }
}

/** Names the metadata of the item that the target lacks or has differently. */
async function differenceIn(
  target: VerifiedTarget,
  item: SourceItem,
  comparison: Omit<Comparison, 'target'>,
): Promise<string | undefined> {
  if (!('head' in target)) return (await target.hasMetadata?.(item)) === false ? 'metadata' : undefined
  const { overrides, isFromService } = comparison
  const hasOverrides = overrides.expiry !== undefined || Object.keys(overrides.headers).length > 0
  const isPlainFile =
    !isFromService && (item.headers ?? item.expiresAtMs ?? item.attributes?.tags) === undefined
  if (isPlainFile && !hasOverrides) return undefined
  const present = await target.head(item.name, item)
  return present === undefined
    ? 'metadata'
    : compareMetadata(item, present, { ...comparison, target })?.differs
}

/** Calls `visit` for every entry, for several items at a time. The first error ends everything. */
async function forEachItem<Item extends SourceItem>(
  source: SourceEntries<Item>,
  { signal, onProgress, parallel = copyConcurrency }: CopyOptions,
  visit: {
    /** See BlobTarget. */
    smallInFlightMax: () => number
    refused: (rejection: SourceRejection) => void
    item: (item: Item, signal: AbortSignal) => Promise<void>
  },
): Promise<void> {
  const failure = new AbortController()
  const stop = anySignal([signal, failure.signal])
  // Every request in flight listens to it.
  setMaxListeners(0, stop)
  const inFlight = new InFlight(parallel, visit.smallInFlightMax)
  const work = async (item: Item) => {
    try {
      await visit.item(item, stop)
      onProgress?.(item.weight ?? (source.unit === 'bytes' ? item.sizeBytes : 1))
    } catch (error) {
      failure.abort(error)
    }
  }
  try {
    for await (const entry of source.entries()) {
      if (stop.aborted) break
      if (entry.kind === 'rejection') {
        visit.refused(entry)
        if (source.unit === 'blobs') onProgress?.(1)
        continue
      }
      await inFlight.roomFor(entry.sizeBytes)
      if (stop.aborted) break
      inFlight.add(entry.sizeBytes, work(entry))
    }
  } catch (error) {
    failure.abort(error)
  }
  await inFlight.allEnded()
  if (failure.signal.aborted) throw failure.signal.reason
}

/** Whether the expiry that the source gives has passed. */
function hasExpired({ expiresAtMs }: SourceItem, { overrides }: CopyOptions): boolean {
  return expiresAtMs !== undefined && overrides?.expiry === undefined && expiresAtMs <= Date.now()
}

function isFatal(error: unknown): boolean {
  const { code = '' } = error as NodeJS.ErrnoException
  return (
    error instanceof CliError || fatalCodes.has(code) || connectionErrors.has(code) || isUselessTarget(error)
  )
}

/** Limits how many blobs are in flight at once, and how much memory they need together. */
class InFlight {
  readonly #inFlightMax: number
  readonly #smallInFlightMax: () => number
  readonly #all = new Set<Promise<void>>()
  #bytes = 0
  #onEnded: () => void = () => undefined

  /** `inFlightMax` blobs of any size may be in flight, and `smallInFlightMax` as long as their total size is small. */
  constructor(inFlightMax: number, smallInFlightMax: () => number) {
    this.#inFlightMax = inFlightMax
    this.#smallInFlightMax = smallInFlightMax
  }

  /** Resolves when a blob of this size may begin. */
  async roomFor(sizeBytes: number): Promise<void> {
    while (!this.#hasRoom(sizeBytes)) await new Promise<void>((resolve) => (this.#onEnded = resolve))
  }

  #hasRoom(sizeBytes: number): boolean {
    const { size } = this.#all
    if (size < this.#inFlightMax) return true
    return this.#bytes + sizeBytes <= smallInFlightBytesMax && size < this.#smallInFlightMax()
  }

  /** `work` must not reject. */
  add(sizeBytes: number, work: Promise<void>): void {
    this.#bytes += sizeBytes
    const ended = work.then(() => {
      this.#bytes -= sizeBytes
      this.#all.delete(ended)
      this.#onEnded()
    })
    this.#all.add(ended)
  }

  async allEnded(): Promise<void> {
    await Promise.all(this.#all)
  }
}
