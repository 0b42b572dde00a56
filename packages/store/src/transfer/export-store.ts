// Copies every blob of a store to a target, in the order of the volumes.
import type { Progress } from '@backpack/command-line'
import type { Store } from '../store.js'
import { copy, type ItemTarget, type PhotoInfo, type SourceItem } from '@backpack/transfer'

export interface ExportSummary {
  readonly blobs: number
  readonly bytes: number
  /** Damaged parts of volumes. Their blobs are not exported. */
  readonly damagedRegions: number
  /** Blobs that `onFailed` was called for. */
  readonly failed: number
  /** The position up to which every blob is exported, and from which a later export can continue. Undefined at the beginning. */
  readonly cursor: string | undefined
  readonly interrupted: boolean
}

interface ExportOptions {
  readonly after?: string | undefined
  readonly signal: AbortSignal
  /** With this, the export continues after an error that concerns a single blob. */
  readonly onFailed?: ((name: string, reason: string) => void) | undefined
  /** It goes by the position in the volumes, so that the blobs need not be counted first. */
  readonly progress?: Pick<Progress, 'setTotal' | 'advance'>
}

/** If the signal is aborted, the export ends after a complete blob. It also ends after an error, which is then the `failure`. */
export async function exportStore(
  store: Store,
  target: ItemTarget<SourceItem & PhotoInfo>,
  { after, signal, progress, onFailed }: ExportOptions,
): Promise<{ summary: ExportSummary; failure: unknown }> {
  const summary = { blobs: 0, bytes: 0, damagedRegions: 0, failed: 0, cursor: after }
  const startsBytes = new Map<number, number>()
  let totalBytes = 0
  for (const { id, sizeBytes } of (await store.stats()).volumes) {
    startsBytes.set(id, totalBytes)
    totalBytes += sizeBytes
  }
  progress?.setTotal(totalBytes)
  async function* entries(): AsyncGenerator<SourceItem & PhotoInfo> {
    const blobs = store.scan({ after, withData: true, onDamage: () => summary.damagedRegions++ })
    let positionBytes = 0
    for await (const { info, data, cursor, open } of blobs) {
      const { volumeId, offsetBytes, lengthBytes } = info.location
      const weight = (startsBytes.get(volumeId) ?? 0) + offsetBytes + lengthBytes - positionBytes
      positionBytes += weight
      yield { kind: 'item', origin: cursor, weight, data, open, ...info }
    }
  }
  let failure: unknown
  // One at a time, so that everything before the cursor is exported.
  await copy({ unit: 'bytes', entries }, target, {
    parallel: 1,
    failFast: onFailed === undefined,
    signal,
    onProgress: (by) => progress?.advance(by),
    onResult({ origin, name = '', outcome, reason = '', sizeBytes = 0 }) {
      if (outcome === 'failed') {
        summary.failed++
        onFailed?.(name, reason)
      }
      if (summary.failed === 0) summary.cursor = origin
      if (outcome === 'skipped' || outcome === 'failed') return
      summary.blobs++
      summary.bytes += sizeBytes
    },
  }).catch((error: unknown) => (failure = error))
  return { summary: { ...summary, interrupted: signal.aborted }, failure }
}
