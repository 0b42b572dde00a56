// Passes every blob of a store to a sink, in the order of the volumes.
import type { BlobInfo } from '../engine/blob/blob-info.js'
import type { Store } from '../store.js'
import type { ExportOutcome, ExportSink } from '@backpack/transfer'

export interface ExportSummary {
  readonly blobs: number
  readonly bytes: number
  /** Blobs whose names could not be their paths. */
  readonly escaped: number
  /** Older files with other contents that were in the target. */
  readonly replaced: number
  /** Files that were in the target and stay as they were. */
  readonly left: number
  /** Damaged parts of volumes. Their blobs are not exported. */
  readonly damagedRegions: number
  /** The position after the last exported blob, from which a later export can continue. Undefined if there was none. */
  readonly cursor: string | undefined
  readonly interrupted: boolean
}

export interface ExportOptions {
  readonly store: Store
  readonly sink: ExportSink
  readonly after: string | undefined
  readonly signal: AbortSignal
  readonly onBlob: (info: BlobInfo) => void
}

/** If the signal is aborted, the export ends after a complete blob. It also ends after an error, which is then the `failure`. */
export async function runExport(
  options: ExportOptions,
): Promise<{ summary: ExportSummary; failure: unknown }> {
  const { store, sink, after, signal, onBlob } = options
  let blobs = 0
  let bytes = 0
  const counts: Record<ExportOutcome, number> = { written: 0, escaped: 0, replaced: 0, left: 0 }
  let damagedRegions = 0
  let cursor = after
  let failure: unknown
  const onDamage = () => {
    damagedRegions++
  }
  try {
    for await (const entry of store.scan({ after, withData: true, onDamage })) {
      if (signal.aborted) break
      counts[await sink.write(entry)]++
      blobs++
      bytes += entry.info.sizeBytes
      cursor = entry.cursor
      onBlob(entry.info)
    }
  } catch (error) {
    failure = error
  }
  const { escaped, replaced, left } = counts
  const summary = {
    blobs,
    bytes,
    escaped,
    replaced,
    left,
    damagedRegions,
    cursor,
    interrupted: signal.aborted,
  }
  return { summary, failure }
}
