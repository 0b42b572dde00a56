// Finds the path for the name of a blob below a directory. Names can be anything: some would lead out of the directory, or are
// not paths at all. Such a name gets a path that is made from its hash. The functions are pure.
import { createHash } from 'node:crypto'
import { ownFolder } from './own-folder.js'

const segmentBytesMax = 255
/** Case-folding file systems silently drop these characters. */
const droppedSuffix = /[. ]$/
/** On Windows a backslash separates folders, and a colon names a drive or a hidden stream of another file. */
const windowsCharacter = /[\\:*?"<>|\u0001-\u001f]/
/** These names are devices in every folder, whatever their extension. */
const windowsDevice = /^(?:con|prn|aux|nul|conin\$|conout\$|(?:com|lpt)[\d¹²³]) *(?:\.|$)/i

interface NamingRules {
  /** The file system treats some distinct names as equal. */
  readonly folds?: boolean
  /** Default: whether this is Windows. */
  readonly isWindows?: boolean
}

type ExportPath =
  | { readonly segments: readonly string[]; readonly problem: undefined }
  /** `problem` says why the name cannot be the path. */
  | { readonly segments: undefined; readonly problem: string }

export function exportPathOf(
  name: string,
  { folds = false, isWindows = process.platform === 'win32' }: NamingRules = {},
): ExportPath {
  const segments = name.split('/')
  const problem = problemOf(segments, { folds, isWindows })
  return problem === undefined ? { segments, problem } : { segments: undefined, problem }
}

function problemOf(
  segments: readonly string[],
  { folds, isWindows }: Required<NamingRules>,
): string | undefined {
  if (segments[0] === ownFolder) return `${ownFolder} is the folder of the export itself`
  if (segments.some((segment) => segment.includes('\0'))) return 'it has a zero byte'
  if (segments.includes('')) return 'it has an empty path segment'
  if (segments.includes('.') || segments.includes('..')) return 'it has a path segment . or ..'
  if (segments.some((segment) => Buffer.byteLength(segment) > segmentBytesMax)) {
    return `it has a path segment of more than ${segmentBytesMax} bytes`
  }
  if ((folds || isWindows) && segments.some((segment) => droppedSuffix.test(segment)))
    return 'it has a path segment that ends with a dot or space'
  if (isWindows && segments.some((segment) => windowsCharacter.test(segment) || windowsDevice.test(segment)))
    return 'it has a character or a device name that Windows reserves'
  return undefined
}

/** Returns the path for a name that cannot be a path. It is the same in every run. */
export function escapedSegments(name: string): string[] {
  return [ownFolder, 'escaped', createHash('sha256').update(name).digest('hex')]
}
