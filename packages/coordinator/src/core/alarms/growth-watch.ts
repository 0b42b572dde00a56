// Samples the used space once a day, and raises FULL_SOON. Only the job touches the record, so a disk that hangs delays no alarm.
import type { ClusterTree, ClusterWatch } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { countOf, formatBytes, isDiskFull, type Jobs, type PeriodicJob } from '@backpack/system'
import { daysToWarnOf, forecastOf } from '../../disks/forecast.js'
import { type GrowthRecord, readGrowth, spaceOfShards, withSample, writeGrowth } from '../../disks/growth.js'
import type { FiguresOf } from '../../disks/share-room.js'
import { raise, type RaisedAlarm } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

const checkEveryMs = 600_000

interface GrowthContext {
  readonly tree: ClusterTree
  readonly watch: Pick<ClusterWatch, 'snapshot'>
  readonly leadership: { readonly isLeader: boolean }
  readonly jobs: Jobs
}

export class GrowthWatch {
  readonly #context: GrowthContext
  readonly #job: PeriodicJob
  /** Undefined until it has been read. */
  #record: GrowthRecord | undefined
  #usedBytes: number | undefined

  constructor(context: GrowthContext) {
    this.#context = context
    this.#job = context.jobs.start({
      name: 'growth-samples',
      failure: 'the forecast of free space is outdated',
      waitMs: () => checkEveryMs,
      run: () =>
        this.#update().catch((error: unknown) => {
          // Both have an alarm of their own.
          if (!isDiskFull(error) && codeOf(error) !== 'TREE_AWAY') throw error
        }),
    })
    void this.#job.runNow()
  }

  /** Call it at each evaluation of the alarms. */
  note(facts: ClusterFacts): RaisedAlarm[] {
    if (this.#record === undefined) {
      if (!this.#job.status.running) void this.#job.runNow()
      return []
    }
    this.#usedBytes = usedBytesIn(facts)
    const alarms = alarmsOfGrowth(this.#record, facts, (id) => facts.node(id).figures)
    const isFullSoon = alarms.length > 0
    if (isFullSoon !== (this.#record.isFullSoon ?? false)) {
      this.#record = { ...this.#record, isFullSoon }
      void this.#job.runNow()
    }
    return alarms
  }

  close(): Promise<void> {
    return this.#job.close()
  }

  async #update(): Promise<void> {
    const { tree, watch, leadership } = this.#context
    const source = { tree, snapshot: watch.snapshot }
    const usedBytes = this.#usedBytes
    const stored = await readGrowth(source)
    const { isFullSoon } = this.#record ?? stored
    const isWriter = source.snapshot.dataDirectory !== undefined || leadership.isLeader
    const samples =
      isWriter && usedBytes !== undefined
        ? withSample(stored.samples, { atMs: Date.now(), usedBytes })
        : stored.samples
    this.#record = { samples, isFullSoon }
    if (isWriter && (samples !== stored.samples || isFullSoon !== stored.isFullSoon))
      await writeGrowth(source, this.#record)
  }
}

/** A stopped server has no `figuresOf`. Pure. */
export function alarmsOfGrowth(
  { samples, isFullSoon = false }: GrowthRecord,
  { model, atMs }: Pick<ClusterFacts, 'model' | 'atMs'>,
  figuresOf?: FiguresOf,
): RaisedAlarm[] {
  const writable = [...model.shards.values()].filter(({ readOnly }) => !readOnly)
  // Other alarms report these, and more disks would not help.
  if (writable.length === 0 || writable.some(({ capacityBytes }) => capacityBytes === undefined)) return []
  const space = spaceOfShards(model, atMs, figuresOf)
  const forecast = forecastOf(samples, space, isFullSoon)
  const days = daysToWarnOf(forecast, atMs, isFullSoon)
  if (forecast === undefined || days === undefined) {
    if (!isFullSoon || figuresOf === undefined) return []
    // A disk that does not respond may be the fullest of its shard. So only the other shards can end the warning.
    const measured = [...model.shards].filter(([, { nodes }]) =>
      nodes.every(({ id }) => figuresOf(id) !== undefined),
    )
    const certain = forecastOf(samples, spaceOfShards({ shards: new Map(measured) }, atMs, figuresOf), true)
    if (daysToWarnOf(certain, atMs, true) === undefined) return []
    return [raise('FULL_SOON', 'The space was running out when all disks last responded')]
  }
  const when = days === 0 ? 'within a day' : `in about ${countOf(days, 'day')}`
  const left = formatBytes(space.capacityBytes - space.usedBytes)
  const message = `The space will run out ${when}: ${left} remain, and the photos grow by ${formatBytes(forecast.bytesPerDay)} a day`
  return [raise('FULL_SOON', message)]
}

/**
 * The model's size of a busy shard moves in steps of 1 %, which would look like imports. So the stores' own figures count. Undefined while
 * only incomplete copies of a shard respond, because their refill would look like growth. Pure.
 */
export function usedBytesIn({ model, node, epochs }: ClusterFacts): number | undefined {
  let usedBytes = 0
  for (const { nodes, currentBytes } of model.shards.values()) {
    const copies = nodes.flatMap(({ id }) => {
      const { isUp, figures } = node(id)
      return isUp && figures ? { bytes: figures.usedBytes, problem: epochs.get(id)?.problem } : []
    })
    if (copies.length === 0) usedBytes += currentBytes
    else if (copies.length < nodes.length && copies.every(({ problem }) => problem !== undefined))
      return undefined
    else usedBytes += Math.max(...copies.map(({ bytes }) => bytes))
  }
  return model.shards.size === 0 ? undefined : usedBytes
}
