// Verifies a backup a share at a time. A pass goes through the volumes from the oldest to the newest, and each run continues where the
// last one stopped. New files are verified as they are written, so the next file of a pass is one that has waited longest.
import { decodeSuperblock } from '@backpack/store/internal'
import * as z from 'zod'
import type { Generation } from './generations.js'
import { type BackupContents, indexesOf, ownFilesOf, volumesOf } from './manifest.js'
import { readStateFile, writeJsonFile } from './state-file.js'
import type { VerifyBudget } from './verify-budget.js'
import type { BackupFiles } from './volumes/backup-files.js'
import {
  segmentBytesOf,
  type SegmentFile,
  type SegmentFiles,
  sizeOf,
  type VolumeBackup,
} from './volumes/segment-files.js'
import { namedFilesOf, segmentsIn, withDistinctLists } from './volumes/segment-list.js'

const path = 'verification.json'
/** What it costs of the budget to ask the service about a file, so that requests are bounded too. */
const checkBytes = 16 * 1024
/** The smallest share of the files that is downloaded. With segments of 8 MiB, it takes a fifth of the budget. */
const sampleShareMin = 1 / 2_000
/** With a low rate or a large budget, the next backup would have to wait. */
const durationMsMax = 4 * 3_600_000
const damagedMax = 100_000
/** Takes the place of a volume for the files of the catalogue and the watermarks, and comes first. */
const catalogue = '0'

/** `volume` is the creation time of a volume in 16 digits, a dash, and bytes 12 to 31 of its superblock in hex. */
const positionSchema = z.object({ volume: z.string(), sha256: z.string() })
const stateSchema = z.object({
  format: z.literal(1),
  /** When the last complete pass began. */
  completeSinceMs: z.number().optional(),
  /** That pass has accepted the checksum of the service for some files. */
  isSampled: z.boolean().optional(),
  pass: z
    .object({
      sinceMs: z.number(),
      /** Later volumes were written during the pass. */
      lastVolume: z.string(),
      after: positionSchema,
      share: z.number(),
      isSampled: z.boolean().optional(),
    })
    .optional(),
  damaged: z.array(positionSchema),
})

export type Verification = z.output<typeof stateSchema>

export interface DamagedGeneration {
  readonly generation: Generation
  /** The names of its damaged or missing files, as messages show them. */
  readonly files: readonly string[]
}

/** One volume, as the generations have it. */
interface Group {
  readonly key: string
  readonly versions: VolumeBackup[]
  sizeBytes: number
}

export class Verifier {
  readonly #segments: SegmentFiles
  readonly #state: Verification
  readonly #stored: string
  /** The damage that earlier runs have found. */
  readonly #known = new Set<string>()
  /** With the checks by the service. */
  spentBytes = 0
  hasNewDamage = false

  private constructor(segments: SegmentFiles, state: Verification) {
    this.#segments = segments
    this.#state = state
    this.#stored = JSON.stringify(state)
  }

  /** `recorded` is the damage that the server knows of. A target that is full or failing may not have kept its own list. */
  static async open(segments: SegmentFiles, recorded: Verification['damaged'] = []): Promise<Verifier> {
    const state = (await readStateFile(segments.files, path, stateSchema)) ?? { format: 1, damaged: [] }
    const verifier = new Verifier(segments, state)
    const listed = new Set(state.damaged.map(({ sha256 }) => sha256))
    state.damaged.push(...recorded.filter(({ sha256 }) => !listed.has(sha256)))
    return verifier
  }

  get state(): Verification {
    return this.#state
  }

  /** Marks the files that an earlier run has found damaged, unless this run knows better. A copy replaces the marked files. */
  recallDamage(): void {
    for (const { sha256 } of this.#state.damaged) {
      this.#known.add(sha256)
      if (!this.#segments.verified.has(sha256)) this.#segments.noteDamage(sha256)
    }
  }

  /** For a first run, which has verified everything as it wrote it. */
  noteComplete(sinceMs: number): void {
    Object.assign(this.#state, {
      completeSinceMs: sinceMs,
      isSampled: this.#state.pass?.isSampled,
      pass: undefined,
    })
  }

