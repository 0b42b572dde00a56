// Turns the statistics of a store into Prometheus metrics.
import { type ResponseCounts, MetricsRegistry } from '@backpack/http-server'
import type { LastCompaction } from '../maintenance/compact/last-compaction.js'
import type { ScrubStats } from '../maintenance/scrub/scrubber.js'
import type { SizesStats } from '../variants/variants.js'
import type { VolumeStats } from '../stats.js'
import type { Store } from '../store.js'

export class StoreMetrics {
  readonly #registry: MetricsRegistry
  readonly #store: Store

  /** With `node`, the series get that label, and are meant for the response of another daemon in this process. */
  constructor(store: Store, node?: string) {
    this.#registry = new MetricsRegistry(
      'backpack_',
      node === undefined ? {} : { withProcess: false, labels: { node } },
    )
    this.#store = store
  }

  get contentType(): string {
    return this.#registry.contentType
  }

  async render(responses: ResponseCounts, connections: number): Promise<string> {
    const stats = await this.#store.stats()
    this.#registry.setRequests(responses)
    this.#registry.set(
      'ready',
      '1 if the store is serving requests, otherwise 0',
      this.#store.ready() ? 1 : 0,
    )
    this.#registry.set('connections', 'Open connections', connections)
    this.#registry.set('names', 'Names in the key map, tombstones included', stats.keyMap.names)
    this.#registry.set('key_map_bytes', 'Memory used by the key map', stats.keyMap.memoryBytes)
    this.#registry.set('volumes', 'Volume files', stats.volumes.length)
    this.#registry.set(
      'volumes_sealed',
      'Volumes sealed after a disk failure',
      stats.volumes.filter((volume) => volume.sealed).length,
    )
    this.#registry.set('used_bytes', 'Bytes of volumes and index logs', stats.usedBytes)
    this.#registry.set('available_bytes', 'Free disk space, excluding the reserve', stats.availableBytes)
    this.#registry.total(
      'get_bytes',
      'Bytes of photos and stored variants served since the start',
      stats.gets.bytes,
    )
    this.#registry.total('put_bytes', 'Bytes stored since the start', stats.puts.bytes)
    this.#registry.total('deletes', 'Photos deleted since the start', stats.deletes)
    this.#registry.total('batches', 'Write batches committed since the start', stats.batches)
    this.#registry.total(
      'batched_blobs',
      'Photos committed in write batches since the start',
      stats.batchedBlobs,
    )
    this.#registry.total(
      'damaged_reads',
      'Reads that failed their checksum since the start',
      stats.damagedReads,
    )
    const damaged = stats.volumes.reduce((sum, { damagedBytes }) => sum + damagedBytes, 0)
    this.#registry.set('damaged_bytes', 'Bytes of quarantined, damaged data', damaged)
    this.#registry.set('body_memory_bytes', 'Memory used by uploads in progress', stats.bodyMemoryBytes)
    this.#registry.set('damaged_blobs', 'Photos known to be damaged', stats.damagedBlobs.count)
    const { state } = stats.nameIndex
    const isListed = state === 'off' ? undefined : Number(state === 'ready')
    this.#registry.set(
      'name_index_ready',
      '1 if names can be listed, otherwise 0; absent without a name index',
      isListed,
    )
    this.#setUse(stats.volumes)
    this.#setCompaction(stats.lastCompaction)
    this.#setScrub(stats.scrub)
    this.#setVariants(stats.sizes)
    return this.#registry.render()
  }

  #setVariants(variants: SizesStats): void {
    const registry = this.#registry
    registry.set('sizes', 'Cached variants, including those awaiting compaction', variants.count)
    registry.set('sizes_disk_bytes', 'Disk space used by the variant cache', variants.diskBytes)
    registry.set('sizes_limit_bytes', 'Disk space limit of the variant cache', variants.bytesMax)
    registry.set('sizes_memory_bytes', 'Memory used by the index of the variant cache', variants.memoryBytes)
    registry.total('sizes_hits', 'Variant cache hits since the start', variants.hits)
    registry.total('sizes_misses', 'Variant cache misses since the start', variants.misses)
    registry.total('sizes_stored', 'Variants added to the cache since the start', variants.stored)
    registry.total('sizes_dropped', 'Variants evicted from the cache since the start', variants.dropped)
    registry.total('sizes_damaged_reads', 'Reads of damaged variants since the start', variants.damagedReads)
  }

  #setCompaction(last: LastCompaction | undefined): void {
    const registry = this.#registry
    registry.set(
      'last_compaction_timestamp_seconds',
      'Unix time at which the last compaction finished',
      last && last.endedAtMs / 1000,
    )
    registry.set(
      'last_compaction_moved_bytes',
      'Bytes that the last compaction copied to other volumes',
      last?.movedBytes,
    )
    registry.set(
      'last_compaction_regained_bytes',
      'Bytes that the last compaction reclaimed',
      last?.regainedBytes,
    )
    registry.set(
      'last_compaction_removed_volumes',
      'Volumes that the last compaction removed',
      last?.removedVolumes,
    )
  }

  /** A sum is omitted while the value of any volume is unknown. */
  #setUse(volumes: readonly VolumeStats[]): void {
    const sumOf = (field: 'liveBytes' | 'garbageBytes' | 'tombstones') =>
      volumes.reduce<number | undefined>((sum, volume) => {
        const value = volume[field]
        return sum === undefined || value === undefined ? undefined : sum + value
      }, 0)
    this.#registry.set('live_bytes', 'Bytes of live data in volumes', sumOf('liveBytes'))
    this.#registry.set('garbage_bytes', 'Bytes of deleted and replaced photos', sumOf('garbageBytes'))
    this.#registry.set('tombstones', 'Tombstones, which record deleted names', sumOf('tombstones'))
  }

  #setScrub(scrub: ScrubStats | undefined): void {
    const registry = this.#registry
    const endedAtMs = scrub?.lastEndedAtMs
    registry.set(
      'scrub_last_end_timestamp_seconds',
      'Unix time at which the last full scrub finished',
      endedAtMs && endedAtMs / 1000,
    )
    registry.set('scrub_progress_ratio', 'Progress of the current scrub, from 0 to 1', scrub?.progress)
    registry.set('scrub_read_bytes', 'Bytes read by the current scrub', scrub?.readBytes)
    registry.set('scrub_damaged_needles', 'Damaged records found by the current scrub', scrub?.damagedNeedles)
  }
}
