// Splits the state that a run writes into one list and catalogue for each volume. It notes the finished volumes for the case that the run
// is interrupted, and lists a large target only when it has a reason to. docs/design/formats/backup.md is the specification.
import * as z from 'zod'
import type { Source } from './backup-source.js'
import { type BackupContents, volumeSchema, volumesOf } from './manifest.js'
import { NameIndex } from './names/name-index.js'
import { refuseMissing } from './problems.js'
import { readStateFile, writeJsonFile } from './state-file.js'
import {
  type IndexFile,
  segmentBytesOf,
  type SegmentFiles,
  type VolumeBackup,
} from './volumes/segment-files.js'
import { listIdOf, namedFilesOf, segmentsIn, writeSegmentList } from './volumes/segment-list.js'
import { snapshotVolumes } from './volumes/snapshot-volumes.js'
import type { SegmentNeedle } from './volumes/source-volume.js'
import type { CopyFacts } from './volumes/store-copier.js'

const path = 'unfinished.json'
/** Up to this size, it costs little to survey the target and to count its objects in every run. */
const smallBytesMax = 250 * 2 ** 30
const runsPerSurvey = 30
/** A volume adds about 600 bytes to the checkpoint, so checkpoints add a thousandth to what is written. */
const checkpointEveryBytesPerVolume = 600_000

const checkpointSchema = z.object({
  format: z.literal(1),
  follows: z.string().optional(),
  volumes: z.array(z.object({ store: z.string(), volume: volumeSchema })),
})

type StoredVolume = z.output<typeof checkpointSchema>['volumes'][number]

export interface SplitOptions {
  readonly segments: SegmentFiles
  readonly previous: BackupContents | undefined
  readonly verify: boolean
  readonly isLarge: boolean
}

/** Throws like snapshotVolumes(). */
export async function isLargeSource({ shards }: Source): Promise<boolean> {
  let totalBytes = 0
  for (const { nodes } of shards) {
    const stores = await snapshotVolumes(
      nodes.flatMap(({ place, unavailable }) => (unavailable ? [] : place)),
    )
    totalBytes += Math.max(
      0,
      ...stores.map((each) => each.reduce((sum, { sizeBytes = 0 }) => sum + sizeBytes, 0)),
    )
  }
  return totalBytes > smallBytesMax
}

export class SplitRun {
  readonly #options: SplitOptions
  /** What the copy starts from, by store and ID. */
  readonly #start = new Map<string, Map<number, VolumeBackup>>()
  /** For the checkpoint. */
  readonly #finished = new Map<string, StoredVolume>()
  #unsavedBytes = 0
  #index: NameIndex
  /** The catalogue of a previous state that is not split, by segment. */
  #wholeCatalogue: ReadonlyMap<string, IndexFile> = new Map()
  /** Every volume that this run has given a list, or has taken over from an interrupted one. */
  readonly written: VolumeBackup[] = []
  /** Whether the run checks that all files exist, and removes all others. Known after prepare(). */
  surveys = false
  resumedBytes = 0

  constructor(options: SplitOptions) {
    this.#options = options
    this.#index = new NameIndex(options.segments, { isOfVolume: true })
    for (const { stores } of options.previous?.shards ?? [])
      for (const { uuid, volumes } of stores)
        for (const volume of volumes) this.#startFrom({ store: uuid, volume })
  }

  /** For the new state. */
  get facts(): NonNullable<BackupContents['split']> {
    const runs = this.#options.previous?.split?.runsSinceSurvey ?? 0
    const isSmall = !this.#options.isLarge || undefined
    return { runsSinceSurvey: this.surveys ? 0 : runs + 1, uncounted: 0, isSmall }
  }

