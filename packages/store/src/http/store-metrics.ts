// Turns the statistics of a store into Prometheus metrics.
import { type ResponseCounts, MetricsRegistry } from '@backpack/http-server'
import type { LastCompaction } from '../maintenance/compact/compactor.js'
import type { ScrubStats } from '../maintenance/scrub/scrubber.js'
import type { SizesStats } from '../variants/variants.js'
import type { VolumeStats } from '../stats.js'
import type { Store } from '../store.js'

export class StoreMetrics {
  readonly #registry = new MetricsRegistry('backpack_')
  readonly #store: Store

  constructor(store: Store) {
    this.#store = store
  }

  get contentType(): string {
    return this.#registry.contentType
  }

  async render(responses: ResponseCounts, connections: number): Promise<string> {
    const stats = await this.#store.stats()
    this.#registry.setRequests(responses)
    this.#registry.set('ready', 'Whether requests are served', this.#store.ready() ? 1 : 0)
    this.#registry.set('connections', 'Open connections', connections)
    this.#registry.set('names', 'Names in the key map, tombstones included', stats.keyMap.names)
    this.#registry.set('key_map_bytes', 'Memory of the key map', stats.keyMap.memoryBytes)
    this.#registry.set('volumes', 'Volumes', stats.volumes.length)
    this.#registry.set(
      'volumes_sealed',
      'Volumes closed by a failure',
      stats.volumes.filter((volume) => volume.sealed).length,
    )
    this.#registry.set('used_bytes', 'Bytes of volumes and index logs', stats.usedBytes)
    this.#registry.set('available_bytes', 'Bytes until the disk reserve is reached', stats.availableBytes)
    this.#registry.total('get_bytes', 'Bytes served since the start', stats.gets.bytes)
    this.#registry.total('put_bytes', 'Bytes stored since the start', stats.puts.bytes)
    this.#registry.total('deletes', 'Blobs deleted since the start', stats.deletes)
    this.#registry.total('batches', 'Commits since the start', stats.batches)
    this.#registry.total('batched_blobs', 'Blobs committed since the start', stats.batchedBlobs)
    this.#registry.total(
      'damaged_reads',
      'Reads refused for a wrong checksum since the start',
      stats.damagedReads,
    )
    const damaged = stats.volumes.reduce((sum, { damagedBytes }) => sum + damagedBytes, 0)
    this.#registry.set('damaged_bytes', 'Bytes in quarantine', damaged)
    this.#registry.set('body_memory_bytes', 'Memory held by bodies under way', stats.bodyMemoryBytes)
    this.#registry.set('damaged_blobs', 'Blobs that are known to be damaged', stats.damagedBlobs.count)
    const { state } = stats.nameIndex
    const isListed = state === 'off' ? undefined : Number(state === 'ready')
    this.#registry.set('name_index_ready', 'Whether names can be listed', isListed)
    this.#setUse(stats.volumes)
    this.#setCompaction(stats.lastCompaction)
    this.#setScrub(stats.scrub)
    this.#setVariants(stats.sizes)
    return this.#registry.render()
  }

  #setVariants(variants: SizesStats): void {
    const registry = this.#registry
    registry.set('sizes', 'Kept sizes, with those that wait for compaction', variants.count)
    registry.set('sizes_disk_bytes', 'Bytes of the volumes and index logs of sizes', variants.diskBytes)
    registry.set('sizes_limit_bytes', 'Bytes that sizes may take', variants.bytesMax)
    registry.set('sizes_memory_bytes', 'Memory of the tables of sizes', variants.memoryBytes)
    registry.total('sizes_hits', 'Sizes served since the start', variants.hits)
    registry.total('sizes_misses', 'Sizes asked for in vain since the start', variants.misses)
    registry.total('sizes_stored', 'Sizes stored since the start', variants.stored)
    registry.total('sizes_dropped', 'Sizes dropped to make room since the start', variants.dropped)
    registry.total('sizes_damaged_reads', 'Reads of damaged sizes since the start', variants.damagedReads)
  }

  #setCompaction(last: LastCompaction | undefined): void {
    const set = (name: string, help: string, value: number | undefined) =>
      this.#registry.set(`last_compaction_${name}`, help, value)
    set('timestamp_seconds', 'When the last compaction ended', last && last.endedAtMs / 1000)
    set('moved_bytes', 'Bytes that the last compaction copied to other volumes', last?.movedBytes)
    set('regained_bytes', 'Bytes that the last compaction gave back', last?.regainedBytes)
    set('removed_volumes', 'Volumes that the last compaction removed', last?.removedVolumes)
  }

  /** A sum is omitted while the value of any volume is unknown. */
  #setUse(volumes: readonly VolumeStats[]): void {
    const sumOf = (field: 'liveBytes' | 'garbageBytes' | 'tombstones') =>
      volumes.reduce<number | undefined>((sum, volume) => {
        const value = volume[field]
        return sum === undefined || value === undefined ? undefined : sum + value
      }, 0)
    this.#registry.set('live_bytes', 'Bytes of volumes that are still needed', sumOf('liveBytes'))
    this.#registry.set('garbage_bytes', 'Bytes of deleted and replaced blobs', sumOf('garbageBytes'))
    this.#registry.set('tombstones', 'Deleted names that are remembered', sumOf('tombstones'))
  }

  #setScrub(scrub: ScrubStats | undefined): void {
    const set = (name: string, help: string, value: number | undefined) =>
      this.#registry.set(`scrub_${name}`, help, value)
    const endedAtMs = scrub?.lastEndedAtMs
    set('last_end_timestamp_seconds', 'When the scrub had read every blob', endedAtMs && endedAtMs / 1000)
    set('progress_ratio', 'The part of the volumes that this pass of the scrub has passed', scrub?.progress)
    set('read_bytes', 'Bytes read in this pass', scrub?.readBytes)
    set('damaged_needles', 'What this pass found damaged', scrub?.damagedNeedles)
  }
}
