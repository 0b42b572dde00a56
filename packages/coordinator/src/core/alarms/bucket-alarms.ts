// What is wrong with buckets. There is one alarm of each kind, however many buckets it concerns. Pure.
import { countOf, formatCount } from '@backpack/system'
import { type RaisedAlarm, raise } from './alarm.js'
import type { BucketFacts, ClusterFacts } from './cluster-facts.js'

const namedMax = 5

export function alarmsOfBuckets(facts: ClusterFacts): RaisedAlarm[] {
  const { model, incompleteShards, buckets } = facts
  const alarms = [...incompleteShards]
    .filter((id) => model.shards.has(id))
    .map((id) => raise('SHARD_INCOMPLETE', `Shard ${id} missed changes and awaits a repair`, { shard: id }))
  const unreadable = buckets.filter(({ lookupError }) => lookupError !== undefined)
  if (unreadable[0] !== undefined)
    alarms.push(
      raise('BUCKET_UNREADABLE', `Lookups fail in ${namesOf(unreadable)}: ${unreadable[0].lookupError}`),
    )
  const failed = buckets.filter(({ listingError }) => listingError !== undefined)
  const unlistable = failed.length > 0 ? failed : refusedByNodes(facts)
  if (unlistable[0] !== undefined)
    alarms.push(
      raise('BUCKET_UNLISTABLE', `Listings fail in ${namesOf(unlistable)}: ${unlistable[0].listingError}`),
    )
  const damaged = buckets.filter((bucket) => bucket.damaged > 0)
  const objects = countOf(
    damaged.reduce((sum, bucket) => sum + bucket.damaged, 0),
    'multipart object',
  )
  if (damaged.length > 0)
    alarms.push(raise('PARTS_MISSING', `Parts are missing from at least ${objects} in ${namesOf(damaged)}`))
  return alarms
}

/**
 * Only a coordinator tries the buckets, and seldom unless somebody asks for its status. The statistics of the nodes are seconds old, and
 * `backpack-cluster status` has them even if no coordinator responds in time.
 */
function refusedByNodes({ model, node }: ClusterFacts): Pick<BucketFacts, 'name' | 'listingError'>[] {
  return [...(model.buckets?.values() ?? [])].flatMap(({ name, shards }) => {
    const refusing = shards.find(({ nodes }) => {
      const up = nodes.map(({ id }) => node(id)).filter(({ isUp }) => isUp)
      return up.length > 0 && up.every(({ figures }) => figures?.refusesListings === true)
    })
    if (refusing === undefined) return []
    return {
      name,
      listingError: `Shard ${refusing.id} cannot list names. Its stores have no usable name index`,
    }
  })
}

function namesOf(buckets: readonly Pick<BucketFacts, 'name'>[]): string {
  const names = buckets.slice(0, namedMax).map(({ name }) => name)
  const more = buckets.length > namedMax ? ` and ${formatCount(buckets.length - namedMax)} more` : ''
  return `${buckets.length === 1 ? 'bucket' : 'buckets'} ${names.join(', ')}${more}`
}
