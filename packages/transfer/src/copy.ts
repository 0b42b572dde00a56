// Imports everything that a source finds, several blobs at a time, and counts the results.
import { CliError } from '@backpack/command-line'
import { setMaxListeners } from 'node:events'
import { noMetadata, type PhotoMetadata } from './photo-metadata.js'
import { connectionErrors, isUselessTarget } from './targets/http-target.js'
import { importBlob, verifyBlob } from './copy-blob.js'
import type { ImportItem, ImportRefusal, ImportSource } from './sources/source.js'
import type { ImportTarget, ItemTarget } from './targets/target.js'

export const importConcurrency = 16

/** After one of these errors, and after a CliError, the next blob would fail too. */
const fatalCodes = new Set([
  'DISK_FULL',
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

export const importOutcomes = ['imported', 'present', 'kept', 'skipped', 'failed'] as const
export type ImportOutcome = (typeof importOutcomes)[number]

export interface ImportResult {
  readonly origin: string
  /** Undefined if the source refused the file. */
  readonly name: string | undefined
  readonly sizeBytes: number | undefined
  readonly checksum: number | undefined
  readonly shardId?: string | undefined
  readonly outcome: ImportOutcome
  readonly reason: string | undefined
  /** See ImportItem. */
  readonly isUnverified?: boolean
}

export interface ImportSummary {
  readonly counts: Readonly<Record<ImportOutcome, number>>
  readonly importedBytes: number
  /** Blobs that were read back and are equal to their source; undefined if nothing was read back. */
  readonly verified: number | undefined
  /** Blobs that could not be read back or differ from their source. */
  readonly mismatched: number
  readonly interrupted: boolean
}

export interface ImportOptions {
  readonly source: ImportSource
  readonly target: ImportTarget | ItemTarget
  /** How many blobs of any size may be in flight. */
  readonly parallel?: number
  /** Keeps a blob that already has the name, whatever it contains. */
  readonly keep: boolean
  /** Metadata for every blob. It takes precedence over that of the source. */
  readonly details?: PhotoMetadata
  /** After the import, reads every blob back and compares it with its source. */
  readonly verify: boolean
  readonly signal: AbortSignal
  readonly onResult: (result: ImportResult) => void
  /** Called once for each blob that is done. `by` is its bytes or 1, depending on the unit of the source. */
  readonly onProgress: (by: number) => void
  /** Called before blobs are read back. */
  readonly onVerify: () => void
  /** Called for each blob that was read back and is equal to its source. */
  readonly onVerified?: (result: ImportResult) => void
}

/**
 * Returns a summary, even if the signal was aborted. Blobs that were in flight are then abandoned, and a later run can continue.
 * Rejects with an error of the target if no further blob could be stored after it.
 */
export async function runImport(options: ImportOptions): Promise<ImportSummary> {
  const counts = { imported: 0, present: 0, kept: 0, skipped: 0, failed: 0 }
  let importedBytes = 0
  const failed = new Set<string>()
  const note = (result: ImportResult) => {
    counts[result.outcome]++
    if (result.outcome === 'imported') importedBytes += result.sizeBytes ?? 0
    options.onResult(result)
  }
  await forEachItem(options, {
    smallAtOnceMax: () => options.target.smallAtOnceMax ?? 0,
    refused: (refusal) => note({ ...refusal, name: undefined, sizeBytes: undefined, checksum: undefined }),
    async item(item, signal) {
      const { origin, name, sizeBytes } = item
      if (hasExpired(item, options)) {
        const reason = `it ended at ${new Date(item.expiresAtMs ?? 0).toISOString()}`
        note({ origin, name, sizeBytes, checksum: undefined, outcome: 'skipped', reason })
        return
      }
      try {
        const { target, keep, details = noMetadata } = options
        const imported = await ('take' in target
          ? target.take(item, signal)
          : importBlob(item, { target, keep, details, signal }))
        const unverified = item.isUnverified?.() === true && { isUnverified: true }
        note({ origin, name, sizeBytes, ...imported, ...unverified, reason: imported.reason })
      } catch (error) {
        if (signal.aborted) return
        if (isFatal(error)) throw error
        const reason = (error as Error).message
        failed.add(origin)
        note({ origin, name, sizeBytes, checksum: undefined, outcome: 'failed', reason })
      }
    },
  })
  const verification =
    options.verify && !options.signal.aborted
      ? await verify(options, failed)
      : { verified: undefined, mismatched: 0 }
  return { counts, importedBytes, ...verification, interrupted: options.signal.aborted }
}

/** Leaves out what could not be imported, which was reported already. */
async function verify(
  options: ImportOptions,
  failed: ReadonlySet<string>,
): Promise<{ verified: number; mismatched: number }> {
  let verified = 0
  let mismatched = 0
  options.onVerify()
  await forEachItem(options, {
    smallAtOnceMax: () => 0,
    refused() {},
    async item(item, signal) {
      if (failed.has(item.origin) || hasExpired(item, options)) return
      const { origin, name, sizeBytes } = item
      let reason = 'read back, it differs from its source'
      try {
        const checksum = await verifyBlob(item, options.target)
        if (checksum !== undefined) {
          verified++
          options.onVerified?.({ origin, name, sizeBytes, checksum, outcome: 'present', reason: undefined })
          return
        }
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

/** Calls `visit` for every finding, for several items at a time. The first error ends everything. */
async function forEachItem(
  { source, signal, onProgress, parallel = importConcurrency }: ImportOptions,
  visit: {
    /** See ImportTarget. */
    smallAtOnceMax: () => number
    refused: (refusal: ImportRefusal) => void
    item: (item: ImportItem, signal: AbortSignal) => Promise<void>
  },
): Promise<void> {
  const failure = new AbortController()
  const stop = AbortSignal.any([signal, failure.signal])
  // Every request in flight listens to it.
  setMaxListeners(0, stop)
  const inFlight = new InFlight(parallel, visit.smallAtOnceMax)
  const work = async (item: ImportItem) => {
    try {
      await visit.item(item, stop)
      onProgress(source.unit === 'bytes' ? item.sizeBytes : 1)
    } catch (error) {
      failure.abort(error)
    }
  }
  try {
    for await (const finding of source.findings()) {
      if (stop.aborted) break
      if (finding.kind === 'refusal') {
        visit.refused(finding)
        if (source.unit === 'blobs') onProgress(1)
        continue
      }
      await inFlight.roomFor(finding.sizeBytes)
      if (stop.aborted) break
      inFlight.add(finding.sizeBytes, work(finding))
    }
  } catch (error) {
    failure.abort(error)
  }
  await inFlight.allEnded()
  if (failure.signal.aborted) throw failure.signal.reason
}

/** Whether the expiry that the source gives has passed. */
function hasExpired({ expiresAtMs }: ImportItem, { details }: ImportOptions): boolean {
  return expiresAtMs !== undefined && details?.end === undefined && expiresAtMs <= Date.now()
}

function isFatal(error: unknown): boolean {
  const { code = '' } = error as NodeJS.ErrnoException
  return (
    error instanceof CliError || fatalCodes.has(code) || connectionErrors.has(code) || isUselessTarget(error)
  )
}

// Limits how many blobs are in flight at once, and how much memory they need together.

/** The limit on the total size of small blobs. Larger ones do not count, because there are few of them. */
const smallBytesMax = 8 * 1024 * 1024

class InFlight {
  readonly #inFlightMax: number
  readonly #smallInFlightMax: () => number
  readonly #all = new Set<Promise<void>>()
  #bytes = 0
  #onEnded: () => void = () => undefined

  /** `atOnceMax` blobs of any size may be in flight, and `smallAtOnceMax` as long as their total size is small. */
  constructor(atOnceMax: number, smallAtOnceMax: () => number) {
    this.#inFlightMax = atOnceMax
    this.#smallInFlightMax = smallAtOnceMax
  }

  /** Resolves when a blob of this size may begin. */
  async roomFor(sizeBytes: number): Promise<void> {
    while (!this.#hasRoom(sizeBytes)) await new Promise<void>((resolve) => (this.#onEnded = resolve))
  }

  #hasRoom(sizeBytes: number): boolean {
    const { size } = this.#all
    if (size < this.#inFlightMax) return true
    return this.#bytes + sizeBytes <= smallBytesMax && size < this.#smallInFlightMax()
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
