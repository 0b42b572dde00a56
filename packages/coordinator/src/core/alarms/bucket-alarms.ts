// What is wrong with buckets. There is one alarm of each kind, however many buckets it concerns. Pure.
import { countOf, formatCount } from '@backpack/command-line'
import { type Alarm, raise } from './alarm.js'
import type { BucketFacts, ClusterFacts } from './cluster-facts.js'

const namedMax = 5

export function alarmsOfBuckets({ model, incompleteShards, buckets }: ClusterFacts): Alarm[] {
  const alarms = [...incompleteShards]
    .filter((id) => model.shards.has(id))
    .map((id) => raise('SHARD_INCOMPLETE', `Shard ${id} missed changes and awaits a repair`, { shard: id }))
  const unreadable = buckets.filter(({ lookupError }) => lookupError !== undefined)
  if (unreadable[0] !== undefined)
    alarms.push(
      raise('BUCKET_UNREADABLE', `Lookups fail in ${namesOf(unreadable)}: ${unreadable[0].lookupError}`),
    )
  const unlistable = buckets.filter(({ listingError }) => listingError !== undefined)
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

function namesOf(buckets: readonly BucketFacts[]): string {
  const names = buckets.slice(0, namedMax).map(({ name }) => name)
  const more = buckets.length > namedMax ? ` and ${formatCount(buckets.length - namedMax)} more` : ''
  return `${buckets.length === 1 ? 'bucket' : 'buckets'} ${names.join(', ')}${more}`
}
