// Judges, with the catalogue of the new state, what the copy has found wrong with the volumes of the source.
import { compareCodePoints } from '@backpack/protocol'
import { countOf } from '@backpack/system'
import { type BackupContents, indexesOf } from './manifest.js'
import { compareFiles, isObject, isPart } from './names/compare-states.js'
import type { NameIndex } from './names/name-index.js'
import { refuse } from './problems.js'
import type { SourceProblem } from './volumes/copy-volume.js'
import type { SegmentNeedle } from './volumes/source-volume.js'

export interface Findings {
  /** Messages about volumes that lack data which they had at the last backup. */
  readonly reverted: readonly string[]
  /** Damage of which the backup has an intact copy. */
  readonly covered: readonly Pick<SourceProblem, 'text' | 'needles'>[]
}

interface States {
  readonly contents: BackupContents
  /** The previous state. */
  readonly retired: BackupContents | undefined
}

/** Returns the problems that the owner has yet to settle. Refuses a source that has reverted without knowing it. */
export async function reviewFindings(
  { index, onNote }: { readonly index: NameIndex; readonly onNote: (note: string) => void },
  { reverted, covered }: Findings,
  { contents, retired }: States,
): Promise<string[]> {
  const complete = (state: BackupContents) => index.complete(state, state.indexes ?? [])
  if (reverted.length > 0) {
    const isKnown = await index.repairing(
      async () =>
        retired !== undefined && knowsAllOf(index, await complete(retired), await complete(contents)),
    )
    if (!isKnown) refuseToReplace(reverted)
    for (const text of reverted) onNote(`${text}; its store has recorded or replaced what is lost`)
  }
  const open = await index.repairing(async () => {
    const versions = covered.flatMap(({ needles = [] }) => needles)
    return versions.length === 0 ? new Set() : findUnsettled(index, await complete(contents), versions)
  })
  const problems: string[] = []
  for (const { text, needles } of covered) {
    if (needles?.every(({ name }) => !open.has(name))) onNote(`${text}; no current photo is affected`)
    else problems.push(`${text}; the backup keeps its intact copy`)
  }
  if (contents.markedObjects !== undefined)
    problems.push(
      `The source has lost the newest version of ${countOf(contents.markedObjects, 'object')}, and this backup has only the record of that. \`backpack ${contents.isSingleStore ? 'check <store>' : 'lost'}\` has the names`,
    )
  return problems
}

export function refuseToReplace(reasons: readonly string[]): never {
  refuse(
    reasons.join('\n'),
    'The previous backup is unchanged, because it may have the only intact copy. Restore what you need from it, then use --force; or back up to a new target.',
  )
}

/** Whether no name has gone back in time. A loss marker counts, because the generation that has its photo is then held. */
async function knowsAllOf(
  index: NameIndex,
  earlier: BackupContents,
  later: BackupContents,
): Promise<boolean> {
  const { ofEarlier, ofLater } = compareFiles(earlier, later)
  for await (const { name, needles } of index.names([...indexesOf(earlier), ...indexesOf(later)], '')) {
    const before = needles.find(({ file }) => ofEarlier.has(file))
    const after = needles.find(({ file }) => ofLater.has(file))
    if (before === undefined || (after?.version ?? '') >= before.version || !(isObject(name) || isPart(name)))
      continue
    const hasExpired = before.expirySeconds !== 0 && before.expirySeconds <= Date.now() / 1000
    if (after?.kind === 'blob' || before.isMarker || (before.kind === 'blob' && !hasExpired)) return false
  }
  return true
}

/** The names that have neither a newer version nor a second copy of the lost one. The first copy is the backup's own. */
async function findUnsettled(
  index: NameIndex,
  state: BackupContents,
  versions: readonly SegmentNeedle[],
): Promise<Set<string>> {
  const open = new Map<string, string>()
  for (const { name, version } of versions) if (version > (open.get(name) ?? '')) open.set(name, version)
  const names = new Set([...open.keys()].sort(compareCodePoints))
  for await (const { name, needles } of index.names(indexesOf(state), '', names)) {
    const lost = open.get(name) ?? ''
    const found = needles.filter(({ version, kind }) => kind !== 'lost' && version >= lost)
    if (found.length > 1 || found.some(({ version }) => version > lost)) open.delete(name)
  }
  return new Set(open.keys())
}
