// The daily samples of how much the shards hold. They are in the data directory. Separate daemons have none, and use the tree.
import {
  type ClusterSnapshot,
  type ClusterTree,
  type Shard,
  treePaths,
  writeNode,
} from '@backpack/cluster-model'
import { isShortage } from '@backpack/protocol'
import { parseJson, replacePrivateFile } from '@backpack/system'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { dayMs, type Forecast, forecastOf, type GrowthSample, type Space } from './forecast.js'
import { type FiguresOf, roomsOf } from './share-room.js'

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

/** Only the shards that take uploads have room. A capacity that the owner has set may be more than the disks can hold. Pure. */
export function spaceOfShards(
  { shards }: Pick<ClusterSnapshot, 'shards'>,
  atMs: number,
  figuresOf?: FiguresOf,
): Space {
  const takesUploads = ({ readOnly, isWaiting }: Shard) => !readOnly && isWaiting !== true
  const shared = figuresOf && roomsOf([...shards.values()], figuresOf, takesUploads)
  let usedBytes = 0
  // What each shard could take alone, and what all can take together if they share disks.
  let aloneBytes = 0
  let togetherBytes = 0
  for (const shard of shards.values()) {
    usedBytes += shard.currentBytes
    if (!takesUploads(shard)) continue
    const allowedBytes = Math.max(0, (shard.capacityBytes ?? 0) - shard.currentBytes)
    aloneBytes += Math.min(
      allowedBytes,
      ...shard.nodes.flatMap(({ id }) => figuresOf?.(id)?.availableBytes ?? []),
    )
    togetherBytes += shared?.get(shard.id) ?? allowedBytes
  }
  return { atMs, usedBytes, capacityBytes: usedBytes + Math.min(aloneBytes, togetherBytes) }
}

/** Throws like readGrowth(). */
export async function forecastFor(
  source: GrowthSource,
  atMs: number,
  figuresOf: FiguresOf,
): Promise<Forecast | undefined> {
  const { samples, isFullSoon } = await readGrowth(source)
  return forecastOf(samples, spaceOfShards(source.snapshot, atMs, figuresOf), isFullSoon)
}

/** For a chart. The last sample is the present. Throws like readGrowth(). */
export async function describeSpace(
  source: GrowthSource,
  atMs: number,
  figuresOf?: FiguresOf,
): Promise<{ samples: GrowthSample[]; capacityBytes: number; fullAtMs?: number }> {
  const { samples, isFullSoon } = await readGrowth(source)
  const now = spaceOfShards(source.snapshot, atMs, figuresOf)
  const { fullAtMs = null } = forecastOf(samples, now, isFullSoon) ?? {}
  const shown = samples.filter((sample) => sample.atMs < atMs && sample.atMs >= atMs - daysKept * dayMs)
  return {
    samples: [...shown, { atMs, usedBytes: now.usedBytes }],
    capacityBytes: now.capacityBytes,
    ...(fullAtMs !== null && { fullAtMs }),
  }
}
