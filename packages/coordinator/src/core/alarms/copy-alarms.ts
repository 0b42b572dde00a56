// What the record of current copies reports. Every store that is not current gets an alarm, so no alarm means that all are current. Pure.
import {
  awaitedSiblingsOf,
  copyEntryOf,
  type CopyRecord,
  hasMissedWrites,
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
    const namesOf = (nodes: readonly ServerNode[]) =>
      nodes.map(({ id }) => nameOfStore(model, 'store', id)).join(' or ')
    if (copies === undefined) {
      const up = shard.nodes.filter(isUp)
      const awaited = namesOf(awaitedSiblingsOf(copyRecord, shard, up))
      if (awaited === '')
        return shard.nodes.some(isReported) ? [] : alarmsBeforeRecord(shard, copyRecord, facts)
      return up.map((node) =>
        raise(
          'COPY_OUTDATED',
          `${describeLag(model, copyRecord, { shard, node })}, and waits for ${awaited}`,
          { shard: shard.id, node: node.id },
        ),
      )
    }
    return copies.behind.flatMap((node) => {
      const { sinceMs, isUnmerged } = copyEntryOf(copyRecord, shard, node) ?? {}
      const lag = describeLag(model, copyRecord, { shard, node })
      const alarm = (rest: string) =>
        raise('COPY_OUTDATED', lag + rest, { shard: shard.id, node: node.id, sinceMs })
      const current = namesOf(copies.current)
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
  const { sinceMs, isUnmerged, emptiedWhile } = copyEntryOf(record, shard, node) ?? {}
  const name = nameOfStore(model, 'Store', node.id)
  if (emptiedWhile !== undefined) return `${name} was started without its data`
  if (sinceMs === undefined)
    return hasMissedWrites(record, shard, node)
      ? `${name} has missed writes`
      : `${name} has not been compared with a current copy`
  return isUnmerged
    ? `${name} is unmerged after a promotion, so it may have writes that no other copy has`
    : `${name} has missed writes since ${formatTime(sinceMs)}`
}

function alarmsBeforeRecord(
  shard: Shard,
  record: CopyRecord,
  { model, epochs }: ClusterFacts,
): RaisedAlarm[] {
  const { id, nodes, isWaiting } = shard
  // Separate daemons may run without repairs, and then never compare their stores. That matters only once a store has missed a write.
  const isDue = (node: ServerNode) =>
    model.setup !== 'daemons' || epochs?.has(node.id) === true || hasMissedWrites(record, shard, node)
  if (nodes.length < 2 || isWaiting || !nodes.some(isDue)) return []
  return [raise('NODE_NEW', `The copies of shard ${id} are not yet recorded as current`, { shard: id })]
}
