// Finds the path for the name of a blob below a directory. Names can be anything: some would lead out of the directory, or are
// not paths at all. Such a name gets a path that is made from its hash. The functions are pure.
import { createHash } from 'node:crypto'
import { ownFolder } from './own-folder.js'

const segmentBytesMax = 255
/** Case-folding file systems silently drop these characters. */
const droppedSuffix = /[. ]$/

type ExportPath =
  | { readonly segments: readonly string[]; readonly problem: undefined }
  /** `problem` says why the name cannot be the path. */
  | { readonly segments: undefined; readonly problem: string }

/** `folds`: the file system treats some distinct names as equal. */
export function exportPathOf(name: string, { folds = false }: { folds?: boolean } = {}): ExportPath {
  const segments = name.split('/')
  const dropped = folds && segments.some((segment) => droppedSuffix.test(segment))
  const problem =
    problemOf(segments) ?? (dropped ? 'it has a path segment that ends with a dot or space' : undefined)
  return problem === undefined ? { segments, problem } : { segments: undefined, problem }
}

function problemOf(segments: readonly string[]): string | undefined {
  if (segments[0] === ownFolder) return `${ownFolder} is the folder of the export itself`
  if (segments.some((segment) => segment.includes('\0'))) return 'it has a zero byte'
  if (segments.includes('')) return 'it has an empty path segment'
  if (segments.includes('.') || segments.includes('..')) return 'it has a path segment . or ..'
  if (segments.some((segment) => Buffer.byteLength(segment) > segmentBytesMax)) {
    return `it has a path segment of more than ${segmentBytesMax} bytes`
  }
  return undefined
}

/** Returns the path for a name that cannot be a path. It is the same in every run. */
export function escapedSegments(name: string): string[] {
  return [ownFolder, 'escaped', createHash('sha256').update(name).digest('hex')]
}
