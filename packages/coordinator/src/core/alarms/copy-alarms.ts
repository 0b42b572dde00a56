// What the record of current copies reports. Every store that is not current gets an alarm, so no alarm means that all are current. Pure.
import {
  copyEntryOf,
  type CopyRecord,
  keepsCopyRecord,
  type NamedStores,
  nameOfStore,
  type ServerNode,
  type Shard,
  type ShardCopies,
  shardCopiesOf,
} from '@backpack/cluster-model'
import { formatTime, shellWord } from '@backpack/command-line'
import { type Alarm, type AlarmCode, raise } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'
import { commandFor } from './server-remedies.js'

/** Each of these already says that its store lacks photos. */
const codesOfLack: readonly AlarmCode[] = [
  'NODE_DOWN',
  'NODE_NEW',
  'NODE_EMPTIED',
  'NODE_PUT_BACK',
  'NODE_MISPLACED',
  'NODE_INCOMPLETE',
]

/** `others` are the alarms of the nodes. */
export function alarmsOfCopies(facts: ClusterFacts, others: readonly Alarm[]): Alarm[] {
  const { model, copyRecord } = facts
  if (copyRecord === undefined || !keepsCopyRecord(model)) return []
  const isReported = ({ id }: ServerNode) =>
    others.some(({ code, node }) => node === id && codesOfLack.includes(code))
  const isUp = ({ id }: ServerNode) => facts.node(id).isUp
  return [...model.shards.values()].flatMap((shard) => {
    const copies = shardCopiesOf(copyRecord, shard)
    if (copies === undefined) return shard.nodes.some(isReported) ? [] : alarmsBeforeRecord(shard, facts)
    const canPromote = copies.behind.some(
      (node) => isUp(node) && copyEntryOf(copyRecord, shard, node)?.state === 'outdated',
    )
    return copies.behind.flatMap((node) => {
      const { sinceMs, isUnmerged } = copyEntryOf(copyRecord, shard, node) ?? {}
      const lag = describeLag(model, copyRecord, { shard, node })
      const alarm = (rest: string) =>
        raise('COPY_OUTDATED', lag + rest, { shard: shard.id, node: node.id, sinceMs })
      const current = copies.current.map(({ id }) => nameOfStore(model, 'node', id)).join(' or ')
      if (isUp(node) && !copies.current.some(isUp)) {
        const rest = current === '' ? ', and the last current copy was lost' : `, and waits for ${current}`
        return { ...alarm(rest), remedy: remedyOfWait(model, copies, canPromote) }
      }
      if (isUnmerged) return { ...alarm(''), remedy: remedyOfUnmerged(node, isUp(node)) }
      return isReported(node) ? [] : alarm(`, and is catching up with ${current}`)
    })
  })
}

/** Why a store is not current, as a sentence without a full stop. */
export function describeLag(
  model: NamedStores,
  record: CopyRecord,
  { shard, node }: { readonly shard: Shard; readonly node: ServerNode },
): string {
  const { sinceMs, isUnmerged } = copyEntryOf(record, shard, node) ?? {}
  const name = nameOfStore(model, 'Node', node.id)
  if (sinceMs === undefined) return `${name} has not been compared with a current copy`
  return isUnmerged
    ? `${name} is unmerged since the promotion of ${formatTime(sinceMs)}, so it may have writes that no other copy has`
    : `${name} has missed writes since ${formatTime(sinceMs)}`
}

/** The record cannot begin during an upgrade, which has an alarm of its own. */
function alarmsBeforeRecord({ id, nodes, isWaiting }: Shard, { machines }: ClusterFacts): Alarm[] {
  const records = nodes.flatMap(({ machine }) => machines?.get(machine?.id ?? '') ?? [])
  const isUpgrading = records.some(({ keepsCopies }) => keepsCopies !== true)
  if (nodes.length < 2 || isWaiting || isUpgrading) return []
  return [raise('NODE_NEW', `The copies of shard ${id} are not yet recorded as current`, { shard: id })]
}

function remedyOfWait(
  model: ClusterFacts['model'],
  { current, behind }: ShardCopies,
  canPromote: boolean,
): string {
  const isMember = behind.some(({ machine }) => machine !== undefined)
  if (!canPromote)
    return `Bring back another copy of the shard. If all are lost, give them up with \`backpack ${isMember ? 'machine' : 'disk'} remove\`.`
  // Any member may send the alert, so its text has no data directory.
  const promote = commandFor(isMember ? { ...model, dataDirectory: undefined } : model, 'machine promote')
  const choice = `To serve without the missed writes, run ${promote}.`
  if (current.length === 0)
    return `Requests fail until you decide. What a restored disk still has is merged into the other copies. ${choice}`
  const check = isMember
    ? 'Start that machine, and check its disks and the network'
    : 'Mount that disk, or start that replica'
  return `${check}: nothing is lost then. ${choice}`
}

function remedyOfUnmerged({ machine, host }: ServerNode, isUp: boolean): string {
  const remove = machine === undefined ? 'disk remove' : `machine remove ${shellWord(host)}`
  const action = isUp
    ? 'Wait for `backpack repair --watch`'
    : `Bring it back, or give up its writes with \`backpack ${remove}\``
  return `${action}. Until then, rewinds and lifecycle deletions are refused, and backups are uncertain.`
}
