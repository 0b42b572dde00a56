// Tracks whether this store still has the data that its cluster assumes. See "Completeness" in docs/design/protocol.md.
//
// A store that was restored from a backup looks healthy, but has blobs that were deleted or replaced since. It is unverified until a
// repair has compared it with its siblings, and meanwhile serves only what was written after it started. A restore is noticed in one of
// two ways:
//
// - The store finds that its volume files are younger than the volumes in them, so they were copied (volume-files.ts).
// - A snapshot leaves no such trace, and only a replicator can notice it. Each start of the store begins an epoch with a random ID,
//   which the file and the JSON call a run. If the replicator last saw epoch c, and the store reports a, b, e, then its disk was
//   rolled back to b. judge-epochs.ts in cluster-model decides that, and the replicator sends the store its verdict.
import { Sequence } from '@backpack/system'
import type { LineageReport } from '@backpack/protocol'
import { createHash, randomBytes } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { writeError } from '../../engine/disk/disk-errors.js'
import { StateFile, type StateFileContext } from '../../engine/disk/state-file.js'
import { StoreError } from '../../errors.js'
import type { NeedleLocation } from '../../engine/volume/needle-location.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { copiedVolumes, lastChangeMs, type VolumeFiles } from './volume-files.js'
import * as z from 'zod'

/** A node that was restarted more often than this between two checks by a replicator is compared again. */
const epochsMax = 16

const stateSchema = z.object({
  /** The newest first. */
  runs: z.array(z.string()).max(epochsMax),
  /** The node that this store was when it was last compared. */
  node: z.string(),
  /** Whether the store is unverified. The name is part of the file format. */
  inDoubt: z.boolean(),
  /** The copied volumes that were compared. */
  copies: z.record(z.string(), z.string()),
  /** A random text that is renewed whenever the store becomes unverified. If it is dropped, a scan begins its shard again. */
  restoreId: z.string().optional(),
})

type EpochHistoryState = z.infer<typeof stateSchema>

export interface LineageContext extends StateFileContext {
  readonly volumes: VolumeSet
  /** As they were before recovery. */
  readonly volumeFiles: VolumeFiles
  readonly standalone: boolean
  readonly writable: boolean
}

function fileOf(context: StateFileContext): StateFile<EpochHistoryState> {
  return new StateFile(context, 'lineage.json', stateSchema)
}

function unverified(state: EpochHistoryState): EpochHistoryState {
  return state.inDoubt ? state : { ...state, inDoubt: true, restoreId: randomBytes(8).toString('hex') }
}

export class Lineage {
  /** @internal What contents() was when the store was opened. */
  readonly openedContents: string
  readonly #file: StateFile<EpochHistoryState>
  readonly #volumes: VolumeSet
  readonly #epoch = randomBytes(8).toString('hex')
  readonly #copies: Record<string, string>
  readonly #openedWithChangeMs: number
  /** Where each volume ended when the store was opened. */
  readonly #ends: ReadonlyMap<number, number>
  readonly #standalone: boolean
  readonly #firstVerdict = new FirstVerdict()
  /** Undefined until a replicator has compared the store. */
  #state: EpochHistoryState | undefined
  /** The contents of the file, if it was written in this epoch. */
  #written: EpochHistoryState | undefined
  readonly #saves = new Sequence()
  /** Neither this nor `#misplaced` is saved: a replicator sends its verdict again in every epoch. */
  #isAlone = false
  #misplaced = false
  /** The store is known to have every write up to this time, whatever the times of its files are. */
  #completeUntilMs = 0

  private constructor(context: LineageContext) {
    const { volumes, volumeFiles, standalone } = context
    this.#file = fileOf(context)
    this.#volumes = volumes
    this.#standalone = standalone
    this.#copies = copiedVolumes(volumeFiles, volumes.all())
    this.#openedWithChangeMs = lastChangeMs(volumeFiles)
    this.#ends = new Map(volumes.all().map(({ id, file }) => [id, file.committedBytes]))
    this.openedContents = this.contents()
  }

