// Compacts the stores of a server or cluster, one after another, so that the other copies of a shard stay fast.
import type { ServerNode } from '@backpack/cluster-model'
import { printLine, printNote, showName } from '@backpack/command-line'
import { messageOf, type Secret } from '@backpack/protocol'
import {
  type CompactionOptions,
  type CompactionReport,
  type CompactionSettings,
  compactAndReport,
  connectionErrors,
  errorResponseText,
  printCompaction,
  requestCompaction,
} from '@backpack/transfer'

export interface StoreCompaction extends Partial<CompactionReport> {
  readonly id: string
  readonly url: string
  /** Only for a store that `backpack start` runs. */
  readonly directory: string | undefined
  /** False if the store failed, found damage or lacked the space to compact a volume. */
  readonly ok: boolean
  readonly error?: string
}

/** Prints the result of each store unless `json` is set. A store that fails does not stop the others, but the signal does. */
export async function compactStores(
  stores: Iterable<ServerNode>,
  { secret, ...settings }: CompactionSettings & { readonly secret: Secret | undefined },
  signal: AbortSignal,
): Promise<StoreCompaction[]> {
  const results: StoreCompaction[] = []
  const errorOf = (status: number, text: string) => new Error(errorResponseText(status, text))
  for (const { id, url, localDirectory: directory } of stores) {
    if (signal.aborted) break
    if (!settings.json) printLine(showName(`Store ${id} (${directory ?? url})`))
    let report: CompactionReport | undefined
    const onReport = (latest: CompactionReport) => {
      report = latest
      if (!settings.json) printCompaction(latest, settings)
    }
    const compact = (options: CompactionOptions) =>
      requestCompaction({ url: new URL(url), secret, errorOf }, options)
    try {
      const ok = await compactAndReport(compact, { ...settings, onReport }, signal)
      results.push({ id, url, directory, ok, ...report })
    } catch (thrown) {
      const isUnreachable = connectionErrors.has((thrown as NodeJS.ErrnoException).code ?? '')
      const error = `${isUnreachable ? 'The store is unreachable: ' : ''}${messageOf(thrown)}`
      if (!settings.json) printNote(showName(`Store ${id} was not compacted. ${error}`))
      results.push({ id, url, directory, ok: false, ...report, error })
    }
  }
  return results
}
