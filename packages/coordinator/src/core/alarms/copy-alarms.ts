// What the record of current copies reports. Every store that is not current gets an alarm, so no alarm means that all are current. Pure.
import {
  copyEntryOf,
  type CopyRecord,
  type NamedStores,
  nameOfStore,
  type ServerNode,
  type Shard,
  shardCopiesOf,
} from '@backpack/cluster-model'
import { formatTime } from '@backpack/system'
import { type RaisedAlarm, type AlarmCode, raise } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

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
export function alarmsOfCopies(facts: ClusterFacts, others: readonly RaisedAlarm[]): RaisedAlarm[] {
  const { model, copyRecord } = facts
  if (copyRecord === undefined) return []
  const isReported = ({ id }: ServerNode) =>
    others.some(({ code, node }) => node === id && codesOfLack.includes(code))
  const isUp = ({ id }: ServerNode) => facts.node(id).isUp
  return [...model.shards.values()].flatMap((shard) => {
    const copies = shardCopiesOf(copyRecord, shard)
    if (copies === undefined) return shard.nodes.some(isReported) ? [] : alarmsBeforeRecord(shard)
    return copies.behind.flatMap((node) => {
      const { sinceMs, isUnmerged } = copyEntryOf(copyRecord, shard, node) ?? {}
      const lag = describeLag(model, copyRecord, { shard, node })
      const alarm = (rest: string) =>
        raise('COPY_OUTDATED', lag + rest, { shard: shard.id, node: node.id, sinceMs })
      const current = copies.current.map(({ id }) => nameOfStore(model, 'node', id)).join(' or ')
      if (isUp(node) && !copies.current.some(isUp)) {
        const rest = current === '' ? ', and the last current copy was lost' : `, and waits for ${current}`
        return alarm(rest)
      }
      if (isUnmerged) return alarm('')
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
    ? `${name} is unmerged after a promotion, so it may have writes that no other copy has`
    : `${name} has missed writes since ${formatTime(sinceMs)}`
}

function alarmsBeforeRecord({ id, nodes, isWaiting }: Shard): RaisedAlarm[] {
  if (nodes.length < 2 || isWaiting) return []
  return [raise('NODE_NEW', `The copies of shard ${id} are not yet recorded as current`, { shard: id })]
}
