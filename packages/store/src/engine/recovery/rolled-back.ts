// Remembers the incomplete writes that recovery has rolled back. Any command may be the one that recovers a store, so a line in its log
// would not reach the owner.
import type { RolledBackWrite } from '@backpack/protocol'
import * as z from 'zod'
import { StateFile, type StateFileContext } from '../disk/state-file.js'
import { formatVersion } from '../volume/blob-version.js'
import type { LostNeedle } from '../volume/loss-markers.js'

const writesMax = 100
const reportedMs = 7 * 24 * 3_600_000

const fileSchema = z.object({
  format: z.literal(1),
  writes: z.array(z.object({ name: z.string(), version: z.string(), atMs: z.number() })),
})

function fileOf(context: StateFileContext) {
  return new StateFile(context, 'rolled-back.json', fileSchema)
}

export function isRecent({ atMs }: RolledBackWrite): boolean {
  return Date.now() - atMs < reportedMs
}

export function readRolledBack(context: StateFileContext): RolledBackWrite[] {
  return fileOf(context).read()?.writes.filter(isRecent) ?? []
}

/** A full disk does not make it fail, because that is a common cause of an incomplete write. */
export async function noteRolledBack(
  context: StateFileContext,
  needles: readonly LostNeedle[],
): Promise<void> {
  const added = needles.map(({ name, version }) => ({
    name: name.toString('utf8'),
    version: formatVersion(version),
    atMs: Date.now(),
  }))
  const names = new Set(added.map(({ name }) => name))
  context.log.warn(
    { names: [...names] },
    'the last writes of these names are incomplete, and were rolled back. Upload them again if they were acknowledged',
  )
  const earlier = readRolledBack(context).filter(({ name }) => !names.has(name))
  const writes = [...earlier, ...added].slice(-writesMax)
  await fileOf(context).tryWrite({ format: 1, writes }, 'the list of rolled-back writes could not be saved')
}
