// Queries which tombstones a store may have dropped: those with versions before a time that a replicator has given it. The same
// response lists its damaged photos.
import type { ServerNode } from '@backpack/cluster-model'
import { type NodeClient, notAStore } from '@backpack/store-client'
import * as z from 'zod'

const statsSchema = z.object({
  tombstonesSafeBeforeMs: z.number(),
  standalone: z.boolean(),
  clockMs: z.number(),
  passedMs: z.number(),
  fences: z.object({ clock: z.string() }),
  /** A store shows the names only to those who may list it. */
  damagedBlobs: z.object({ count: z.number(), names: z.array(z.string()).optional() }),
})

/** All times are in ms since 1970. */
export interface TombstoneTime {
  readonly safeBeforeMs: number
  /** The store drops every tombstone, because it believes that it has no siblings. */
  readonly standalone: boolean
  readonly clockMs: number
  /** The time by which the store deletes. It is before `clockMs` if the store doubts its clock. */
  readonly passedMs: number
  /** A random text that changes at each start of the store. */
  readonly run: string
  /** Photos that the store cannot read any more, and the names of some of them. */
  readonly damaged: { readonly count: number; readonly names: ReadonlySet<string> }
}

/** Throws NODE_AWAY, NODE_REFUSED and the signal's reason. */
export async function queryTombstoneTime(
  nodes: Pick<NodeClient, 'getJson'>,
  node: ServerNode,
  signal: AbortSignal,
): Promise<TombstoneTime> {
  const { data } = statsSchema.safeParse(await nodes.getJson(node, '/-/stats', signal))
  if (data === undefined) throw notAStore(node, 200, 'unexpected statistics')
  const { tombstonesSafeBeforeMs, damagedBlobs, fences, ...rest } = data
  const damaged = { count: damagedBlobs.count, names: new Set(damagedBlobs.names) }
  return { ...rest, safeBeforeMs: rest.standalone ? 0 : tombstonesSafeBeforeMs, run: fences.clock, damaged }
}
