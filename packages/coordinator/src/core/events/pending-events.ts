// Records, in the tree, of changes whose events may not be queued yet. They are for writes that nobody would repeat after a kill. The
// leading coordinator makes up for the events of a record that is left behind. See docs/design/formats/events.md.
import { type ClusterTree, jsonCodec, treePaths } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { randomBytes } from 'node:crypto'
import * as z from 'zod'

export const pendingEventsCodec = jsonCodec(
  z.object({
    format: z.literal(1),
    bucket: z.string(),
    sinceMs: z.number(),
    /** The one object that a lifecycle rule deletes. Without it, the record belongs to a command that writes many. */
    expired: z.object({ name: z.string(), version: z.string() }).optional(),
  }),
)

/** An ephemeral node with this suffix shows that the command of a record is still running. */
export const runningSuffix = '.running'

export function newPendingPath(): string {
  return `${treePaths.pendingEvents}/${randomBytes(8).toString('hex')}`
}

/** Both the writer and the leader remove records. Throws like ClusterTree.remove(), unless the record is gone. */
export async function removePending(tree: ClusterTree, path: string): Promise<void> {
  await tree.remove(path).catch((error: unknown) => {
    if (codeOf(error) !== 'NODE_MISSING') throw error
  })
}
