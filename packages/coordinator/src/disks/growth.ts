// The daily samples of how much the shards hold. They are in the data directory. Separate daemons have none, and use the tree.
import { type ClusterSnapshot, type ClusterTree, treePaths, writeNode } from '@backpack/cluster-model'
import { isShortage } from '@backpack/protocol'
import { parseJson, replacePrivateFile } from '@backpack/system'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { dayMs, type Forecast, forecastOf, type GrowthSample, type Space } from './forecast.js'

export const growthFile = 'growth.json'
const daysKept = 90

export interface GrowthRecord {
  readonly samples: readonly GrowthSample[]
  /** Whether the alarm FULL_SOON has begun. */
  readonly isFullSoon?: boolean | undefined
}

const recordSchema = z.object({
  format: z.literal(1),
  samples: z.array(z.object({ atMs: z.number(), usedBytes: z.number() })),
  isFullSoon: z.boolean().optional(),
})

export interface GrowthSource {
  readonly tree: ClusterTree
  readonly snapshot: Pick<ClusterSnapshot, 'dataDirectory' | 'shards'>
}

/** A missing or damaged record has no samples. Throws the errors of the tree, and shortages such as EMFILE. */
export async function readGrowth({ tree, snapshot: { dataDirectory } }: GrowthSource): Promise<GrowthRecord> {
  const data =
    dataDirectory === undefined
      ? (await tree.get(treePaths.growth))?.data
      : await readFile(join(dataDirectory, growthFile)).catch((error: unknown) => {
          if (isShortage(error)) throw error
          return undefined
        })
  return recordSchema.safeParse(parseJson(data?.toString() ?? '')).data ?? { samples: [] }
}

export async function writeGrowth(
  { tree, snapshot: { dataDirectory } }: GrowthSource,
  record: GrowthRecord,
): Promise<void> {
  const text = `${JSON.stringify({ format: 1, ...record })}\n`
  if (dataDirectory === undefined) await writeNode(tree, treePaths.growth, Buffer.from(text))
  else await replacePrivateFile(join(dataDirectory, growthFile), text)
}

/** Returns the same array if a sample is less than a day old. Pure. */
export function withSample(samples: readonly GrowthSample[], sample: GrowthSample): readonly GrowthSample[] {
  const earlier = samples.filter(({ atMs }) => atMs <= sample.atMs)
  if (earlier.some(({ atMs }) => atMs > sample.atMs - dayMs)) return samples
  // A clock that is behind all samples has a day to be corrected, before they count as the wrong ones.
  return earlier.length === 0 ? [sample, ...samples.slice(-daysKept)] : [...earlier.slice(-daysKept), sample]
}

/** Only the shards that take uploads have room. Pure. */
export function spaceOfShards({ shards }: Pick<ClusterSnapshot, 'shards'>, atMs: number): Space {
  let usedBytes = 0
  let roomBytes = 0
  for (const { readOnly, isWaiting, currentBytes, capacityBytes = 0 } of shards.values()) {
    usedBytes += currentBytes
    if (!readOnly && !isWaiting) roomBytes += Math.max(0, capacityBytes - currentBytes)
  }
  return { atMs, usedBytes, capacityBytes: usedBytes + roomBytes }
}

/** Throws like readGrowth(). */
export async function forecastFor(source: GrowthSource, atMs: number): Promise<Forecast | undefined> {
  return forecastOf((await readGrowth(source)).samples, spaceOfShards(source.snapshot, atMs))
}

/** For a chart. The last sample is the present. Throws like readGrowth(). */
export async function describeSpace(
  source: GrowthSource,
  atMs: number,
): Promise<{ samples: GrowthSample[]; capacityBytes: number; fullAtMs?: number }> {
  const { samples } = await readGrowth(source)
  const now = spaceOfShards(source.snapshot, atMs)
  const { fullAtMs = null } = forecastOf(samples, now) ?? {}
  const shown = samples.filter((sample) => sample.atMs < atMs && sample.atMs >= atMs - daysKept * dayMs)
  return {
    samples: [...shown, { atMs, usedBytes: now.usedBytes }],
    capacityBytes: now.capacityBytes,
    ...(fullAtMs !== null && { fullAtMs }),
  }
}
