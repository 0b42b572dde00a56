// Records how much a server holds, once a day, and forecasts from that when its space runs out.
import type { ClusterWatch } from '@backpack/cluster-model'
import { isDiskFull, type Jobs, parseJson, type PeriodicJob, replacePrivateFile } from '@backpack/system'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'

/** In the data directory. */
export const growthFile = 'growth.json'
const dayMs = 86_400_000
const periodMs = 28 * dayMs
const checkEveryMs = 600_000

const fileSchema = z.object({
  format: z.literal(1),
  samples: z.array(z.object({ atMs: z.number(), usedBytes: z.number() })),
})

export type GrowthSample = z.output<typeof fileSchema>['samples'][number]

export interface Forecast {
  /** How long the growth was observed. */
  readonly observedDays: number
  /** Negative if the server shrinks. */
  readonly bytesPerDay: number
  /** Null if the server does not grow. */
  readonly fullAtMs: number | null
}

/** Undefined until a sample is a day old. `samples` are in order of time. Pure. */
export function forecastOf(
  samples: readonly GrowthSample[],
  { atMs, usedBytes, capacityBytes }: GrowthSample & { readonly capacityBytes: number },
): Forecast | undefined {
  // A server that was off for longer than the period has only older samples.
  const earlier = samples.filter((sample) => sample.atMs <= atMs - dayMs)
  const first = earlier.find((sample) => sample.atMs >= atMs - periodMs) ?? earlier.at(-1)
  if (first === undefined) return undefined
  const observedDays = (atMs - first.atMs) / dayMs
  const bytesPerDay = Math.round((usedBytes - first.usedBytes) / observedDays)
  const days = Math.max(0, capacityBytes - usedBytes) / bytesPerDay
  const fullAtMs = bytesPerDay > 0 ? Math.round(atMs + days * dayMs) : null
  return { observedDays: Math.floor(observedDays), bytesPerDay, fullAtMs }
}

interface ShardSize {
  readonly writable: boolean
  readonly capacityBytes?: number | null | undefined
  readonly currentBytes: number
}

/** Like forecastOf(), with the samples of a data directory. */
export async function forecastFor(
  directory: string,
  atMs: number,
  shards: readonly ShardSize[],
): Promise<Forecast | undefined> {
  let usedBytes = 0
  let capacityBytes = 0
  for (const { writable, currentBytes, ...shard } of shards) {
    usedBytes += currentBytes
    capacityBytes += writable ? Math.max(currentBytes, shard.capacityBytes ?? 0) : currentBytes
  }
  return forecastOf(await readGrowth(directory), { atMs, usedBytes, capacityBytes })
}

/** A missing or damaged file has no samples. */
export async function readGrowth(directory: string): Promise<GrowthSample[]> {
  const text = await readFile(join(directory, growthFile), 'utf8').catch(() => '')
  return fileSchema.safeParse(parseJson(text)).data?.samples ?? []
}

/** Does nothing if the last sample is less than a day old. */
export async function recordGrowth(directory: string, sample: GrowthSample): Promise<void> {
  const recent = (await readGrowth(directory)).filter(
    ({ atMs }) => atMs <= sample.atMs && atMs >= sample.atMs - periodMs,
  )
  if (recent.some(({ atMs }) => atMs > sample.atMs - dayMs)) return
  const file = { format: 1, samples: [...recent, sample] }
  await replacePrivateFile(join(directory, growthFile), `${JSON.stringify(file)}\n`)
}

export function sampleGrowth(directory: string, watch: ClusterWatch, jobs: Jobs): PeriodicJob {
  return jobs.start({
    name: 'growth-samples',
    failure: 'the forecast of free space is outdated',
    waitMs: () => checkEveryMs,
    async run() {
      const usedBytes = [...watch.snapshot.shards.values()].reduce(
        (sum, shard) => sum + shard.currentBytes,
        0,
      )
      await recordGrowth(directory, { atMs: Date.now(), usedBytes }).catch((error: unknown) => {
        if (!isDiskFull(error)) throw error
      })
    },
  })
}
