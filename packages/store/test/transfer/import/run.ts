import {
  type ImportResult,
  type ImportSource,
  type ImportSummary,
  type ImportTarget,
  noMetadata,
  type PhotoMetadata,
  runImport,
} from '@backpack/transfer'

export interface ImportRun {
  readonly summary: ImportSummary
  /** In order of origin. */
  readonly results: readonly ImportResult[]
}

/** Runs an import to completion. */
export async function runToEnd(
  source: ImportSource,
  target: ImportTarget,
  options: { keep?: boolean; verify?: boolean; signal?: AbortSignal; details?: PhotoMetadata } = {},
): Promise<ImportRun> {
  const results: ImportResult[] = []
  const summary = await runImport({
    source,
    target,
    keep: options.keep ?? false,
    verify: options.verify ?? false,
    details: options.details ?? noMetadata,
    signal: options.signal ?? new AbortController().signal,
    onResult: (result) => results.push(result),
    onProgress() {},
    onVerify() {},
  })
  return { summary, results: results.sort((a, b) => (a.origin < b.origin ? -1 : 1)) }
}
