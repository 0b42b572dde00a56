// One compaction with a fault injected at a given system call, optionally during uploads and deletes, and the checks after it.
import { cpSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { checkDirectory } from '../../src/maintenance/check/check-directory.js'
import { type DiskFiles, Store, type StoreOptions } from '../../src/index.js'
import { ExpectedBlobs, observe, type Observed, problemsOf } from '../helpers/expected-blobs.js'
import { KillableFiles } from '../helpers/killable-files.js'
import { LosingDisk } from '../helpers/losing-disk.js'
import { FaultyDisk } from '../helpers/faulty-disk.js'

export const faults = ['EIO', 'ENOSPC', 'short write', 'kill', 'power cut'] as const
export type Fault = (typeof faults)[number]

type Operation = Parameters<FaultyDisk['fails']>[0]

/** The system calls at which a fault can make a difference. */
const meets: Readonly<Record<Fault, (operation: Operation) => boolean>> = {
  EIO: () => true,
  ENOSPC: (operation) => operation === 'write',
  'short write': (operation) => operation === 'write',
  kill: (operation) => operation !== 'read',
  'power cut': (operation) => operation !== 'read',
}

const nameCount = 50
const largeName = 'film.mp4'

export interface CompactionRoundsOptions {
  readonly base: string
  readonly random: SeededRandom
  readonly store?: Pick<StoreOptions, 'keyMap' | 'durability'>
}

export class CompactionRounds {
  readonly #options: CompactionRoundsOptions
  readonly #filled: string
  #observed: ReadonlyMap<string, Observed> = new Map()
  #rounds = 0
  /** Compactions that the fault aborted, and those that succeeded despite it. */
  readonly ends = { failed: 0, done: 0 }
  /** Uploads and deletes concurrent with the compactions. */
  acknowledgements = 0

  constructor(options: CompactionRoundsOptions) {
    this.#options = options
    this.#filled = join(options.base, 'filled')
  }

  /** Fills the store with which every round begins. Returns at how many system calls of its compaction each fault can occur. */
  async fill(): Promise<Readonly<Record<Fault, number>>> {
    const { random } = this.#options
    const store = await this.#open(this.#filled)
    await store.put(largeName, random.bytes(1_100_000))
    await store.put('older film.mp4', random.bytes(1_100_000))
    await store.delete('older film.mp4')
    for (let step = 0; step < 200; step++) {
      const name = `photo ${random.between(1, nameCount)}`
      if (random.chance(0.2)) await store.delete(name)
      else if (random.chance(0.1))
        await store.put(name, random.bytes(900), { expiresAtMs: 1_000_000_000_000 })
      else await store.put(name, random.bytes(random.between(0, 4_000)))
    }
    const names = Array.from({ length: nameCount }, (_, at) => `photo ${at + 1}`)
    this.#observed = await observe(store, [...names, largeName, 'older film.mp4'])
    await store.close()
    const calls = { EIO: 0, ENOSPC: 0, 'short write': 0, kill: 0, 'power cut': 0 }
    const disk = new FaultyDisk()
    const path = this.#copy()
    const counted = await this.#open(path, disk)
    disk.fails = (operation) => {
      for (const fault of faults) if (meets[fault](operation)) calls[fault]++
      return false
    }
    await counted.compact({ garbageRatioMin: 0.01 })
    await counted.close()
    return calls
  }

  /** Returns what was lost, came back or could not be repaired; nothing when all is well. */
  async run(fault: Fault, atCall: number, { besideOthers }: { besideOthers: boolean }): Promise<string[]> {
    const expected = new ExpectedBlobs()
    expected.settle(this.#observed)
    let path = this.#copy()
    const losing = new LosingDisk(path)
    const killable = new KillableFiles(fault === 'power cut' ? losing : new FaultyDisk())
    const disk = new FaultyDisk(killable)
    const store = await this.#open(path, disk)
    this.#prepare(fault, atCall, disk, killable)
    let busy = besideOthers
    const working = this.#work(store, expected, () => busy && !killable.killed)
    const compacted = await store.compact({ garbageRatioMin: 0.01 }).then(
      () => true,
      () => false,
    )
    this.ends[compacted ? 'done' : 'failed']++
    busy = false
    await working
    // The compaction may have taken fewer calls than expected.
    if (fault === 'kill' || fault === 'power cut') killable.killAfter(0)
    const problems: string[] = []
    if (!killable.killed) {
      disk.fails = () => false
      disk.shorten = (lengthBytes) => lengthBytes
      disk.spaceLeftBytes = Number.POSITIVE_INFINITY
      problems.push(...(await problemsOf(store, expected, 'in the same process')))
      if (store.ready()) await store.compact({ garbageRatioMin: 0.01 })
      problems.push(...(await problemsOf(store, expected, 'after another compaction')))
    }
    await store.close()
    if (fault === 'power cut') {
      const after = this.#nextPath()
      losing.powerCut(after, this.#options.random.chance(0.3) ? undefined : this.#options.random)
      rmSync(path, { recursive: true })
      path = after
    }
    problems.push(...(await this.#reopen(path, expected)))
    rmSync(path, { recursive: true })
    return problems
  }

  #prepare(fault: Fault, atCall: number, disk: FaultyDisk, killable: KillableFiles): void {
    if (fault === 'kill' || fault === 'power cut') {
      killable.killAfter(atCall)
      return
    }
    const { random } = this.#options
    if (fault === 'short write') disk.shorten = (lengthBytes) => random.between(1, lengthBytes)
    let calls = 0
    disk.fails = (operation) => {
      if (!meets[fault](operation) || ++calls !== atCall) return false
      if (fault === 'EIO') return true
      // A part of the next write still fits.
      disk.spaceLeftBytes = fault === 'ENOSPC' ? 0 : random.between(1, 3_000)
      return false
    }
  }

  async #work(store: Store, expected: ExpectedBlobs, goesOn: () => boolean): Promise<void> {
    const { random } = this.#options
    while (goesOn()) {
      const name = `photo ${random.between(1, nameCount)}`
      const data = random.chance(0.3) ? undefined : random.bytes(random.between(1, 500))
      const attempt = expected.begin(name, data)
      try {
        const { version } = await (data === undefined ? store.delete(name) : store.put(name, data))
        if (!goesOn()) return
        if (version === undefined) expected.drop(name, attempt)
        else expected.acknowledge(name, attempt, version)
        this.acknowledgements++
      } catch {
        // It may or may not be stored. The next operation on the name decides.
      }
    }
  }

  async #reopen(path: string, expected: ExpectedBlobs): Promise<string[]> {
    const problems: string[] = []
    for (const when of ['after a restart', 'after the next restart']) {
      const store = await this.#open(path)
      problems.push(...(await problemsOf(store, expected, when)))
      const { volumes } = await store.compact({ garbageRatioMin: 0.01 })
      for (const { outcome } of volumes) if (outcome !== 'removed') problems.push(`${when}: ${outcome}`)
      problems.push(...(await problemsOf(store, expected, `${when} and a compaction`)))
      await store.close()
    }
    const { clean, problems: found } = await checkDirectory(path)
    return clean ? problems : [...problems, `the checker finds ${JSON.stringify(found)}`]
  }

  #open(path: string, files?: DiskFiles): Promise<Store> {
    const options = {
      reserveBytes: 0,
      compactGraceMs: 0,
      volumeBytesMax: 48 * 1024,
      flushIntervalMs: 10,
      ...this.#options.store,
    }
    return Store.open({ path, ...options, ...(files !== undefined && { files }) })
  }

  #copy(): string {
    const path = this.#nextPath()
    cpSync(this.#filled, path, { recursive: true })
    return path
  }

  #nextPath(): string {
    const path = join(this.#options.base, `round ${++this.#rounds}`)
    mkdirSync(path)
    return path
  }
}
