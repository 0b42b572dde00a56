// Knows whether this store is still what its cluster takes it for. Somebody may have put back a backup, so that deleted blobs are here
// again. Such a store is in doubt: it does not serve what it had when it was opened until a replicator has compared it with the other
// nodes. A replicator notices what the store cannot see by itself, such as a disk that went back to a snapshot.
import type { LineageReport } from '@backpack/protocol'
import { randomBytes } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import * as z from 'zod'
import { writeError } from '../../engine/disk/disk-errors.js'
import { StateFile, type StateFileContext } from '../../engine/disk/state-file.js'
import { StoreError } from '../../errors.js'
import type { NeedleLocation } from '../../engine/volume/needle-location.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { FirstVerdict } from './first-verdict.js'
import { copiedVolumes, lastChangeMs, type VolumeFiles } from './volume-files.js'

/** A node that was restarted more often while no replicator looked is compared once more. */
const runsMax = 16

const stateSchema = z.object({
  /** The newest first. */
  runs: z.array(z.string()).max(runsMax),
  /** The node that this store was when it was last compared. */
  node: z.string(),
  inDoubt: z.boolean(),
  /** The copied volumes that were compared. */
  copies: z.record(z.string(), z.string()),
})

type LineageState = z.infer<typeof stateSchema>

export interface LineageContext extends StateFileContext {
  readonly volumes: VolumeSet
  /** As they were before recovery. */
  readonly volumeFiles: VolumeFiles
  readonly standalone: boolean
  readonly writable: boolean
}

export class Lineage {
  readonly #file: StateFile<LineageState>
  readonly #volumes: VolumeSet
  readonly #run = randomBytes(8).toString('hex')
  readonly #copies: Record<string, string>
  readonly #openedWithChangeMs: number
  /** Where each volume ended when the store was opened. */
  readonly #ends: ReadonlyMap<number, number>
  readonly #standalone: boolean
  readonly #firstVerdict = new FirstVerdict()
  /** Undefined until a replicator has compared the store. */
  #state: LineageState | undefined
  /** What the file has, if it was written in this run. */
  #written: LineageState | undefined
  #saving: Promise<void> = Promise.resolve()
  #answering = false
  #misplaced = false

  private constructor(parts: LineageContext) {
    const { volumes, volumeFiles, standalone } = parts
    this.#file = new StateFile(parts, 'lineage.json', stateSchema)
    this.#volumes = volumes
    this.#standalone = standalone
    this.#copies = copiedVolumes(volumeFiles, volumes.all())
    this.#openedWithChangeMs = lastChangeMs(volumeFiles)
    this.#ends = new Map(volumes.all().map(({ id, file }) => [id, file.committedBytes]))
  }

