// Chooses the generation of a restore. A repeated command finishes the one that it began, although `--at 3d` means another day by then.
import { formatLocalTime } from '@backpack/system'
import { type Generation, pickGeneration } from './generations.js'
import type { BackupContents, Manifest, RestoreChoice } from './manifest.js'
import { refuse } from './problems.js'

interface RestoreRequest {
  /** `--at` as it was typed. */
  readonly at: string | undefined
  /** What `at` means now. Infinity without it. */
  readonly atMs: number
  /** The `backup.json` in the directory to restore to. */
  readonly marker: Manifest | undefined
}

interface RestorePlan {
  readonly contents: BackupContents
  readonly choice: RestoreChoice
  /** Set if the owner may expect another generation. */
  readonly note?: string
}

/** Takes the generations with the latest first. Refuses like pickGeneration(), and if the one that an earlier `--at` chose is gone. */
export function planRestore(
  generations: readonly Generation[],
  { at, atMs, marker }: RestoreRequest,
): RestorePlan {
  const isResumed = marker?.state === 'restoring'
  const begun = isResumed ? marker.choice : undefined
  if (begun !== undefined && (at === undefined || at === begun.at)) {
    const same = generations.find(({ createdAtMs }) => createdAtMs === Date.parse(begun.createdAt))
    const advice = 'To restore another generation, give its time from `backpack restore --list` as --at.'
    if (same !== undefined) {
      const note = `Continuing with ${describe(begun)}, which is not the latest. ${advice}`
      return { contents: pickGeneration([same]), choice: begun, ...(same !== generations[0] && { note }) }
    }
    // Without `--at`, the owner has asked for the latest state, which each further backup of that day replaces.
    if (begun.at !== undefined)
      refuse(
        `The interrupted restore began ${describe(begun)}, which is not in the backup`,
        `Nothing was changed. ${advice}`,
      )
  }
  const contents = pickGeneration(generations, atMs)
  const choice = { createdAt: contents.createdAt, at }
  if (!isResumed || begun?.createdAt === choice.createdAt) return { contents, choice }
  const before = begun === undefined ? 'did not record its generation' : `began ${describe(begun)}`
  const reason = begun !== undefined && at === undefined ? ', which is not in the backup' : ''
  return {
    contents,
    choice,
    note: `The interrupted restore ${before}${reason}. Restoring ${describe(choice)}.`,
  }
}

function describe({ createdAt }: RestoreChoice): string {
  return `the generation of ${formatLocalTime(Date.parse(createdAt))}`
}
