// One store with a fault injected at a given system call of an erasure, during uploads and deletes, and the checks after it.
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { until } from '@backpack/test-cluster/until'
import { checkDirectory } from '../../src/maintenance/check/check-directory.js'
import { Store, type StoreOptions } from '../../src/index.js'
import { ExpectedBlobs, observe, type Observed } from '../helpers/expected-blobs.js'
import { KillableFiles } from '../helpers/killable-files.js'
import { LosingDisk } from '../helpers/losing-disk.js'
import { FaultyDisk } from '../helpers/faulty-disk.js'
import { volumePath } from '../helpers/volume-on-disk.js'

export const faults = ['EIO', 'ENOSPC', 'short write', 'kill', 'power cut'] as const
export type Fault = (typeof faults)[number]

const nameCount = 30
const names = [...Array.from({ length: nameCount }, (_, at) => `photo ${at + 1}`), 'film', 'older film']
const secretPattern = /SECRET (\d+) /g
const erasing = { eraseAfterMs: 1 }

export interface ErasureRoundsOptions {
  readonly base: string
  readonly random: SeededRandom
  readonly store?: Pick<StoreOptions, 'keyMap' | 'durability'>
}

export class ErasureRounds {
  readonly #options: ErasureRoundsOptions
  readonly #filled: string
  #observed: ReadonlyMap<string, Observed> = new Map()
  #rounds = 0
  #secrets = 0

  constructor(options: ErasureRoundsOptions) {
    this.#options = options
    this.#filled = join(options.base, 'filled')
  }