  /** Only reads. `isSuspect`: the target is known to have damage. */
  async prepare(isSuspect: boolean): Promise<void> {
    const { segments, previous, verify, isLarge } = this.#options
    const checkpoint = await readStateFile(segments.files, path, checkpointSchema)
    const isDue = !isLarge || (previous?.split?.runsSinceSurvey ?? Infinity) + 1 >= runsPerSurvey
    // Whatever has removed files wholesale, such as a lifecycle rule, has probably removed this one.
    const oldest = volumesOf(previous).find(({ list }) => list !== undefined)
    const hasOldest = oldest === undefined || (await segmentsIn(segments, oldest)) !== undefined
    this.surveys = isSuspect || verify || isDue || !hasOldest || checkpoint !== undefined
    if (!this.surveys) return
    await segments.list()
    this.#wholeCatalogue = await new NameIndex(segments).filesBySegment(previous?.indexes ?? [])
    // Without its stamp, a volume is compared with the source, and its missing files are written again.
    for (const volumes of this.#start.values())
      for (const volume of volumes.values())
        if (!(await this.#hasFiles(volume))) volumes.set(volume.id, { ...volume, stamp: undefined })
    const before = new Set(volumesOf(previous).map(listIdOf))
    for (const each of checkpoint?.follows === previous?.createdAt ? (checkpoint?.volumes ?? []) : []) {
      if (!(await this.#hasFiles(each.volume))) continue
      this.#startFrom(each)
      this.#finish(each)
      this.written.push(each.volume)
      if (!before.has(listIdOf(each.volume))) this.resumedBytes += segmentBytesOf(each.volume)
    }
  }

  /** Call it before anything else is written: the file tells the next run that this one may have left files behind. */
  async saveCheckpoint(): Promise<void> {
    const { segments, previous } = this.#options
    const volumes = [...this.#finished.values()]
    await writeJsonFile(segments.files, path, { format: 1, follows: previous?.createdAt, volumes })
    this.#unsavedBytes = 0
  }

  /** Call it when the unused files are removed. */
  removeCheckpoint(): Promise<void> {
    return this.#options.segments.files.remove(path)
  }

  volumesOf(store: string): VolumeBackup[] {
    return [...(this.#start.get(store)?.values() ?? [])].sort((one, other) => one.id - other.id)
  }

  /** For the volume that is being copied. */
  addNeedles(segment: string, needles: readonly SegmentNeedle[]): Promise<void> {
    return this.#index.add(segment, needles)
  }

  /** Writes the catalogue and the list of a volume. All its files are durable when it resolves. */
  async withList(store: string, copied: VolumeBackup, { old, isSound }: CopyFacts): Promise<VolumeBackup> {
    const { segments, verify } = this.#options
    const index = this.#index
    this.#index = new NameIndex(segments, { isOfVolume: true })
    const known =
      old?.list?.indexes ?? copied.segments.flatMap(({ sha256 }) => this.#wholeCatalogue.get(sha256) ?? [])
    // The catalogue may have to read segments that are still being written.
    await segments.sync()
    const indexes = await index.repairing(() => index.cover([copied], known, { merges: true }))
    const volume = {
      ...copied,
      segments: [],
      list: await writeSegmentList(segments, copied.segments, indexes),
    }
    await segments.sync()
    this.written.push(volume)
    for (const segment of copied.segments) {
      if (!segments.has(segment)) refuseMissing(segments.nameOf(segment.sha256))
      segments.added.delete(segment.sha256)
      if (!verify) segments.verified.delete(segment.sha256)
    }
    // After an interruption, the next run must find a problem again, so that it is reported or refused.
    if (isSound) this.#finish({ store, volume })
    this.#unsavedBytes += volume.list.sizeBytes
    if (this.#unsavedBytes >= this.#finished.size * checkpointEveryBytesPerVolume) await this.saveCheckpoint()
    return volume
  }

  #startFrom({ store, volume }: StoredVolume): void {
    this.#start.set(store, (this.#start.get(store) ?? new Map<number, VolumeBackup>()).set(volume.id, volume))
  }

  #finish(each: StoredVolume): void {
    this.#finished.set(`${each.store} ${each.volume.id}`, each)
  }

  async #hasFiles(volume: VolumeBackup): Promise<boolean> {
    const { segments } = this.#options
    const files = [...namedFilesOf(volume), ...((await segmentsIn(segments, volume)) ?? [])]
    const missing = files.filter((file) => !segments.has(file))
    for (const { sha256 } of missing) segments.noteDamage(sha256)
    return missing.length === 0
  }
}
