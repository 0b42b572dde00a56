// One run of a store whose needles are in memory. Its fences, leases and sums are those of the real store.
// store-model.slow.test.ts compares its responses with a real store's.
import { randomBytes, randomUUID } from 'node:crypto'
import { crc32, type Fence } from '../../../../packages/protocol/src/index.js'
import { FenceGuard, type FenceGuardContext } from '../../../../packages/store/src/engine/blob/fence-guard.js'
import { checkPreconditions, refuseOlder } from '../../../../packages/store/src/engine/blob/put-rules.js'
import type { PresentNeedle } from '../../../../packages/store/src/engine/blob/blob-finder.js'
import type { KeyMap, Publication } from '../../../../packages/store/src/engine/key-map/key-map.js'
import { detailsChecksum } from '../../../../packages/store/src/engine/volume/needle-format.js'
import {
  LeaseGrants,
  type LeaseGrantsContext,
} from '../../../../packages/store/src/replication/lease-grants.js'
import { sumsFromMs, VersionSums } from '../../../../packages/store/src/replication/version-sums.js'
import { DiskCondition, DiskModel } from './disk-model.js'

export interface Needle {
  readonly version: bigint
  /** Undefined for a tombstone. */
  readonly data: Buffer | undefined
  readonly contentType: string
  /** The lines of its stored headers. */
  readonly metadata: Buffer
}

/** What survives a restart. */
export class StoreFiles {
  readonly uuid = randomUUID()
  readonly needles = new Map<string, Needle>()
  readonly disk = new DiskCondition()
  /** The epochs, the newest first. */
  runs: string[] = []
  /** Set by the first comparison. */
  node: string | undefined
  model = 0
  changedAtMs = 0
  tombstonesSafeBeforeMs = 0
  retentionRevision = 0
}

export interface StoreModelOptions {
  /** For how long the header of a needle stays in memory after a read. */
  readonly cacheMs: number
  /** Called when a needle has become durable. `sender` is who sent it. */
  readonly onStored?: (name: string, needle: Needle, sender: string) => void
}

interface Write {
  readonly name: string
  readonly needle: Needle
  readonly fence: Fence | undefined
  readonly sender: string
}

export class StoreModel {
  readonly files: StoreFiles
  readonly disk: DiskModel
  readonly fences: FenceGuard
  readonly leases: LeaseGrants
  readonly run = randomBytes(8).toString('hex')
  readonly openedWithChangeMs: number
  /** On the clock of performance.now(). */
  deletedAtMs = performance.now()
  readonly #options: StoreModelOptions
  readonly #publisher: Pick<KeyMap, 'publish'>
  /** By name: the end of the last write that holds or awaits its lock. */
  readonly #locks = new Map<string, Promise<unknown>>()
  readonly #readAtMs = new Map<string, number>()
  readonly #unsynced = new Set<Write>()

  constructor(files: StoreFiles, options: StoreModelOptions) {
    this.files = files
    this.#options = options
    this.disk = new DiskModel(files.disk)
    this.openedWithChangeMs = files.changedAtMs
    if (files.node !== undefined) files.runs = [this.run, ...files.runs]
    const presentWrites = () => Promise.all(this.#locks.values())
    const isLocked = (name: string) => this.#locks.has(name)
    this.fences = new FenceGuard({ writable: false, presentWrites, isLocked } as unknown as FenceGuardContext)
    this.fences.learn({ model: files.model })
    const sums = new VersionSums(sumsFromMs(Date.now()), { isScanned: true })
    for (const [name, needle] of files.needles)
      sums.note(publicationOf(name, needle, undefined), crc32(Buffer.from(name)))
    const context = {
      keyMap: {},
      volumes: { damaged: { notedCount: 0 } },
      clock: { passedMs: Date.now() },
      sums,
    }
    this.leases = new LeaseGrants(context as unknown as LeaseGrantsContext)
    this.#publisher = this.leases.watch({ publish: () => undefined } as unknown as KeyMap)
  }

  learn(fence: Fence | undefined): void {
    this.fences.learn(fence)
    this.files.model = this.fences.report().model
  }

  /** Returns 'on disk' if only a read would show the needle. */
  peek(name: string): Needle | 'on disk' | undefined {
    const isCached = performance.now() - (this.#readAtMs.get(name) ?? -Infinity) < this.#options.cacheMs
    return this.files.needles.has(name) && !isCached ? 'on disk' : this.files.needles.get(name)
  }

  /** Like the real store, it returns the needle that was current when the read began. */
  async read(name: string): Promise<Needle | undefined> {
    const needle = this.files.needles.get(name)
    if (this.peek(name) !== 'on disk') return needle
    await this.disk.use('read')
    if (needle === this.files.needles.get(name)) this.#readAtMs.set(name, performance.now())
    return needle
  }

  /** Throws VERSION_CONFLICT and the errors of a fence. 'needless': a tombstone that the store may drop already. */
  write(write: Write): Promise<'created' | 'same' | 'needless'> {
    const result = (this.#locks.get(write.name) ?? Promise.resolve()).then(() => this.#writeLocked(write))
    const release = () => this.#locks.get(write.name) === ended && this.#locks.delete(write.name)
    const ended: Promise<unknown> = result.then(release, release)
    this.#locks.set(write.name, ended)
    return result
  }

  /** Call it when the process dies. A write that has reached the disk survives, although it was never acknowledged. */
  crash(hasReachedDisk: () => boolean): void {
    for (const write of this.#unsynced) if (hasReachedDisk()) this.#store(write)
  }

  async #writeLocked(write: Write): Promise<'created' | 'same' | 'needless'> {
    const { name, needle, fence } = write
    const old = await this.read(name)
    const present = old && ({ rank: { version: old.version } } as PresentNeedle)
    checkPreconditions(present, { checkFence: this.fences.checkOf(fence, name, needle.version) })
    const isKnownToAll = Number(needle.version >> 16n) < this.files.tombstonesSafeBeforeMs
    if (old === undefined && needle.data === undefined && isKnownToAll) return 'needless'
    if (old !== undefined && rankOf(old) > rankOf(needle)) refuseOlder(present)
    if (old !== undefined && rankOf(old) === rankOf(needle)) return 'same'
    this.#unsynced.add(write)
    await this.disk.use('write')
    this.#unsynced.delete(write)
    this.#readAtMs.delete(name)
    if (needle.data === undefined) this.deletedAtMs = performance.now()
    this.#store(write)
    void this.#publisher.publish([publicationOf(name, needle, old)], undefined as never)
    return 'created'
  }

  #store({ name, needle, sender }: Write): void {
    this.files.needles.set(name, needle)
    this.files.changedAtMs = Date.now()
    this.#options.onStored?.(name, needle, sender)
  }
}

export function checksumOf({ data }: Needle): number {
  return data === undefined ? 0 : crc32(data)
}

export function detailsOf({ metadata }: Needle): number {
  return detailsChecksum(metadata, 0)
}

/** At the same version, a tombstone wins. */
function rankOf({ version, data }: Needle): bigint {
  return 2n * version + (data === undefined ? 1n : 0n)
}

/** Only the fields that leases and sums read. */
function publicationOf(name: string, { version, data }: Needle, old: Needle | undefined): Publication {
  const replaced = old && {
    rank: { version: old.version, tombstone: old.data === undefined },
    expirySeconds: 0,
  }
  return {
    name: Buffer.from(name),
    version,
    entry: { tombstone: data === undefined },
    replaced,
  } as Publication
}