  /** Reads every file that this run has not read yet. */
  async verifyAll(states: readonly BackupContents[], sinceMs: number): Promise<void> {
    this.#state.pass = undefined
    // If an error stops the pass, the damage that it has not reached stays known.
    this.recallDamage()
    for (const group of groupsOf(states))
      for (const file of await this.#filesOf(group, states))
        await this.#verify(file, { volume: group.key, trustsService: false })
    this.noteComplete(sinceMs)
  }

  isDue({ bytes, everyMs }: VerifyBudget): boolean {
    const { pass, completeSinceMs = 0 } = this.#state
    return bytes > 0 && (pass !== undefined || Math.abs(Date.now() - completeSinceMs) >= everyMs)
  }

  /**
   * Verifies at least one file. If it throws, the state has what was done.
   *
   * The checksum of a service describes the upload, and stays the same when the disk below it fails. So a random sample is downloaded
   * anyway, and everything if the budget allows it. After a damaged file, the run no longer trusts the service.
   */
  async verifyShare(states: readonly BackupContents[], { bytes }: VerifyBudget): Promise<void> {
    const state = this.#state
    const groups = groupsOf(states)
    const pass = (state.pass ??= {
      sinceMs: Date.now(),
      // Without an end, a pass would never finish in a backup that grows faster than it is verified.
      lastVolume: groups.at(-1)?.key ?? catalogue,
      after: { volume: catalogue, sha256: '' },
      share: 0,
    })
    const deadlineMs = performance.now() + durationMsMax
    const totalBytes = Math.max(1, sizeOf(groups))
    const due = groups.filter(({ key }) => key >= pass.after.volume && key <= pass.lastVolume)
    let leftBytes = sizeOf(due)
    const sampleShare = leftBytes <= bytes ? 1 : Math.max(sampleShareMin, bytes / 2 / leftBytes)
    for (const group of due) {
      const files = await this.#filesOf(group, states)
      const weight = group.sizeBytes / Math.max(1, sizeOf(files))
      for (const file of files) {
        if (group.key > pass.after.volume || file.sha256 > pass.after.sha256) {
          const bytesMax = this.spentBytes === 0 ? Infinity : bytes - this.spentBytes
          if (bytesMax <= 0 || performance.now() > deadlineMs) return
          // Every pass downloads at least one file of a volume, whatever the budget.
          const isFirst = group.key !== catalogue && pass.after.volume === catalogue
          const isSample = isFirst || (file.sizeBytes <= bytesMax && Math.random() < sampleShare)
          const trustsService = !isSample && !this.hasNewDamage
          if (!(await this.#verify(file, { volume: group.key, trustsService, bytesMax }))) return
          pass.after = { volume: group.key, sha256: file.sha256 }
        }
        leftBytes -= weight * file.sizeBytes
        pass.share = 1 - leftBytes / totalBytes
      }
    }
    this.noteComplete(pass.sinceMs)
  }

  /** Forgets the damage that was repaired, or has gone with its generation. Returns the generations that have the rest. */
  async reviewDamage(generations: readonly Generation[]): Promise<DamagedGeneration[]> {
    const state = this.#state
    const volumes = new Set(state.damaged.map(({ volume }) => volume))
    const isDamaged = ({ sha256 }: SegmentFile) => this.#segments.isDamaged(sha256)
    // A damaged catalogue, or one copy of a list, loses nothing. The next run rebuilds those of the latest state.
    const latest = generations[0]?.contents
    const derived = [...indexesOf(latest), ...volumesOf(latest).flatMap(({ list }) => list?.files ?? [])]
    const left = new Set(derived.filter(isDamaged).map(({ sha256 }) => sha256))
    const damaged: DamagedGeneration[] = []
    for (const generation of generations) {
      const { contents } = generation
      const broken: SegmentFile[] = contents?.marks?.filter(isDamaged) ?? []
      for (const volume of volumesOf(contents).filter((each) => volumes.has(keyOf(each))))
        broken.push(
          ...((await segmentsIn(this.#segments, volume)) ?? volume.list?.files ?? []).filter(isDamaged),
        )
      for (const { sha256 } of broken) left.add(sha256)
      const files =
        contents === undefined
          ? [this.#segments.files.nameOf(generation.path)]
          : broken.map(({ sha256 }) => this.#segments.nameOf(sha256))
      if (files.length > 0) damaged.push({ generation, files })
    }
    state.damaged = state.damaged.filter(({ sha256 }) => left.has(sha256)).slice(0, damagedMax)
    return damaged
  }

  /** Writes nothing if the state is unchanged. */
  async save(files: BackupFiles): Promise<void> {
    if (JSON.stringify(this.#state) !== this.#stored) await writeJsonFile(files, path, this.#state)
  }

  /** In the order of their hashes, which stays the same when some are added or removed. */
  async #filesOf({ key, versions }: Group, states: readonly BackupContents[]): Promise<SegmentFile[]> {
    const files = key === catalogue ? states.flatMap(ownFilesOf) : versions.flatMap(namedFilesOf)
    for (const volume of withDistinctLists(versions))
      files.push(...((await segmentsIn(this.#segments, volume)) ?? []))
    this.#segments.assume(files)
    return [...new Map(files.map((file) => [file.sha256, file])).values()].sort((one, other) =>
      one.sha256 < other.sha256 ? -1 : 1,
    )
  }

  /** Returns false if it would have to read more than `bytesMax`. */
  async #verify(
    file: SegmentFile,
    options: { volume: string; trustsService: boolean; bytesMax?: number },
  ): Promise<boolean> {
    const { volume, trustsService, bytesMax = Infinity } = options
    const segments = this.#segments
    const { sha256, sizeBytes } = file
    if (segments.has(file)) {
      if (segments.verified.has(sha256)) return true
      if (trustsService && (await segments.isVouchedFor(file))) {
        this.spentBytes += checkBytes
        if (this.#state.pass !== undefined) this.#state.pass.isSampled = true
        return true
      }
    }
    // A file that was damaged is read again, because it may have been restored.
    if (segments.exists(file)) {
      if (sizeBytes > bytesMax) return false
      this.spentBytes += sizeBytes
      if (await segments.read(file)) {
        segments.forgetDamage(sha256)
        return true
      }
    }
    segments.noteDamage(sha256)
    if (this.#known.has(sha256)) return true
    this.#state.damaged.push({ volume, sha256 })
    this.hasNewDamage = true
    return true
  }
}

/** In the order of a pass. */
function groupsOf(states: readonly BackupContents[]): Group[] {
  const groups = new Map<string, Group>()
  for (const volume of states.flatMap(volumesOf)) {
    const group = groups.get(volume.superblock) ?? { key: keyOf(volume), versions: [], sizeBytes: 0 }
    groups.set(volume.superblock, group)
    group.versions.push(volume)
    group.sizeBytes = Math.max(group.sizeBytes, segmentBytesOf(volume))
  }
  const ofVolumes = [...groups.values()].sort((one, other) => (one.key < other.key ? -1 : 1))
  return [{ key: catalogue, versions: [], sizeBytes: 0 }, ...ofVolumes]
}

function keyOf({ superblock }: VolumeBackup): string {
  const createdAtMs = decodeSuperblock(Buffer.from(superblock, 'hex'))?.createdAtMs ?? 0
  return `${String(createdAtMs).padStart(16, '0')}-${superblock.slice(24, 64)}`
}
