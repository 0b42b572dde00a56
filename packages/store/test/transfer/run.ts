import {
  type BlobTarget,
  copy,
  type CopyResult,
  type CopySummary,
  type PhotoMetadata,
  type Source,
} from '@backpack/transfer'

export interface ImportRun {
  readonly summary: CopySummary
  /** In order of origin. */
  readonly results: readonly CopyResult[]
}

/** Runs an import to completion. */
export async function runToEnd(
  source: Source,
  target: BlobTarget,
  options: { keep?: boolean; verify?: boolean; signal?: AbortSignal; overrides?: PhotoMetadata } = {},
): Promise<ImportRun> {
  const results: CopyResult[] = []
  const summary = await copy(source, target, {
    ...options,
    signal: options.signal ?? new AbortController().signal,
    onResult: (result) => results.push(result),
  })
  return { summary, results: results.sort((a, b) => (a.origin < b.origin ? -1 : 1)) }
}
