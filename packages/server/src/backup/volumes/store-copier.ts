// Copies the volumes of one store into a backup. It takes no lock and no hold, and writes nothing to the store. Compaction and erasure
// may therefore destroy needles of the snapshot before they are read. What replaced them is in any later snapshot, so the caller repeats
// copy() until one pass has met neither.
import {
  decodeSuperblock,
  DirectoryLock,
  type DiskFiles,
  encodeSuperblock,
  LoggedErasures,
  nodeDiskFiles,
  StoreError,
  superblockBytes,
  volumesDirectory,
} from '@backpack/store/internal'
import { existsSync } from 'node:fs'
import {
  hasDamage,
  type LostVersion,
  type Segment,
  segmentBytesOf,
  sizeOf,
  type VolumeBackup,
  type SegmentFiles,
} from './segment-files.js'
import { copyVolume, type OnNeedles, type SourceProblem } from './copy-volume.js'
import { findChangedSegments } from './find-changed-segments.js'
import { findLostVersions, findTornNames } from './lost-versions.js'
import { segmentsIn } from './segment-list.js'
import { stillHasStamp, type VolumeSnapshot } from './snapshot-volumes.js'
import { openSourceVolume, sourceFiles, type SourceVolume } from './source-volume.js'

/** The manifest lists them, with about 100 bytes for each. */
const lostVersionsMax = 200_000

export interface StoreCopierOptions {
  readonly directory: string
  readonly segments: SegmentFiles
  /** What the last backup has of this store. */
  readonly previous: readonly VolumeBackup[]
  /** Rereads every volume and every segment, also if nothing suggests a change. */
  readonly verify: boolean
  readonly onBytes: (bytes: number) => void
  readonly onNeedles: OnNeedles
  readonly files?: DiskFiles | undefined
  /** Gives a volume its list. `isSound`: the source has shown no problem with it. */
  readonly withList?: ((volume: VolumeBackup, facts: CopyFacts) => Promise<VolumeBackup>) | undefined
}

export interface CopyFacts {
  readonly old: VolumeBackup | undefined
  readonly isSound: boolean
}

interface CopiedSegments {
  readonly segments: readonly Segment[]
  readonly problems: readonly SourceProblem[]
}

export class StoreCopier {
  readonly #options: StoreCopierOptions
  #volumes: Map<number, VolumeBackup>
  /** The volumes that this run has compared with the source. Later passes only append to them. */
  readonly #compared = new Set<number>()
  readonly #problems = new Map<string, SourceProblem>()
  readonly #erasures = new WeakMap<readonly VolumeSnapshot[], LoggedErasures>()
  /** What this run has found lost, by the ID of the volume. */
  readonly #lost = new Map<number, readonly LostVersion[]>()
  #isOvertaken = false
  /** Hashes of segment files that were missing or damaged in the backup. */
  readonly brokenSegments = new Set<string>()

  constructor(options: StoreCopierOptions) {
    this.#options = options
    this.#volumes = new Map(options.previous.map((volume) => [volume.id, volume]))
  }

