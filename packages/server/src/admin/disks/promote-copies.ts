// The owner's choice to serve from a copy that has missed writes. See docs/design/protocol.md#lost-nodes-and-the-owners-choice.
import {
  type ClusterSnapshot,
  type ClusterTree,
  copyEntryOf,
  type CopyRecord,
  nameOfStore,
  planPromotion,
  processActor,
  reduceCopyRecord,
  type ServerNode,
  type Shard,
  withAudit,
} from '@backpack/cluster-model'
import { CliError, printNote } from '@backpack/command-line'

export interface Promotion {
  readonly shard: Shard
  readonly node: ServerNode
  /** Since when it has missed writes, in ms since 1970. */
  readonly sinceMs: number | undefined
  /** The revision in which it became outdated. */
  readonly revision: number
}

/** The available store that was current last, and among equals a local one. Undefined if none of them has ever been current. */
export function choosePromotion(
  record: CopyRecord,
  shard: Shard,
  availableIds: readonly string[],
): Promotion | undefined {
  const candidates = shard.nodes.flatMap((node) => {
    const entry = copyEntryOf(record, shard, node)
    return entry?.state === 'outdated' && availableIds.includes(node.id)
      ? { shard, node, sinceMs: entry.sinceMs, revision: entry.revision }
      : []
  })
  const distanceOf = ({ node }: Promotion) => (node.localDirectory === undefined ? 1 : 0)
  return candidates.sort(
    (one, other) => other.revision - one.revision || distanceOf(one) - distanceOf(other),
  )[0]
}

/** Changes all shards at once, and writes the audit log. Throws CliError if a store was wiped since it was chosen, and the errors of the tree. */
export async function promoteCopies(
  { tree, snapshot }: { readonly tree: ClusterTree; readonly snapshot: ClusterSnapshot },
  promotions: readonly Promotion[],
): Promise<void> {
  const events = promotions.map(({ shard, node, sinceMs }) => ({
    action: 'copy-promoted',
    shard: shard.id,
    details: {
      store: nameOfStore(snapshot, 'node', node.id),
      outdatedSince: sinceMs && new Date(sinceMs).toISOString(),
    },
  }))
  const plan = (record: CopyRecord) => {
    if (promotions.some(({ shard, node }) => (copyEntryOf(record, shard, node)?.state ?? 'new') === 'new'))
      throw new CliError('The copies have changed meanwhile, so none was promoted.', {
        advice: '`backpack status` shows their state.',
      })
    return planPromotion(record, promotions, Date.now())
  }
  const onWarning = (warning: string) => printNote(`Warning: ${warning}.`)
  await withAudit(tree, { actor: processActor('command'), events, onWarning }, () =>
    reduceCopyRecord(tree, plan),
  )
}
