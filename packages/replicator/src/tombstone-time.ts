// Queries which tombstones a store may have dropped: those with versions before a time that a replicator has given it. The same
// response lists its damaged photos.
import type { ServerNode } from '@backpack/cluster-model'
import type { NodeClient } from '@backpack/store-client'
import * as z from 'zod'

const statsSchema = z.object({
  /** Missing in 1.0.0, which keeps all tombstones. */
  tombstonesSafeBeforeMs: z.number().optional(),
  standalone: z.boolean().optional(),
  clockMs: z.number().optional(),
  /** Missing before 1.2.0. */
  passedMs: z.number().optional(),
  damagedBlobs: z
    .object({ count: z.number(), names: z.array(z.string()) })
    .optional()
    .catch(undefined),
})

/** All times are in ms since 1970. */
export interface TombstoneTime {
  readonly safeBeforeMs: number
  /** False for a 1.0.0 store. */
  readonly isKnown: boolean
  /** The store drops every tombstone, because it believes that it has no siblings. */
  readonly standalone: boolean
  readonly clockMs: number
  /** The time by which the store deletes. It is before `clockMs` if the store doubts its clock. */
  readonly passedMs: number
  /** Photos that the store cannot read any more, and the names of some of them. */
  readonly damaged: { readonly count: number; readonly names: ReadonlySet<string> }
}

/** Throws NODE_AWAY, NODE_REFUSED and the signal's reason. */
export async function queryTombstoneTime(
  nodes: Pick<NodeClient, 'getJson'>,
  node: ServerNode,
  signal: AbortSignal,
): Promise<TombstoneTime> {
  const parsed = statsSchema.safeParse(await nodes.getJson(node, '/-/stats', signal))
  const { tombstonesSafeBeforeMs, standalone = false, clockMs = Date.now(), damagedBlobs } = parsed.data ?? {}
  const isKnown = tombstonesSafeBeforeMs !== undefined
  const damaged = { count: damagedBlobs?.count ?? 0, names: new Set(damagedBlobs?.names) }
  const safeBeforeMs = standalone ? 0 : (tombstonesSafeBeforeMs ?? 0)
  return { safeBeforeMs, isKnown, standalone, clockMs, passedMs: parsed.data?.passedMs ?? clockMs, damaged }
}