  get volumes(): VolumeBackup[] {
    return [...this.#volumes.values()]
  }

  get problems(): SourceProblem[] {
    return [...this.#problems.values()]
  }

  /** The versions in missing or unreadable volumes of which the backup has no copy. Undefined if there are none. */
  get lostWithVolumes(): LostVersion[] | undefined {
    const lost = [...this.#lost].flatMap(([id, versions]) => (this.#volumes.has(id) ? [] : versions))
    return lost.length === 0 ? undefined : lost
  }

  /**
   * Reads the erasure log, once for each snapshot. Call it right after the snapshot: a volume that is erased in between gets an outdated
   * stamp, so the next run may compare all of it.
   */
  readErasures(snapshot: readonly VolumeSnapshot[]): LoggedErasures {
    const erasures =
      this.#erasures.get(snapshot) ?? new LoggedErasures(volumesDirectory(this.#options.directory))
    this.#erasures.set(snapshot, erasures)
    return erasures
  }

  /** About how much copy() will pass to `onBytes`. */
  bytesToRead(snapshot: readonly VolumeSnapshot[]): number {
    const bytesOf = (volume: VolumeSnapshot) => {
      const old = this.#volumes.get(volume.id)
      if (this.#isUnchanged(volume)) return 0
      const doneBytes = old !== undefined && this.#compared.has(volume.id) ? segmentBytesOf(old) : 0
      return Math.max(0, (volume.sizeBytes ?? 0) - superblockBytes - doneBytes)
    }
    return snapshot.reduce((sum, volume) => sum + bytesOf(volume), 0)
  }

  /** How much the volumes have grown since they were copied. */
  bytesToAdd(snapshot: readonly VolumeSnapshot[]): number {
    const bytesOf = ({ id, sizeBytes = 0 }: VolumeSnapshot) => {
      const old = this.#volumes.get(id)
      return Math.max(0, sizeBytes - superblockBytes - (old === undefined ? 0 : segmentBytesOf(old)))
    }
    return snapshot.reduce((sum, volume) => sum + bytesOf(volume), 0)
  }

  /** Returns false if the copy is complete only after another pass with a later snapshot. Throws what copyVolume() throws. */
  async copy(snapshot: readonly VolumeSnapshot[]): Promise<boolean> {
    this.#isOvertaken = false
    const erasures = this.readErasures(snapshot)
    // A store never removes its highest volume.
    const highestId = this.volumes.at(-1)?.id ?? 0
    if (highestId > (snapshot.at(-1)?.id ?? 0))
      this.#note({ kind: 'reverted', path: this.#options.directory, text: `lacks volume ${highestId}` })
    const copied = new Map<number, VolumeBackup>()
    for (const each of snapshot) {
      const old = this.#volumes.get(each.id)
      const volume = this.#isUnchanged(each)
        ? old && withLatestMark(old, each, erasures)
        : await this.#copyVolume(each, erasures)
      if (volume === undefined) continue
      const { withList } = this.#options
      const needsList = withList !== undefined && volume.segments.length > 0
      const isSound = needsList && !this.problems.some(({ path }) => path === each.path)
      copied.set(volume.id, needsList ? await withList(volume, { old, isSound }) : volume)
    }
    this.#volumes = copied
    return !this.#isOvertaken
  }

  #isUnchanged({ id, stamp }: VolumeSnapshot): boolean {
    const { segments, verify } = this.#options
    const old = this.#volumes.get(id)
    if (stamp === undefined || old?.stamp !== stamp) return false
    // An old manifest may lack the list of what is lost.
    if (old.lost === undefined && hasDamage(old)) return false
    return this.#compared.has(id) || (!verify && old.segments.every((segment) => segments.has(segment)))
  }

  async #copyVolume(snapshot: VolumeSnapshot, erasures: LoggedErasures): Promise<VolumeBackup | undefined> {
    const { id, path, sizeBytes, inode } = snapshot
    const { files = nodeDiskFiles, verify } = this.#options
    const old = this.#volumes.get(id)
    if (sizeBytes === undefined) return this.#keepLost(snapshot, 'is missing, but its index log exists')
    let source: SourceVolume
    try {
      source = await openSourceVolume(snapshot, files, old?.compared?.indexAtBytes)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
        this.#isOvertaken = true
        return undefined
      }
      if (!(error instanceof StoreError && error.code === 'VOLUME_UNREADABLE')) throw error
      const isBeingCreated = sizeBytes <= superblockBytes && !this.#volumes.has(id)
      return isBeingCreated ? undefined : this.#keepLost(snapshot, 'has no readable superblock')
    }
    try {
      const { superblock } = source.volume
      const oldSalt = old && decodeSuperblock(Buffer.from(old.superblock, 'hex'))?.salt
      const same = oldSalt?.equals(superblock.salt) === true ? old : undefined
      if (old !== same) this.#note({ kind: 'reverted', path, text: 'is not the volume that was backed up' })
      const mustCompare = same === undefined || !this.#compared.has(id)
      const previous = same === undefined ? [] : await this.#segmentsOf(same)
      const changed =
        same && !verify ? findChangedSegments(snapshot, { ...same, segments: previous }, erasures) : undefined
      const { segments, problems } = mustCompare
        ? await this.#compare(source, previous, changed)
        : await this.#copySegments(source, previous, () => false)
      for (const problem of problems) this.#note(problem)
      const isSuspect = problems.length > 0 || source.hasBrokenLog || hasDamage({ segments })
      const isKnown = !mustCompare && problems.length === 0
      const lost = isKnown ? same?.lost : isSuspect ? await this.#findLost(snapshot, source) : undefined
      if (!isKnown && problems.length === 0 && !hasDamage({ segments }) && lost?.length)
        this.#note({ kind: 'damaged', path, text: 'lacks needles that its damaged index log lists' })
      const tail = { fromBytes: superblockBytes + sizeOf(segments), limitBytes: source.limitBytes }
      // While the store runs, the tail is an upload in progress.
      const isTorn =
        tail.fromBytes < tail.limitBytes && DirectoryLock.ownerOf(this.#options.directory) === undefined
      this.#compared.add(id)
      const stamp = mustCompare ? snapshot.stamp : same.stamp
      const compared = mustCompare
        ? { mark: erasures.mark, inode, indexAtBytes: source.indexAtBytes }
        : same.compared
      return {
        id,
        superblock: same?.superblock ?? encodeSuperblock(superblock).toString('hex'),
        // The next start may rewrite only the log of a truncated volume, which leaves the stamp as it is.
        stamp: source.isTruncated ? undefined : stamp,
        compared: problems.length === 0 ? compared : {},
        segments,
        lost,
        torn: isTorn ? await findTornNames(source.volume, tail) : undefined,
      }
    } finally {
      await source.volume.close()
    }
  }

  /** A problem shows that more has happened to the volume than its store has logged. All segments are then compared. */
  async #compare(
    source: SourceVolume,
    previous: readonly Segment[],
    changed: ReadonlySet<Segment> | undefined,
  ): Promise<CopiedSegments> {
    const { segments, onBytes } = this.#options
    const kept = new Set(
      changed && previous.filter((segment) => !changed.has(segment) && segments.has(segment)),
    )
    const copied = await this.#copySegments(source, previous, (segment) => !kept.has(segment))
    if (copied.problems.length === 0 || kept.size === 0) {
      onBytes(sizeOf([...kept]))
      return copied
    }
    // A file must not be written twice at the same time.
    await segments.sync()
    return this.#copySegments(source, previous, () => true)
  }

  async #copySegments(
    source: SourceVolume,
    previous: readonly Segment[],
    mustCompare: (segment: Segment) => boolean,
  ): Promise<CopiedSegments> {
    const problems: SourceProblem[] = []
    const segments = await copyVolume(source, {
      ...this.#options,
      previous,
      mustCompare,
      isIntact: (segment) => this.#isIntact(segment),
      onProblem: (problem) => problems.push(problem),
      onErased: () => (this.#isOvertaken = true),
    })
    return { segments, problems }
  }

  /** Without its list, a volume is copied anew. */
  async #segmentsOf(volume: VolumeBackup): Promise<readonly Segment[]> {
    const { segments } = this.#options
    const found = (await segmentsIn(segments, volume)) ?? []
    segments.assume(found)
    for (const file of volume.list?.files ?? []) {
      const isBroken =
        segments.isDamaged(file.sha256) || (this.#options.verify && !(await segments.read(file)))
      if (isBroken) this.brokenSegments.add(file.sha256)
    }
    return found
  }

  async #findLost(snapshot: VolumeSnapshot, source?: SourceVolume): Promise<readonly LostVersion[]> {
    const { id, path } = snapshot
    const found = await findLostVersions(
      snapshot,
      sourceFiles(this.#options.files ?? nodeDiskFiles),
      source?.volume,
    )
    // Compaction may have removed the log before it was read.
    if (source !== undefined && !existsSync(path)) this.#isOvertaken = true
    this.#lost.delete(id)
    const room = [...this.#lost.values()].reduce((left, { length }) => left - length, lostVersionsMax)
    const versions = found.slice(Math.max(0, found.length - room))
    if (versions.length < found.length)
      this.#note({
        kind: 'damaged',
        path,
        text: 'has lost too many photos to name them, so a restore may serve earlier versions',
      })
    this.#lost.set(id, versions)
    return versions
  }

