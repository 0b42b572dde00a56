// Applies to a restored generation the erasures that any generation of its target knows. See docs/design/erasure.md.
import { treePaths, withErasureEnabled } from '@backpack/cluster-model'
import { erasedBeforeIn, formatVersion } from '@backpack/protocol'
import { type LostNeedle, recordLosses } from '@backpack/store/internal'
import type { Generation } from './generations.js'
import { type BackupContents, indexesOf } from './manifest.js'
import { NameIndex } from './names/name-index.js'
import { writingToMemory } from './names/saved-bucket.js'
import { restoredNeedles } from './restore-losses.js'
import type { BackupFiles } from './volumes/backup-files.js'
import { type IndexFile, SegmentFiles } from './volumes/segment-files.js'

/**
 * The version of each record, by its name. It also searches the earlier generations, because the server may have been restored since.
 * `mayLackSome`: a generation after the restored one is damaged, and may have had further records.
 */
export async function readErasures(
  files: BackupFiles,
  {
    generations,
    restored,
  }: { readonly generations: readonly Generation[]; readonly restored: BackupContents },
  signal: AbortSignal,
): Promise<{ records: Map<string, string>; mayLackSome: boolean }> {
  const states = generations.flatMap(({ contents }) =>
    contents !== undefined && hasErased(contents) ? contents : [],
  )
  const later = generations.slice(
    0,
    generations.findIndex(({ contents }) => contents === restored),
  )
  let mayLackSome = states.length > 0 && later.some(({ contents }) => contents === undefined)
  let isLater = false
  const onDamage = () => void (mayLackSome ||= isLater)
  const segments = new SegmentFiles(writingToMemory(files), { signal })
  const index = new NameIndex(segments, { listsDamaged: true, onScan: onDamage, onLostVolume: onDamage })
  return index.repairing(async () => {
    const catalogue: IndexFile[] = []
    for (const state of states) {
      isLater = later.some(({ contents }) => contents === state)
      catalogue.push(...indexesOf(await index.complete(state, [])))
    }
    const records = new Map<string, string>()
    for await (const { name, needles } of index.names(catalogue, '-/e/'))
      records.set(name, needles[0]?.version ?? '')
    return { records, mayLackSome }
  })
}

/** Gives a restored store the records, and a tombstone for each name that they cover. Both are durable when it resolves. */
export async function restoreErasures(
  directory: string,
  records: ReadonlyMap<string, string>,
): Promise<void> {
  if (records.size === 0) return
  const needleOf = (name: string, version: string, tombstone: boolean): LostNeedle => ({
    name: Buffer.from(name),
    version: BigInt(`0x${version}`),
    tombstone,
    expirySeconds: 0,
  })
  const needles = [...records].map(([name, version]) => needleOf(name, version, false))
  for await (const { name, version, tombstone } of restoredNeedles(directory)) {
    const erasedBefore = tombstone ? '' : erasedBeforeIn(records, name.toString())
    if (formatVersion(version) < erasedBefore) needles.push(needleOf(name.toString(), erasedBefore, true))
  }
  await recordLosses(directory, needles)
}

/** A generation from before the first erasure lacks the setting that makes the stores overwrite erased bytes. */
export function modelWithErasures(
  { model }: BackupContents,
  records: ReadonlyMap<string, string>,
): BackupContents['model'] {
  if (records.size === 0) return model
  return { ...model, [treePaths.retention]: withErasureEnabled(model[treePaths.retention]) }
}

function hasErased({ model }: BackupContents): boolean {
  return model[treePaths.retention]?.includes('"erasureMs"') === true
}
