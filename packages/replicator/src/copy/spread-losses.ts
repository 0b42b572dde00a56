// Records the versions that one node has lost on the other nodes of its shard. Digests omit them, so a comparison alone would leave
// a sibling with an older version, and call it current. See docs/design/protocol.md#lost-versions.
import type { ServerNode } from '@backpack/cluster-model'
import { codeOf, type Loss, messageOf, pathOfName } from '@backpack/protocol'
import { lossPages, type NodeClient, recordLoss } from '@backpack/store-client'
import { noteProgress } from '@backpack/system'
import pMap from 'p-map'

export type LossClient = Pick<NodeClient, 'getJson' | 'post' | 'delete'>

interface SpreadOptions {
  readonly sources: readonly ServerNode[]
  /** Those of the sources that may be changed. */
  readonly targets: readonly ServerNode[]
  readonly signal: AbortSignal
}

export interface SpreadLosses {
  /** How many photos each node cannot serve, by its id. */
  readonly counts: ReadonlyMap<string, number>
  /** Why a node has not listed or recorded every loss, by its id. */
  readonly failures: ReadonlyMap<string, string>
}

const lossesAtOnce = 16

/** A damaged delete is applied again, also on its own node. Never rejects because of a node or the signal. */
export async function spreadLosses(
  nodes: LossClient,
  { sources, targets, signal }: SpreadOptions,
): Promise<SpreadLosses> {
  const counts = new Map<string, number>()
  const failures = new Map<string, string>()
  const tryNode = async ({ id }: ServerNode, work: () => Promise<unknown>) => {
    try {
      if (!failures.has(id)) await work()
    } catch (error) {
      if (codeOf(error) === undefined && !signal.aborted) throw error
      failures.set(id, messageOf(error))
    }
  }
  // The targets come last, so that their counts include what they have received.
  for (const source of [...sources.filter((node) => !targets.includes(node)), ...targets]) {
    const spread = async (loss: Loss) => {
      for (const target of targets) {
        if (loss.tombstone)
          await tryNode(target, () => nodes.delete(target, pathOfName(loss.name), loss.version, signal))
        else if (target !== source) await tryNode(target, () => recordLoss(nodes, target, loss, signal))
      }
    }
    await tryNode(source, async () => {
      for await (const losses of lossPages(nodes, source, signal)) {
        await pMap(losses, spread, { concurrency: lossesAtOnce })
        counts.set(
          source.id,
          (counts.get(source.id) ?? 0) + losses.filter(({ tombstone }) => !tombstone).length,
        )
        noteProgress(signal)
      }
    })
  }
  return { counts, failures }
}
