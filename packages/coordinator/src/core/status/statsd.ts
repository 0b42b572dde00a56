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

const uploadMetrics = {
  /** Counter and timer (ms) of successful uploads. */
  timedOk: 'add_photo.ok',
  /** Counter and timer (ms) of failed uploads. */
  timedError: 'add_photo.error',
  /** Counter of successful uploads. */
  uploaded: 'files.uploaded',
  /** Counter of failed uploads. */
  failed: 'files.failed',
}

export interface StatsdAddress {
  readonly host: string
  readonly port: number
}

export class StatsdReporter {
  readonly #context: StatsdContext
  readonly #client: StatsD
  readonly #job: PeriodicJob | undefined
  /** Only the first failure is a warning. */
  #isMissed = false

  constructor(context: StatsdContext, { host, port }: StatsdAddress, { sendsGauges = true } = {}) {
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
    if (!sendsGauges) return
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
    await this.#job?.close()
    this.#context.uploads.onEnd = undefined
    return new Promise((resolve) => this.#client.close(() => resolve()))
  }

  #count(end: 'uploaded' | 'failed', tookMs: number): void {
    const name = end === 'uploaded' ? uploadMetrics.timedOk : uploadMetrics.timedError
    this.#client.increment(name)
    this.#client.timing(name, tookMs)
    this.#client.increment(uploadMetrics[end])
  }

  async #gauge(): Promise<void> {
    const { watch, queue } = this.#context
    const figures = await queue.figures()
    const { totalBytes, usedBytes, availableBytes, shards } = sizesOf(watch.snapshot)
    const clusterGauges = {
      /** Gauge of the capacity of all shards, in bytes. */
      total_size: totalBytes,
      /** Gauge of the used bytes of all shards. */
      used_size: usedBytes,
      /** Gauge of the number of shards. */
      total_shards: shards,
      /** Gauge of the free bytes of all shards. */
      available_space: availableBytes,
      /** Gauge of the replication tasks. It is omitted while the queue is unreachable. */
      queue_length: figures?.total,
    }
    this.#send('', clusterGauges)
    for (const { id, readOnly, currentBytes, capacityBytes = 0 } of watch.snapshot.shards.values()) {
      const shardGauges = {
        /** Gauge of the used bytes of a shard. */
        current_size: currentBytes,
        /** Gauge of the capacity of a shard, in bytes. */
        capacity_size: capacityBytes,
        /** Gauge of the free bytes of a shard. */
        available_size: Math.max(0, capacityBytes - currentBytes),
      }
      this.#send(`${id}.${readOnly ? 'ro' : 'rw'}.`, shardGauges)
    }
  }

  #send(prefix: string, gauges: Readonly<Record<string, number | undefined>>): void {
    for (const [name, value] of Object.entries(gauges))
      if (value !== undefined) this.#client.gauge(prefix + name, value)
  }
}
