// One store that runs a sequence of steps, some of which crash it or inject disk faults, and a model of its expected responses.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { crc32 } from 'node:zlib'
import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { checkDirectory } from '../../src/maintenance/check/check-directory.js'
import { Store, StoreError, type StoreOptions } from '../../src/index.js'
import { type Attempt, ExpectedBlobs, problemsOf, sourceOf } from '../helpers/expected-blobs.js'
import { KillableFiles } from '../helpers/killable-files.js'
import { LosingDisk } from '../helpers/losing-disk.js'
import { FaultyDisk } from '../helpers/faulty-disk.js'
import { threadlessFiles } from '../helpers/threadless-files.js'

export type Change =
  | {
      readonly kind: 'put'
      readonly name: string
      readonly sizeBytes: number
      /** The photo has already expired on arrival, and so counts as deleted. */
      readonly ended: boolean
    }
  | { readonly kind: 'delete'; readonly name: string }
  | { readonly kind: 'undelete'; readonly name: string }

/** `ends` says what interrupts the first attempt to open the store again. */
interface Restart {
  readonly kind: 'restart'
  readonly ends: 'crash' | 'power cut' | 'EIO' | undefined
  readonly after: number
  readonly seed: number | undefined
}

interface Compact {
  readonly kind: 'compact'
  readonly garbageRatioMin: number
  readonly meanwhile: readonly Change[]
}

export type Step =
  | Change
  | Compact
  | Restart
  /** The process dies after this many writes, syncs and removals. */
  | { readonly kind: 'crash'; readonly after: number }
  /** The same for the machine. Without a seed, only what was synced is left. With one, also any part of the rest. */
  | { readonly kind: 'power cut'; readonly after: number; readonly seed: number | undefined }
  /** One call of the next step fails. */
  | { readonly kind: 'EIO'; readonly after: number }
  | { readonly kind: 'failed sync'; readonly after: number }
  /** The disk has only this much space during the next step. */
  | { readonly kind: 'ENOSPC'; readonly leftBytes: number }
  /** The disk accepts only a part of each write during the next step. */
  | { readonly kind: 'short writes'; readonly seed: number }

/** The store's maintenance, and what it may forget. */
export interface MaintenanceOptions
  extends Pick<
    StoreOptions,
    | 'scrubDays'
    | 'eraseAfterMs'
    | 'keepDeletedMs'
    | 'compactGarbageRatio'
    | 'compactIntervalMs'
    | 'hashBits'
    | 'heldBytesMax'
    | 'nameIndex'
  > {
  readonly compactGraceMs: number
  readonly standalone: boolean
}

/** Turns of the event loop. Enough for an upload to overtake. */
const slowWriteTurns = 40

export class AnySteps {
  readonly #base: string
  readonly #maintenance: MaintenanceOptions
  readonly #expected: ExpectedBlobs
  /** The full history of every name. */
  readonly #photos = new Map<string, readonly Buffer[]>()
  /** From the top: the process, the page cache, the disk. */
  #process: KillableFiles
  #system: LosingDisk
  readonly #disk = new FaultyDisk(threadlessFiles(new SeededRandom(1)))
  #path: string
  #lives = 0
  #cut: { readonly seed: number | undefined } | undefined
  /** Whether the process died during a change. */
  #wasChanging = false
  /** Whether a power cut has left any part of such a change. */
  #mayBeTorn = false
  /** Volumes that stay because of that: an upload with a complete header and torn data looks like a photo with bit rot. */
  readonly #torn = new Set<number>()
  #troubled = false
  #failed = false
  #store: Store | undefined
  #generation = 0

  constructor(base: string, maintenance: MaintenanceOptions) {
    this.#maintenance = maintenance
    this.#expected = new ExpectedBlobs({ forgetsDeletions: maintenance.standalone })
    this.#base = mkdtempSync(join(base, 'steps-'))
    this.#path = this.#nextPath()
    this.#system = new LosingDisk(this.#path, 'none', this.#disk)
    this.#process = new KillableFiles(this.#system)
  }