  async #keepLost(snapshot: VolumeSnapshot, text: string): Promise<VolumeBackup | undefined> {
    const { id, path } = snapshot
    const lost = await this.#findLost(snapshot)
    const old = this.#volumes.get(id)
    this.#note({ kind: old === undefined ? 'damaged' : 'covered', path, text })
    return old && { ...old, stamp: undefined, lost: lost.length > 0 ? lost : old.lost }
  }

  async #isIntact(segment: Segment): Promise<boolean> {
    const { segments, verify } = this.#options
    const isIntact = segments.has(segment) && (!verify || (await segments.read(segment)))
    if (!isIntact) this.brokenSegments.add(segment.sha256)
    return isIntact
  }

  #note(problem: SourceProblem): void {
    this.#problems.set(`${problem.path} ${problem.text}`, problem)
  }
}

/**
 * The log forgets its oldest marks, so an unchanged volume gets the latest one too. The stamp is checked again, because an erasure may
 * have ended between the snapshot and the reading of the log.
 */
function withLatestMark(old: VolumeBackup, snapshot: VolumeSnapshot, { mark }: LoggedErasures): VolumeBackup {
  const hadProblem = old.compared !== undefined && old.compared.inode === undefined
  if (hadProblem || old.compared?.mark === mark || !stillHasStamp(snapshot)) return old
  return { ...old, compared: { ...old.compared, mark, inode: snapshot.inode } }
}
