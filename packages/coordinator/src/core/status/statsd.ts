// Reports to statsd over UDP with the names of 2013. Lost datagrams are ignored.
import type { PeriodicJob } from '@backpack/system'
import { StatsD } from 'hot-shots'
import { hostname } from 'node:os'
import { sizesOf } from './cluster-status.js'
import type { CoreContext } from '../core-context.js'

type StatsdContext = Pick<CoreContext, 'watch' | 'uploads' | 'queue' | 'jobs' | 'limits' | 'log'>

/** Metrics are collected into datagrams of this size, which every network delivers in one piece. */
const datagramBytesMax = 1_400
const flushEveryMs = 1_000

export interface StatsdAddress {
  readonly host: string
  readonly port: number
}

export class StatsdReporter {
  readonly #context: StatsdContext
  readonly #client: StatsD
  readonly #job: PeriodicJob
  /** Only the first failure is a warning. */
  #isMissed = false

  constructor(context: StatsdContext, { host, port }: StatsdAddress) {
    this.#context = context
    // Without `cacheDns`: that takes an IPv6 address for a name that has both, and its socket can send only to IPv4.
    this.#client = new StatsD({
      host,
      port,
      prefix: `backpack-coordinator.${hostname()}.`,
      maxBufferSize: datagramBytesMax,
      bufferFlushInterval: flushEveryMs,
      errorHandler: (error) => {
        context.log[this.#isMissed ? 'info' : 'warn']({ err: error }, 'statsd was not reached')
        this.#isMissed = true
      },
    })
    context.uploads.onEnd = (end, tookMs) => this.#count(end, tookMs)
    this.#job = context.jobs.start({
      name: 'statsd',
      failure: 'the gauges were not sent to statsd',
      everyMs: context.limits.statsdEveryMs,
      run: () => this.#gauge(),
    })
    void this.#job.runNow()
  }

  /** Sends the metrics that are still waiting. Never rejects. */
  async close(): Promise<void> {
    await this.#job.close()
    this.#context.uploads.onEnd = undefined
    return new Promise((resolve) => this.#client.close(() => resolve()))
  }

  #count(end: 'uploaded' | 'failed', tookMs: number): void {
    const name = end === 'uploaded' ? 'add_photo.ok' : 'add_photo.error'
    this.#client.increment(name)
    this.#client.timing(name, tookMs)
    this.#client.increment(end === 'uploaded' ? 'files.uploaded' : 'files.failed')
  }

  async #gauge(): Promise<void> {
    const { watch, queue } = this.#context
    const client = this.#client
    const figures = await queue.figures()
    const { totalBytes, usedBytes, availableBytes, shards } = sizesOf(watch.snapshot)
    client.gauge('total_size', totalBytes)
    client.gauge('used_size', usedBytes)
    client.gauge('total_shards', shards)
    client.gauge('available_space', availableBytes)
    // A missing figure is better than a wrong one.
    if (figures !== undefined) client.gauge('queue_length', figures.total)
    for (const { id, readOnly, currentBytes, capacityBytes = 0 } of watch.snapshot.shards.values()) {
      const prefix = `${id}.${readOnly ? 'ro' : 'rw'}`
      client.gauge(`${prefix}.current_size`, currentBytes)
      client.gauge(`${prefix}.capacity_size`, capacityBytes)
      client.gauge(`${prefix}.available_size`, Math.max(0, capacityBytes - currentBytes))
    }
  }
}