  /** Throws if the store has lost, resurrected or invented data. */
  async run(steps: readonly Step[]): Promise<void> {
    try {
      await this.#restart()
      for (const step of steps) await this.#take(step)
      this.#heal()
      await this.#restart()
      await this.#compact({ garbageRatioMin: 0.01, meanwhile: [] })
      await this.#restart()
      await this.#store?.close()
      const { problems, volumes } = await checkDirectory(this.#path)
      const emptied = emptiedVolumes(this.#path)
      const needed = volumes.filter(({ volumeId }) => !emptied.has(volumeId) && !this.#torn.has(volumeId))
      const all = [...problems, ...needed.flatMap((volume) => volume.problems)]
      if (all.length > 0) throw new Error(`The checker finds ${all.join('; ')}`)
    } finally {
      await this.#store?.close()
      rmSync(this.#base, { recursive: true })
    }
  }

  async #take(step: Step): Promise<void> {
    switch (step.kind) {
      case 'crash':
        this.#process.killAfter(step.after)
        return
      case 'power cut':
        this.#process.killAfter(step.after)
        this.#cut = step
        return
      case 'EIO':
        this.#failAfter(step.after)
        return
      case 'failed sync':
        this.#failAfter(step.after, 'dataSync')
        return
      case 'ENOSPC':
        this.#disk.spaceLeftBytes = step.leftBytes
        this.#troubled = true
        return
      case 'short writes': {
        const random = new SeededRandom(step.seed)
        this.#disk.shorten = (lengthBytes) => random.between(1, lengthBytes)
        return
      }
      case 'restart':
        this.#heal()
        await this.#restartTwice(step)
        return
      case 'compact':
        await this.#compact(step)
        break
      default:
        await this.#change(step)
    }
    const wasTroubled = this.#troubled
    this.#heal()
    if (this.#process.killed || this.#failed) await this.#restart()
    else if (wasTroubled || step.kind === 'compact') await this.#look(`after ${step.kind}`)
  }

  async #compact({ garbageRatioMin, meanwhile }: Omit<Compact, 'kind'>): Promise<void> {
    const store = this.#store as Store
    const endChanges = this.#changeMeanwhile(meanwhile)
    try {
      const { volumes } = await store.compact({ garbageRatioMin })
      for (const { volumeId, outcome, damagedNeedles } of this.#mayBeTorn ? volumes : []) {
        const hasGap = store.recovery.some((each) => each.volumeId === volumeId && each.damagedRegions > 0)
        if (outcome === 'damaged' && damagedNeedles === 0 && hasGap) this.#torn.add(volumeId)
      }
      const left = volumes.find(({ outcome, volumeId }) => outcome !== 'removed' && !this.#torn.has(volumeId))
      if (left !== undefined && !this.#troubled) throw new Error(`A volume stays: ${JSON.stringify(left)}`)
    } catch (error) {
      // Erasing compacts, too.
      const isBusy = error instanceof StoreError && error.code === 'STORE_BUSY'
      if (!this.#process.killed && !this.#failed && !this.#troubled && !isBusy) throw error
    } finally {
      await endChanges()
    }
  }

  /**
   * Half of the changes begin at once. The others come at the worst moment: when their photo is being written, and that write is slow.
   * Returns a function that starts the rest and waits for all.
   */
  #changeMeanwhile(changes: readonly Change[]): () => Promise<void> {
    const waiting = new Set(changes)
    const changing: Promise<void>[] = []
    const begin = (change: Change) => {
      waiting.delete(change)
      const changed = this.#change(change)
      // It is awaited in the end.
      changed.catch(() => undefined)
      changing.push(changed)
    }
    for (const change of changes.slice(0, changes.length >> 1)) begin(change)
    this.#disk.beforeWrite = async (bytes) => {
      const met = [...waiting].filter(({ name }) => bytes.includes(name))
      for (const change of met) begin(change)
      if (met.length > 0) for (let turn = 0; turn < slowWriteTurns; turn++) await setImmediate()
    }
    return async () => {
      this.#disk.beforeWrite = undefined
      for (const change of waiting) begin(change)
      await Promise.all(changing)
    }
  }

  async #change(change: Change): Promise<void> {
    const { kind, name } = change
    const expected = this.#expected
    const attempts = this.#outcomesOf(change).map((data) => expected.begin(name, data))
    let done: Attempt | undefined
    try {
      const { version, checksum } = await this.#ask(change, attempts[0]?.data)
      if (version !== undefined) {
        done = kind === 'undelete' ? this.#photoOf(name, checksum) : attempts[0]
        if (done === undefined) throw new Error(`${name}: bytes came back that nobody put`)
        expected.acknowledge(name, done, version)
      }
    } catch (error) {
      this.#wasChanging ||= this.#process.killed
      if (this.#process.killed || this.#failed) return
      const isGone = error instanceof StoreError && error.code === 'VERSION_GONE'
      if (!this.#troubled && !isGone) throw error
    }
    // A store that keeps running has stored nothing that it rejected.
    for (const attempt of attempts) if (attempt !== done) expected.drop(name, attempt)
  }

  /** A concurrent upload may have stored it. */
  #photoOf(name: string, checksum: number | undefined): Attempt | undefined {
    const data = this.#photos.get(name)?.find((photo) => crc32(photo) === checksum)
    return data === undefined ? undefined : { data }
  }

  /** The states in which a change may leave its name. An undelete restores any earlier photo. */
  #outcomesOf(change: Change): readonly (Buffer | undefined)[] {
    const photos = this.#photos.get(change.name) ?? []
    if (change.kind === 'undelete') return photos
    if (change.kind === 'delete' || change.ended) return [undefined]
    const data = Buffer.alloc(change.sizeBytes, `${++this.#generation} `)
    this.#photos.set(change.name, [...photos, data])
    return [data]
  }

  #ask(
    change: Change,
    data: Buffer | undefined,
  ): Promise<{ readonly version: bigint | undefined; readonly checksum?: number }> {
    const store = this.#store as Store
    if (change.kind === 'undelete') return store.undelete(change.name)
    if (change.kind === 'delete') return store.delete(change.name)
    if (data !== undefined) return store.put(change.name, sourceOf(data, this.#generation % 2 === 0))
    return store.put(change.name, Buffer.alloc(change.sizeBytes, 'ended '), {
      expiresAtMs: 1_000_000_000_000,
    })
  }

  #heal(): void {
    this.#disk.fails = () => false
    this.#disk.spaceLeftBytes = Number.POSITIVE_INFINITY
    this.#disk.shorten = (lengthBytes) => lengthBytes
    this.#troubled = false
  }

  #failAfter(after: number, only?: Parameters<FaultyDisk['fails']>[0]): void {
    let calls = 0
    this.#disk.fails = (operation) => (only === undefined || operation === only) && ++calls === after
    this.#troubled = true
  }

  async #restart(): Promise<void> {
    await this.#end()
    this.#store = await this.#open()
    await this.#look('after a start')
  }

  async #restartTwice({ ends, after, seed }: Restart): Promise<void> {
    await this.#end()
    if (ends === 'EIO') this.#failAfter(after)
    else if (ends !== undefined) this.#process.killAfter(after)
    if (ends === 'power cut') this.#cut = { seed }
    this.#store = await this.#open().catch((error: unknown) => {
      if (ends === undefined) throw error
      return undefined
    })
    this.#heal()
    await this.#restart()
  }

  /** Ends the process. After a power cut, the next process finds only what survived it. */
  async #end(): Promise<void> {
    await this.#store?.close()
    if (this.#process.killed && this.#cut !== undefined) {
      const path = this.#nextPath()
      const { seed } = this.#cut
      this.#mayBeTorn ||= this.#wasChanging && seed !== undefined
      this.#system.powerCut(path, seed === undefined ? undefined : new SeededRandom(seed))
      rmSync(this.#path, { recursive: true })
      this.#path = path
      this.#system = new LosingDisk(path, 'none', this.#disk)
    }
    this.#cut = undefined
    this.#wasChanging = false
    this.#process = new KillableFiles(this.#system)
    this.#failed = false
  }

  #open(): Promise<Store> {
    return Store.open({
      path: this.#path,
      files: this.#process,
      reserveBytes: 0,
      ...this.#maintenance,
      volumeBytesMax: 16 * 1024,
      onFatal: () => {
        this.#failed = true
      },
    })
  }

  async #look(when: string): Promise<void> {
    const store = this.#store as Store
    const problems = await problemsOf(store, this.#expected, when)
    if (problems.length > 0) throw new Error(problems.join('; '))
    if (this.#maintenance.nameIndex === true) await this.#compareListing(store, when)
  }

  async #compareListing(store: Store, when: string): Promise<void> {
    const scanned = new Set<string>()
    let listed: string[]
    try {
      for await (const { info } of store.scan()) scanned.add(info.name)
      listed = (await store.list()).map((entry) => ('name' in entry ? entry.name : entry.prefix))
    } catch (error) {
      // A listing writes the index logs.
      if (this.#process.killed) return
      throw error
    }
    const [found, wanted] = [listed.join(), [...scanned].sort().join()]
    if (found !== wanted) throw new Error(`${when}: the listing has ${found}, and the volumes ${wanted}`)
  }

  #nextPath(): string {
    const path = join(this.#base, `life ${++this.#lives}`)
    mkdirSync(path)
    return path
  }
}

/** They stay for a while, with all that a power cut may have left in them. */
function emptiedVolumes(path: string): ReadonlySet<number> {
  const file = join(path, 'retired.json')
  if (!existsSync(file)) return new Set()
  const { retired } = JSON.parse(readFileSync(file, 'utf8')) as { retired: object }
  return new Set(Object.keys(retired).map(Number))
}
