// Copies every blob of a store to a target, in the order of the volumes.
import type { Progress } from '@backpack/command-line'
import type { Store } from '../store.js'
import { copy, type ItemTarget, type PhotoInfo, type SourceItem } from '@backpack/transfer'

export interface ExportSummary {
  readonly blobs: number
  readonly bytes: number
  /** Damaged parts of volumes. Their blobs are not exported. */
  readonly damagedRegions: number
  /** The position after the last exported blob, from which a later export can continue. Undefined if there was none. */
  readonly cursor: string | undefined
  readonly interrupted: boolean
}

interface ExportOptions {
  readonly after?: string | undefined
  readonly signal: AbortSignal
  /** It goes by the position in the volumes, so that the blobs need not be counted first. */
  readonly progress?: Pick<Progress, 'setTotal' | 'advance'>
}

/** If the signal is aborted, the export ends after a complete blob. It also ends after an error, which is then the `failure`. */
export async function exportStore(
  store: Store,
  target: ItemTarget<SourceItem & PhotoInfo>,
  { after, signal, progress }: ExportOptions,
): Promise<{ summary: ExportSummary; failure: unknown }> {
  const summary = { blobs: 0, bytes: 0, damagedRegions: 0, cursor: after }
  const startsBytes = new Map<number, number>()
  let totalBytes = 0
  for (const { id, sizeBytes } of (await store.stats()).volumes) {
    startsBytes.set(id, totalBytes)
    totalBytes += sizeBytes
  }
  progress?.setTotal(totalBytes)
  async function* findings(): AsyncGenerator<SourceItem & PhotoInfo> {
    const entries = store.scan({ after, withData: true, onDamage: () => summary.damagedRegions++ })
    let positionBytes = 0
    for await (const { info, data, cursor, open } of entries) {
      const { volumeId, offsetBytes, lengthBytes } = info.location
      const weight = (startsBytes.get(volumeId) ?? 0) + offsetBytes + lengthBytes - positionBytes
      positionBytes += weight
      yield { kind: 'item', origin: cursor, weight, data, open, ...info }
    }
  }
  let failure: unknown
  // One at a time and up to the first error, so that everything before the cursor is exported.
  await copy({ unit: 'bytes', findings }, target, {
    parallel: 1,
    failFast: true,
    signal,
    onProgress: (by) => progress?.advance(by),
    onResult({ origin, outcome, sizeBytes = 0 }) {
      summary.cursor = origin
      if (outcome === 'skipped') return
      summary.blobs++
      summary.bytes += sizeBytes
    },
  }).catch((error: unknown) => (failure = error))
  return { summary: { ...summary, interrupted: signal.aborted }, failure }
}