  /** If the file cannot be read, the store counts as one that no replicator has compared. */
  static async open(context: LineageContext): Promise<Lineage> {
    const lineage = new Lineage(context)
    const state = lineage.#file.read()
    if (state === undefined) return lineage
    const isCopy = Object.entries(lineage.#copies).some(([name, copy]) => state.copies[name] !== copy)
    const runs = [lineage.#epoch, ...state.runs].slice(0, epochsMax)
    lineage.#state = isCopy ? unverified({ ...state, runs }) : { ...state, runs }
    if (isCopy && !context.standalone && context.writable) {
      context.log.warn(
        { node: state.node },
        'volumes were copied here, perhaps from a backup. Their blobs are served once this store is known to be complete',
      )
    }
    // Without the file the store would be compared once more than necessary.
    if (
      context.writable &&
      (await lineage.#file.tryWrite(lineage.#state, 'the epoch of this run could not be saved'))
    )
      lineage.#written = lineage.#state
    return lineage
  }

  /** For another process than the store's. False if the store was never compared, or its file cannot be read. */
  static isRecordedAsVerified(context: StateFileContext): boolean {
    return fileOf(context).read()?.inDoubt === false
  }

  /** @internal While it stays the same, the volumes have only grown or been compacted. */
  get restoreId(): string {
    return this.#state?.restoreId ?? ''
  }

  get isUnverified(): boolean {
    return this.#state?.inDoubt === true && !this.#standalone
  }

  /** Whether old blobs must not be served. If no sibling can serve reads, an unverified store does, or the shard would serve nothing. */
  get refusesUnverified(): boolean {
    return this.isUnverified && !this.#isAlone
  }

  /** Whether the directory belongs to another shard. Its blobs may have the names of others here, so nobody may read or change them. */
  get isMisplaced(): boolean {
    return this.#misplaced && !this.#standalone
  }

  /** Resolves when reads need not wait for the first verdict any more. Undefined if they need not wait now. Never rejects. */
  get verdictAwaited(): Promise<void> | undefined {
    return this.#firstVerdict.awaited
  }

  /** Call it before the store is served. If it belongs to a cluster, reads then wait for a replicator, at most `waitMs`. */
  expectVerdict(waitMs: number): void {
    if (this.#state !== undefined && !this.#standalone && !this.isUnverified)
      this.#firstVerdict.expect(waitMs)
  }

  /** A replicator has found nothing wrong with this epoch. An unverified store stays unverified. */
  recognize(run: string | undefined): void {
    if (run === this.#epoch) this.#firstVerdict.end()
  }

  /**
   * Throws STORE_IN_DOUBT if the store is unverified and the needle may be from before its start.
   *
   * Volumes only grow, so the offset tells: if volume 3 ended at 5,000 when the store was opened, a needle at 4,000 is from the backup,
   * and one at 5,000 or in a new volume was written since. Compaction and the trash give old needles new places, so everything in their
   * volumes counts as old.
   */
  requireVerified({ volumeId, offsetBytes }: Pick<NeedleLocation, 'volumeId' | 'offsetBytes'>): void {
    if (!this.refusesUnverified) return
    const writer = this.#volumes.get(volumeId)?.file.superblock.writer
    const wasMoved = writer === 'moved' || writer === 'bin'
    if (!wasMoved && offsetBytes >= (this.#ends.get(volumeId) ?? 0)) return
    throw new StoreError(
      'STORE_IN_DOUBT',
      'This store was restored from a copy and may contain deleted blobs. Use another store until a replicator has repaired it. If there is no other store, start it with --standalone',
    )
  }

  report(): LineageReport {
    const [, ...earlierRuns] = this.#state?.runs ?? []
    return {
      run: this.#epoch,
      earlierRuns,
      changedAtMs: Math.max(this.#openedWithChangeMs, this.#volumes.changedAtMs),
      openedWithChangeMs: Math.max(this.#openedWithChangeMs, this.#completeUntilMs),
      node: this.#state?.node,
      isUnverified: this.isUnverified,
      awaitsVerdict: this.verdictAwaited !== undefined,
      damagesNoted: this.#volumes.damaged.notedCount + this.#volumes.markersNoted,
      isEmpty: this.#volumes.all().every(({ usedBytes }) => usedBytes === 0),
    }
  }

  /** @internal A fingerprint of where the volumes end. A complete copy of the files has the same one. */
  contents(): string {
    const ends = this.#volumes
      .all()
      .filter(({ usedBytes }) => usedBytes > 0)
      .sort((one, other) => one.id - other.id)
      .map(({ id, file, usedBytes, index }) => [id, file.seed, usedBytes, index.recordCount])
    return createHash('sha256').update(ends.join(' ')).digest('hex')
  }

  /**
   * @internal Call it after the last request. It adds an epoch to the file, which a copy of the running store therefore lacks, and returns
   * its ID. Undefined if the store is not verified, or the file cannot be written.
   */
  endEpoch(): Promise<string | undefined> {
    return this.#saves.run(async () => {
      if (this.#state?.inDoubt !== false) return undefined
      const run = randomBytes(8).toString('hex')
      const state = { ...this.#state, runs: [run, ...this.#state.runs].slice(0, epochsMax) }
      return (await this.#file.tryWrite(state, 'the end of this run could not be saved')) ? run : undefined
    })
  }

  /** @internal For a store that has all that it had at its last stop, even if it is a copy. Throws like markVerified(). */
  async markComplete(node: string, changedAtMs: number): Promise<void> {
    if (this.isUnverified) await this.markVerified(node)
    this.#completeUntilMs = changedAtMs
  }

  /**
   * Marks the store verified after a comparison with all other nodes. When it resolves, that is durable. Throws DISK_FULL and
   * WRITE_FAILED.
   */
  markVerified(node: string): Promise<void> {
    this.#misplaced = false
    this.#firstVerdict.end()
    return this.#saves.run(async () => {
      const runs = this.#state?.runs ?? [this.#epoch]
      const state = { ...this.#state, runs, node, inDoubt: false, copies: this.#copies }
      await this.#write(state)
      this.#state = state
    })
  }

  /**
   * `isAlone`: no other node is reachable, so this one responds although it is unverified. `isMisplaced`: the directory belongs to
   * another shard. When it resolves, the unverified state is durable. Throws DISK_FULL and WRITE_FAILED, but takes effect
   * nevertheless.
   */
  markUnverified(node: string, { isAlone = false, isMisplaced = false }): Promise<void> {
    this.#isAlone = isAlone
    this.#misplaced = isMisplaced
    this.#state = this.#unverifiedAs(node)
    this.#firstVerdict.end()
    return this.#saves.run(() => {
      // A markVerified() that was still writing when this was called has set its own state since. The later verdict must win.
      this.#state = this.#unverifiedAs(node)
      return this.#write(this.#state)
    })
  }

  #unverifiedAs(node: string): EpochHistoryState {
    return unverified(this.#state ?? { runs: [this.#epoch], copies: {}, node, inDoubt: false })
  }

  /** When it resolves, the file is not touched any more. */
  async close(): Promise<void> {
    this.#firstVerdict.end()
    await this.#saves.idle
  }

  async #write(state: EpochHistoryState): Promise<void> {
    if (isDeepStrictEqual(state, this.#written)) return
    try {
      await this.#file.write(state)
    } catch (cause) {
      throw writeError(cause, `${this.#file.path} cannot be written`)
    }
    this.#written = state
  }
}

/**
 * A store cannot detect that its disk was rolled back to a snapshot, and would serve deleted blobs from its start until a replicator
 * notices. So after every start of a cluster's store, reads wait for the replicator's verdict. The wait is bounded, because reads must
 * also work while no replicator runs.
 */
class FirstVerdict {
  /** Undefined if reads need not wait. Never rejects. */
  awaited: Promise<void> | undefined
  #endWait: (() => void) | undefined

  /** Without a replicator, the store serves after `waitMs`. */
  expect(waitMs: number): void {
    this.end()
    this.awaited = new Promise((resolve) => {
      const timer = setTimeout(() => this.end(), waitMs).unref()
      this.#endWait = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  }

  end(): void {
    this.awaited = undefined
    this.#endWait?.()
  }
}
