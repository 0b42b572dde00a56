// The daily traffic and the growth of the buckets.
import type { TrafficOfBucket, TrafficReport } from '@backpack/console'
import { problemsOf } from '@backpack/system'
import { isAdmin, maySeeAllBuckets } from '../api/auth/bucket-rights.js'
import { ApiError } from '../api/common/api-error.js'
import { dayOf, daysUpTo, noCounts, trafficQuerySchema } from '../core/index.js'
import { describeSpace } from '../disks/growth.js'
import { type ConsoleCall, requireAdmin } from './call.js'

export function maySeeTraffic({ core, signature }: ConsoleCall): boolean {
  return maySeeAllBuckets(core.snapshot(), isAdmin(core.snapshot(), signature))
}

export async function describeTraffic(call: ConsoleCall): Promise<TrafficReport> {
  requireAdmin(maySeeTraffic(call))
  const { core, query } = call
  const snapshot = core.snapshot()
  const atMs = Date.now()
  const today = dayOf(atMs)
  const [from] = daysUpTo(today)
  const parsed = trafficQuerySchema.safeParse({ from, to: today, ...Object.fromEntries(query), today })
  if (!parsed.success) throw new ApiError('InvalidArgument', problemsOf(parsed.error, 'query').join('; '))
  const period = parsed.data
  await core.usage()
  const { summary, machines } = await core.status.gatherTraffic(period)

  function describeBucket(name: string): TrafficOfBucket {
    const bucket = snapshot.buckets.get(name)
    const counts = { name, isRemoved: bucket === undefined, ...(summary.buckets.get(name) ?? noCounts()) }
    const sizes = summary.sizes.get(name)
    if (bucket === undefined || sizes === undefined) return counts
    const { first, last } = sizes
    const createdOn = dayOf(bucket.createdAtMs)
    const isNew = createdOn >= period.from && createdOn <= first.day
    const difference = first.day === last.day ? undefined : last.storedBytes - first.storedBytes
    const growthBytes = isNew ? last.storedBytes : difference
    return { ...counts, storedBytes: last.storedBytes, objects: last.objects, growthBytes }
  }

  return {
    atMs,
    days: [...summary.days]
      .map(([day, row]) => ({ day, ...row }))
      .sort((one, other) => (one.day < other.day ? -1 : 1)),
    buckets: [...new Set([...snapshot.buckets.keys(), ...summary.buckets.keys()])].sort().map(describeBucket),
    damagedDays: [...summary.damagedDays].sort(),
    isStored: core.status.dailyTraffic.isStored,
    machines,
    space: await describeSpace({ tree: core.tree, snapshot }, atMs, (id) => core.status.nodeFigures(id)),
  }
}
