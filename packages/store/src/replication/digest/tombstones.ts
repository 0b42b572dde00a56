// Tracks which tombstones may be dropped. A tombstone keeps a deleted blob from coming back from a replica that missed the deletion. A
// store does not know its replicas. So it keeps all tombstones until a replicator has compared them, and gives it a time: every node
// of the shard knows all deletions before it.
//
// For example, `cat` is deleted on 1 March while node B is down. A keeps the tombstone however long B stays away, because no comparison
// succeeds. On 20 March B returns, and a repair gives it the tombstone and finds the nodes equal. The replicator subtracts the retention
// period of 10 days, and sends both nodes 10 March. Compaction may now drop the tombstone, subject to liveness-scan.ts.
import { Sequence } from '@backpack/system'
import * as z from 'zod'
import { writeError } from '../../engine/disk/disk-errors.js'
import { StateFile, type StateFileContext } from '../../engine/disk/state-file.js'
import { StoreError } from '../../errors.js'
import { versionMs } from '../../engine/volume/blob-version.js'

const fileSchema = z.object({ safeBeforeMs: z.int().min(0) })

export interface TombstonesContext extends StateFileContext {
  /** No other store has copies of the blobs. */
  readonly standalone: boolean
}

export class Tombstones {
  readonly #file: StateFile<z.infer<typeof fileSchema>>
  readonly #standalone: boolean
  #reportedMs: number
  readonly #saves = new Sequence()
  #closed = false

  /** If the file cannot be read, all tombstones stay until a replicator gives the time again. */
  constructor(context: TombstonesContext) {
    this.#standalone = context.standalone
    this.#file = new StateFile(context, 'tombstones.json', fileSchema)
    this.#reportedMs = this.#file.read()?.safeBeforeMs ?? 0
  }

  /**
   * Tombstones with versions before this time need not be kept for other stores. 0: all must be kept. In ms since 1970; it never
   * decreases while the store is open.
   */
  get safeBeforeMs(): number {
    return this.#standalone ? Math.max(this.#reportedMs, Date.now()) : this.#reportedMs
  }

  /** Whether all other stores already know of a deletion with this version. */
  isKnownToAll(version: bigint): boolean {
    return versionMs(version) < this.#reportedMs
  }

  /**
   * When it resolves, the time is durable. An earlier time than the present one changes nothing. Throws INVALID_OPTIONS for a time
   * in the future, STORE_CLOSED, DISK_FULL and WRITE_FAILED.
   */
  async raise(safeBeforeMs: number): Promise<void> {
    if (!Number.isSafeInteger(safeBeforeMs) || safeBeforeMs < 0 || safeBeforeMs > Date.now()) {
      throw new StoreError('INVALID_OPTIONS', `${safeBeforeMs} is not a time in the past, in ms since 1970`)
    }
    return this.#saves.run(() => this.#save(safeBeforeMs))
  }

  /** When it resolves, the file is not touched any more. */
  async close(): Promise<void> {
    this.#closed = true
    await this.#saves.idle
  }

  async #save(safeBeforeMs: number): Promise<void> {
    if (this.#closed) throw new StoreError('STORE_CLOSED', 'The store is closed')
    if (safeBeforeMs <= this.#reportedMs) return
    try {
      await this.#file.write({ safeBeforeMs })
    } catch (cause) {
      throw writeError(cause, `${this.#file.path} cannot be written`)
    }
    this.#reportedMs = safeBeforeMs
  }
}