  /** If the file cannot be read, the store counts as one that no replicator has compared. */
  static async open(parts: LineageContext): Promise<Lineage> {
    const lineage = new Lineage(parts)
    const state = lineage.#file.read()
    if (state === undefined) return lineage
    const isCopy = Object.entries(lineage.#copies).some(([name, copy]) => state.copies[name] !== copy)
    const runs = [lineage.#run, ...state.runs].slice(0, runsMax)
    lineage.#state = { ...state, runs, inDoubt: state.inDoubt || isCopy }
    if (isCopy && !parts.standalone && parts.writable) {
      parts.log.warn(
        { node: state.node },
        'volumes were copied here, perhaps from a backup. What they have is served when a replicator has compared it',
      )
    }
    // Without the file the store would be compared once more than necessary.
    if (parts.writable && (await lineage.#file.tryWrite(lineage.#state, 'this run is not noted')))
      lineage.#written = lineage.#state
    return lineage
  }

  get inDoubt(): boolean {
    return this.#state?.inDoubt === true && !this.#standalone
  }

  /** Whether old blobs must not be served. A store whose siblings are all away answers in spite of the doubt. */
  get isSilent(): boolean {
    return this.inDoubt && !this.#answering
  }

  /** Whether the directory belongs to another shard. Its blobs may have the names of others here, so nobody may read or change them. */
  get isMisplaced(): boolean {
    return this.#misplaced && !this.#standalone
  }

  /** Readers wait for it before they ask whether the store is silent or misplaced. Undefined if they need not wait. Never rejects. */
  get verdictAwaited(): Promise<void> | undefined {
    return this.#firstVerdict.awaited
  }

  /** Call it before the store is served. If it belongs to a cluster, reads then wait for a replicator, at most `waitMs`. */
  expectVerdict(waitMs: number): void {
    if (this.#state !== undefined && !this.#standalone && !this.inDoubt) this.#firstVerdict.expect(waitMs)
  }

  /** A replicator has found nothing wrong with this run. That lifts no doubt. */
  recognize(run: string | undefined): void {
    if (run === this.#run) this.#firstVerdict.end()
  }

  /** Throws STORE_MISPLACED. */
  requirePlace(): void {
    if (!this.isMisplaced) return
    throw new StoreError(
      'STORE_MISPLACED',
      'This store has the disk of another shard. Put the disks back where they belong, or start it with an empty directory',
    )
  }

  /** Throws STORE_IN_DOUBT if the needle was here before the store was opened, and others may know better. */
  requireKnown({ volumeId, offsetBytes }: Pick<NeedleLocation, 'volumeId' | 'offsetBytes'>): void {
    if (!this.isSilent) return
    const writer = this.#volumes.get(volumeId)?.file.superblock.writer
    const wasMoved = writer === 'moved' || writer === 'bin'
    if (!wasMoved && offsetBytes >= (this.#ends.get(volumeId) ?? 0)) return
    throw new StoreError(
      'STORE_IN_DOUBT',
      'This store was put back from a copy and may have deleted blobs. Ask another node until a replicator has compared it. If there is no other node, start it with --standalone',
    )
  }

  report(): LineageReport {
    const [, ...earlierRuns] = this.#state?.runs ?? []
    return {
      run: this.#run,
      earlierRuns,
      changedAtMs: Math.max(this.#openedWithChangeMs, this.#volumes.changedAtMs),
      openedWithChangeMs: this.#openedWithChangeMs,
      node: this.#state?.node,
      inDoubt: this.inDoubt,
      awaitsVerdict: this.verdictAwaited !== undefined,
      damagesNoted: this.#volumes.damaged.notedCount,
      isEmpty: this.#volumes.all().every(({ usedBytes }) => usedBytes === 0),
    }
  }

  /** After a comparison with all other nodes. When it resolves, that is durable. Throws DISK_FULL and WRITE_FAILED. */
  settle(node: string): Promise<void> {
    this.#misplaced = false
    this.#firstVerdict.end()
    return this.#inTurn(async () => {
      const runs = this.#state?.runs ?? [this.#run]
      const state = { runs, node, inDoubt: false, copies: this.#copies }
      await this.#write(state)
      this.#state = state
    })
  }

  /**
   * `answering`: no other node is there, so this one answers in spite of the doubt. `misplaced`: the directory belongs to another shard.
   * When it resolves, the doubt is durable. Throws DISK_FULL and WRITE_FAILED, and holds nevertheless.
   */
  doubt(node: string, { answering = false, misplaced = false }): Promise<void> {
    this.#answering = answering
    this.#misplaced = misplaced
    this.#state = this.#inDoubtAs(node)
    this.#firstVerdict.end()
    return this.#inTurn(() => {
      // What settle() was just writing is older than the doubt.
      this.#state = this.#inDoubtAs(node)
      return this.#write(this.#state)
    })
  }

  #inDoubtAs(node: string): LineageState {
    return { runs: [this.#run], copies: {}, ...this.#state, node: this.#state?.node ?? node, inDoubt: true }
  }

  /** When it resolves, the file is not touched any more. */
  async close(): Promise<void> {
    this.#firstVerdict.end()
    await this.#saving
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    const done = this.#saving.then(work)
    this.#saving = done.catch(() => undefined)
    return done
  }

  async #write(state: LineageState): Promise<void> {
    if (isDeepStrictEqual(state, this.#written)) return
    try {
      await this.#file.write(state)
    } catch (cause) {
      throw writeError(cause, `${this.#file.path} cannot be written`)
    }
    this.#written = state
  }
}
