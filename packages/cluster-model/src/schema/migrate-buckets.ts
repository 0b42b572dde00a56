// Converts /buckets-map from format 1, which the releases 1.1.0 to 1.7.0 wrote. Pure. See docs/design/formats/migration.md.
import * as z from 'zod'

/** A bucket with `requires` also listed this shard, so that 1.1.0 refused it. */
const guardShardId = 'requires-backpack-1_2_0'

/** Format 1 has the buckets at its top level. One of them may have the name `format`, but its value is no number. */
const laterFormatSchema = z.object({ format: z.number() })
const mapSchema = z.record(z.string(), z.unknown())
const entrySchema = z.looseObject({ shards: z.array(z.looseObject({ id: z.unknown() })) })

/** Takes and returns parsed JSON. Anything but format 1 is returned as it is. An invalid bucket stays invalid. */
export function migrateBuckets(json: unknown): unknown {
  const map = laterFormatSchema.safeParse(json).success ? undefined : mapSchema.safeParse(json).data
  if (map === undefined) return json
  const buckets = Object.entries(map).map(([name, entry]) => [name, withoutFeatureGate(entry)] as const)
  return { format: 2, buckets: Object.fromEntries(buckets) }
}

function withoutFeatureGate(json: unknown): unknown {
  const entry = entrySchema.safeParse(json).data
  if (entry === undefined) return json
  const { requires: _, hasObjectTags: __, ...kept } = entry
  return { ...kept, shards: entry.shards.filter(({ id }) => id !== guardShardId) }
}
