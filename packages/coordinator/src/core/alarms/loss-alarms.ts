// Names the photos that every copy has lost, and the writes that a store has rolled back. Pure.
import { bucketOfName, type Shard } from '@backpack/cluster-model'
import { namespaceInName, namespaceOf } from '@backpack/protocol'
import { countOf } from '@backpack/system'
import { type RaisedAlarm, raise } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

export interface RolledBackWrites {
  readonly node: string
  readonly count: number
  /** The addresses of those that may be shown. */
  readonly names: readonly string[]
}

const namedMax = 5

export function alarmsOfLosses({ model, node, repairs }: ClusterFacts): RaisedAlarm[] {
  return [...model.shards.values()].flatMap((shard) => {
    const reports = shard.nodes.map(({ id }) => {
      const { damagedBlobs: count = 0, damagedNames: names = [] } = node(id).figures ?? {}
      return { count, names }
    })
    const common =
      reports[0]?.names.filter((name) => reports.every(({ names }) => names.includes(name))) ?? []
    const isPartial = reports.some(({ count, names }) => count > names.length)
    // Without all names, only a repair shows that the nodes have lost the same photos.
    const areSame = reports.length === 1 || repairs.get(shard.id)?.last?.hasOnlyLosses === true
    const lost = isPartial && areSame ? Math.min(...reports.map(({ count }) => count)) : common.length
    if (lost === 0) return []
    const shown = addressesOf(model, shard, common)
      .slice(0, namedMax)
      .map((address) => JSON.stringify(address))
    const names = shown.length === 0 ? '' : `${shown.length < lost ? ', such as' : ':'} ${shown.join(', ')}`
    const photos = `${isPartial && !areSame ? 'at least ' : ''}${countOf(lost, 'photo')}`
    return raise('PHOTOS_LOST', `Shard ${shard.id} has no intact copy of ${photos}${names}`, {
      shard: shard.id,
    })
  })
}

/** They raise no alarm, because any power cut during an upload leaves one. */
export function listRolledBack({ model, node }: ClusterFacts): RolledBackWrites[] {
  return [...model.shards.values()].flatMap((shard) =>
    shard.nodes.flatMap(({ id }) => {
      const { count = 0, writes = [] } = node(id).figures?.rolledBack ?? {}
      const storedNames = writes.map(({ name }) => name)
      return count === 0 ? [] : { node: id, count, names: addressesOf(model, shard, storedNames) }
    }),
  )
}

/** Unless keys are required, everybody can read the status. Then it has only the names that everybody may list. */
export function addressesOf(
  { buckets, requiresKeys = false }: ClusterFacts['model'],
  shard: Pick<Shard, 'id'>,
  storedNames: readonly string[],
): string[] {
  return storedNames.toSorted().flatMap((stored) => {
    if (namespaceInName(stored) === undefined) return requiresKeys ? `${shard.id}:${stored}` : []
    const bucket = buckets && bucketOfName({ buckets }, stored)
    if (bucket === undefined || (!requiresKeys && bucket.access !== 'open')) return []
    const prefix = namespaceOf(bucket, 'photo')
    return stored.startsWith(prefix) ? `${bucket.name}/${stored.slice(prefix.length)}` : []
  })
}
