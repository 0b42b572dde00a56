// One slow write can make another machine outdated just before a planned stop. If the only current copy stopped then, the site would be
// down until it returns. So it gives the running machines time to catch up.
import {
  type ClusterTree,
  type ClusterWatch,
  copyEntryOf,
  isMachineRunning,
  readCopyRecord,
  shardCopiesOf,
} from '@backpack/cluster-model'
import { pollUntil, sleep, within } from '@backpack/system'

const waitMsMax = 15_000
const readMsMax = 5_000
/** A read that began while the other copy was outdated still needs the response of this one. */
const lastReadsMs = 2_000
const everyMs = 200

/** Call it while the stores and the replicator still run. Never rejects. */
export async function waitForSiblings(
  tree: ClusterTree,
  watch: Pick<ClusterWatch, 'snapshot'>,
  onNote?: (note: string) => void,
): Promise<void> {
  let hosts: string[] = []
  const isDone = async () => {
    // Without ZooKeeper, no copy can become current.
    if (tree.state !== 'connected') return true
    hosts = (await within(readMsMax, findDependants(tree, watch)).catch(() => undefined)) ?? hosts
    return hosts.length === 0
  }
  if (await isDone()) return
  if (await pollUntil(isDone, { everyMs, withinMs: waitMsMax })) await sleep(lastReadsMs)
  for (const host of new Set(hosts))
    onNote?.(`Warning: ${host} has not caught up, and cannot serve until you start this machine again.`)
}

/** The running machines with an outdated copy of a shard that is current only on this one. */
async function findDependants(
  tree: ClusterTree,
  { snapshot }: Pick<ClusterWatch, 'snapshot'>,
): Promise<string[]> {
  const record = await readCopyRecord(tree)
  const ownId = tree.machine?.id
  return [...snapshot.shards.values()].flatMap((shard) => {
    const { current = [], behind = [] } = shardCopiesOf(record, shard) ?? {}
    if (current.length === 0 || current.some(({ machine }) => machine?.id !== ownId)) return []
    return behind
      .filter((node) => copyEntryOf(record, shard, node)?.state === 'outdated')
      .filter(({ machine }) => machine && machine.id !== ownId && isMachineRunning(snapshot, machine.id))
      .map(({ host }) => host)
  })
}
