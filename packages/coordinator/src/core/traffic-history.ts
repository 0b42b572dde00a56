// The request counters and the disk use of the last hour, for the charts of the console. They are only in memory.
import type { ClusterWatch } from '@backpack/cluster-model'
import type { UploadCounters } from './receive/upload-counters.js'
import type { ServedCounts } from './served-counts.js'
import { ThreadSaturation } from './thread-saturation.js'

interface Counters {
  readonly watch: ClusterWatch
  readonly uploads: UploadCounters
  readonly served: ServedCounts
}

export interface TrafficSample {
  readonly atMs: number
  readonly uploads: number
  readonly uploadedBytes: number
  readonly reads: number
  readonly usedBytes: number
}

const everyMs = 10_000
const spanMs = 3_600_000

export class TrafficHistory {
  readonly saturation = new ThreadSaturation()
  readonly #counters: Counters
  #samples: TrafficSample[] = []

  constructor(counters: Counters) {
    this.#counters = counters
  }

  /** Takes a sample if one is due. */
  note(): void {
    const nowMs = Date.now()
    if (Math.abs(nowMs - (this.#samples.at(-1)?.atMs ?? 0)) < everyMs) return
    this.#samples = this.read()
    this.saturation.note()
  }

  /** Ends with a sample of this moment. If the clock was set back, the later samples are left out. */
  read(): TrafficSample[] {
    const { watch, uploads, served } = this.#counters
    const atMs = Date.now()
    let usedBytes = 0
    for (const { currentBytes } of watch.snapshot.shards.values()) usedBytes += currentBytes
    const { uploaded, uploadedBytes } = uploads
    return [
      ...this.#samples.filter((sample) => sample.atMs < atMs && sample.atMs >= atMs - spanMs),
      { atMs, uploads: uploaded, uploadedBytes, reads: served.filesRead, usedBytes },
    ]
  }
}