  /** Fills the store with which every round begins. Returns how many system calls it takes to erase its garbage. */
  async fill(): Promise<number> {
    const { random } = this.#options
    const store = await this.#open(this.#filled)
    await store.put('film', this.#secret(1_100_000))
    await store.put('older film', this.#secret(1_100_000))
    await store.delete('older film')
    for (let step = 0; step < 120; step++) {
      const name = `photo ${random.between(1, nameCount)}`
      // The header carries the same secret as the data, which is made next.
      const headers = { 'x-amz-meta-of': `SECRET ${this.#secrets + 1} header` }
      const options = { contentType: 'image/png', headers }
      if (random.chance(0.2)) await store.delete(name)
      else if (random.chance(0.1))
        await store.put(name, this.#secret(900), { expiresAtMs: 1_000_000_000_000 })
      else await store.put(name, this.#secret(random.between(0, 4_000)), random.chance(0.5) ? options : {})
    }
    this.#observed = await observe(store, names)
    await store.close()
    let calls = 0
    const disk = new FaultyDisk()
    const path = this.#copy()
    const counted = await this.#open(path, { ...erasing, files: disk })
    disk.fails = () => ++calls < 0
    await until(async () => (await oldBytesOf(counted, path, '')).length === 0, 'all is erased')
    await counted.close()
    return calls
  }

  /** Returns what was lost, came back, was left or looks like damage; nothing when all is well. */
  async run(fault: Fault, atCall: number): Promise<string[]> {
    const expected = new ExpectedBlobs()
    expected.settle(this.#observed)
    let path = this.#copy()
    const losing = new LosingDisk(path)
    const killable = new KillableFiles(fault === 'power cut' ? losing : new FaultyDisk())
    const disk = new FaultyDisk(killable)
    const store = await this.#open(path, { ...erasing, files: disk })
    let calls = 0
    this.#prepare(fault, atCall, disk, killable, () => ++calls)
    let busy = true
    const working = this.#work(store, expected, () => busy && !killable.killed)
    const isDeadly = fault === 'kill' || fault === 'power cut'
    await until(() => (isDeadly ? killable.killed : calls >= atCall), 'the fault came')
    busy = false
    await working
    const problems: string[] = []
    if (!killable.killed) {
      disk.fails = () => false
      disk.shorten = (lengthBytes) => lengthBytes
      disk.spaceLeftBytes = Number.POSITIVE_INFINITY
      problems.push(...(await problemsOf(store, expected, 'in the same process')))
      problems.push(...(await oldBytesOf(store, path, 'in the same process')))
      problems.push(...(await problemsOf(store, expected, 'after all was erased')))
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

  #prepare(
    fault: Fault,
    atCall: number,
    disk: FaultyDisk,
    killable: KillableFiles,
    count: () => number,
  ): void {
    const { random } = this.#options
    if (fault === 'kill' || fault === 'power cut') killable.killAfter(atCall)
    if (fault === 'short write') disk.shorten = (lengthBytes) => random.between(1, lengthBytes)
    disk.fails = () => {
      if (count() !== atCall) return false
      // A part of the next write still fits.
      if (fault === 'ENOSPC') disk.spaceLeftBytes = random.between(0, 3_000)
      return fault === 'EIO'
    }
  }

  async #work(store: Store, expected: ExpectedBlobs, goesOn: () => boolean): Promise<void> {
    const { random } = this.#options
    while (goesOn()) {
      const name = `photo ${random.between(1, nameCount)}`
      const data = random.chance(0.3) ? undefined : this.#secret(random.between(1, 500))
      const attempt = expected.begin(name, data)
      try {
        const { version } = await (data === undefined ? store.delete(name) : store.put(name, data))
        if (!goesOn()) return
        if (version === undefined) expected.drop(name, attempt)
        else expected.acknowledge(name, attempt, version)
      } catch {
        // It may or may not be stored. The next operation on the name decides.
      }
    }
  }

  async #reopen(path: string, expected: ExpectedBlobs): Promise<string[]> {
    const problems = await this.#newDamageIn(path)
    const store = await this.#open(path)
    problems.push(...(await problemsOf(store, expected, 'after a restart')))
    await store.close()
    const again = await this.#open(path, erasing)
    problems.push(...(await oldBytesOf(again, path, 'after the next restart')))
    problems.push(...(await problemsOf(again, expected, 'after the next restart')))
    await again.close()
    const { clean, ...found } = await checkDirectory(path)
    if (!clean) problems.push(`at the end: ${JSON.stringify(found)}`)
    for (const file of readdirSync(join(path, 'volumes')))
      if (file.endsWith('.index')) rmSync(join(path, 'volumes', file))
    const rebuilt = await this.#open(path)
    problems.push(...(await problemsOf(rebuilt, expected, 'with new index logs')))
    await rebuilt.close()
    return problems
  }

  /** A power cut may damage what was being written. What was there before must be intact, or erased. */
  async #newDamageIn(path: string): Promise<string[]> {
    const { volumes } = await checkDirectory(path)
    return volumes.flatMap(({ volumeId, damage }) => {
      const before = statSync(volumePath(this.#filled, volumeId), { throwIfNoEntry: false })?.size ?? 0
      const inside = damage.filter(({ offsetBytes }) => offsetBytes < before)
      return inside.map((region) => `before a restart: volume ${volumeId}: ${JSON.stringify(region)}`)
    })
  }

  #secret(lengthBytes: number): Buffer {
    return Buffer.concat([Buffer.from(`SECRET ${++this.#secrets} `), this.#options.random.bytes(lengthBytes)])
  }

  #open(path: string, more: Partial<StoreOptions> = {}): Promise<Store> {
    return Store.open({
      path,
      ...{ reserveBytes: 0, volumeBytesMax: 48 * 1024, flushIntervalMs: 10, compactGraceMs: 0 },
      ...this.#options.store,
      ...more,
    })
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

/** The secrets on the disk that no present photo has. */
function forgottenIn(path: string, observed: ReadonlyMap<string, Observed>): string[] {
  const present = new Set([...observed.values()].map(({ data }) => secretOf(data)))
  const found = readdirSync(path, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile())
    .flatMap((file) => {
      const text = readFileSync(join(file.parentPath, file.name), 'latin1')
      return [...text.matchAll(secretPattern)].map(([, secret = '']) => `${file.name}: ${secret}`)
    })
  return found.filter((secret) => !present.has(secret.split(': ')[1]))
}

function secretOf(data: Buffer | undefined): string | undefined {
  return /^SECRET (\d+) /.exec(data?.toString('latin1', 0, 20) ?? '')?.[1]
}

async function oldBytesOf(store: Store, path: string, when: string): Promise<string[]> {
  const observed = await observe(store, names)
  let left: string[] = []
  const isGone = async () => {
    left = forgottenIn(path, observed)
    // A search reads every file, so it leaves the store time to erase before the next one.
    if (left.length > 0) await delay(50)
    return left.length === 0
  }
  return until(isGone, 'all is erased').then(
    () => [],
    () => [`${when}: ${left.join()} are left`],
  )
}

/** The store's wrong responses. From then on, its responses must not change. */
async function problemsOf(store: Store, expected: ExpectedBlobs, when: string): Promise<string[]> {
  const observed = await observe(store, names)
  const problems = [...observed].flatMap(([name, seen]) => expected.problemWith(name, seen) ?? [])
  expected.settle(observed)
  return problems.map((problem) => `${when}: ${problem}`)
}
