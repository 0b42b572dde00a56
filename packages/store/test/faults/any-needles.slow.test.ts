// Any sequence of uploads, deletions, compactions and needles of a newer release, with restarts and lost index logs, against a simple model.
import { readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom, type SeededRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { checkDirectory } from '../../src/maintenance/check/check-directory.js'
import { type PutOptions, Store } from '../../src/index.js'
import { decodeSuperblock } from '../../src/engine/volume/superblock.js'
import { skipDirectoryLocks } from '../helpers/skip-directory-locks.js'
import { storeOfFormat1 } from '../helpers/store-of-format-1.js'
import { unsyncedFiles } from '../helpers/unsynced-files.js'
import { appendNeedle } from '../helpers/volume-on-disk.js'

skipDirectoryLocks()

/** The state of the newest needle of a name. */
interface Newest {
  readonly kind: 'photo' | 'ended' | 'deleted' | 'newer release'
  /** At least that of the needle. */
  readonly version: bigint
  readonly data?: Buffer | undefined
  readonly options?: PutOptions
}

const names = ['a', 'pets/cat.jpg', 'gone.jpg', 'ein Bär ☀.jpg', 'n'.repeat(1024)]
const past = Date.UTC(2001, 0, 1)
const future = Date.UTC(2100, 0, 1)

class Round {
  readonly #random: SeededRandom
  readonly #path: string
  readonly #model = new Map<string, Newest>()
  readonly #inNamespaces = new Set<string>()
  #forged = 0
  #store: Store | undefined

  constructor(random: SeededRandom) {
    this.#random = random
    if (random.chance(0.5)) {
      this.#path = join(temporaryDirectory(), 'store')
      return
    }
    const { path, contents } = storeOfFormat1()
    this.#path = path
    const version = BigInt(Date.UTC(2027, 0, 1)) << 16n
    for (const [name, data] of contents)
      this.#model.set(name, { kind: data === undefined ? 'deleted' : 'photo', version, data })
  }

  async run(steps: number): Promise<void> {
    await this.#open()
    for (let step = 0; step < steps; step++) {
      const work = this.#random.pick(['put', 'put', 'put', 'put', 'delete', 'restart', 'compact'] as const)
      if (work === 'put') await this.#put()
      else if (work === 'delete') await this.#delete()
      else if (work === 'compact') await this.#compact()
      else await this.#restart()
    }
    await this.#restart()
    await this.#store?.close()
    const report = await checkDirectory(this.#path)
    expect(report.clean).toBe(true)
    // Compaction removes those that were replaced.
    const kept = report.volumes.reduce((sum, { newerNeedles }) => sum + newerNeedles, 0)
    const current = [...this.#model.values()].filter(({ kind }) => kind === 'newer release').length
    expect(kept).toBeLessThanOrEqual(this.#forged)
    expect(kept).toBeGreaterThanOrEqual(current + this.#inNamespaces.size)
  }

  async #open(): Promise<void> {
    const options = { reserveBytes: 0, compactGraceMs: 0, volumeBytesMax: 16 * 1024, files: unsyncedFiles }
    this.#store = await Store.open({ path: this.#path, ...options })
  }

  async #put(): Promise<void> {
    const random = this.#random
    const name = random.pick(names)
    const data = random.chance(0.03) ? Buffer.alloc(1_050_000, name) : random.bytes(random.between(0, 900))
    const options: PutOptions = {
      contentType: random.pick([undefined, 'image/png']),
      headers: random.pick([undefined, { 'cache-control': 'max-age=5', 'x-amz-meta-by': 'Zo\u00eb' }]),
      expiresAtMs: random.pick([undefined, undefined, future, past]),
    }
    const { version } = (await this.#store?.put(name, data, options)) ?? { version: 0n }
    const kind = options.expiresAtMs === past ? 'ended' : 'photo'
    this.#model.set(name, { kind, version, data, options })
  }

  async #delete(): Promise<void> {
    const name = this.#random.pick(names)
    const present = this.#model.get(name)
    const live = present?.kind === 'photo' || present?.kind === 'newer release'
    const result = await this.#store?.delete(name)
    expect(result?.outcome).toBe(live ? 'deleted' : present === undefined ? 'missing' : 'gone')
    if (live) this.#model.set(name, { kind: 'deleted', version: result?.version ?? 0n })
  }

  async #compact(): Promise<void> {
    const garbageRatioMin = this.#random.pick([0.01, 0.5])
    const { volumes } = (await this.#store?.compact({ garbageRatioMin })) ?? { volumes: [] }
    for (const { outcome } of volumes) expect(outcome).toBe('removed')
    await this.#expectModel()
  }

  /** Compares everything before and after a restart, before which a newer release may have written a needle. */
  async #restart(): Promise<void> {
    await this.#expectModel()
    await this.#store?.close()
    const volumes = join(this.#path, 'volumes')
    const files = readdirSync(volumes).map((file) => join(volumes, file))
    if (this.#random.chance(0.7)) this.#forge(files.filter((file) => file.endsWith('.volume')))
    for (const file of files) if (file.endsWith('.index') && this.#random.chance(0.3)) rmSync(file)
    await this.#open()
    await this.#expectModel()
  }

  /** Appends a needle that only a newer release can serve to one of the volumes. */
  #forge(volumes: readonly string[]): void {
    const random = this.#random
    const volume = volumes.length === 0 ? undefined : random.pick(volumes)
    if (volume === undefined || decodeSuperblock(readFileSync(volume))?.format !== 2) return
    const name = random.pick(names)
    const present = this.#model.get(name)
    const wins = present === undefined || random.chance(0.7)
    const version = wins ? (present?.version ?? BigInt(Date.now()) << 16n) + 65_536n : 1n
    const how = random.pick([
      // This release knows the lower kinds.
      { kind: random.between(5, 62) },
      { metadata: '!sealed: yes\r\n' },
      { namespace: 'x' },
    ])
    const stored = how.namespace === undefined ? name : `${how.namespace}\0${name}`
    const data = random.bytes(random.between(0, 300))
    const metadata = Buffer.from(how.metadata ?? '')
    appendNeedle(volume, data, { name: Buffer.from(stored), metadata, kind: how.kind ?? 0, version })
    this.#forged++
    if (how.namespace !== undefined) this.#inNamespaces.add(stored)
    else if (wins) this.#model.set(name, { kind: 'newer release', version })
  }

  async #expectModel(): Promise<void> {
    const store = this.#store
    if (store === undefined) throw new Error('The store is not open')
    const live: string[] = []
    for (const [name, { kind, data, options }] of this.#model) {
      if (kind === 'newer release') {
        for (const withData of [true, false])
          expect((await thrownBy(store.openBlob(name, { withData }))).code).toBe('FORMAT_UNKNOWN')
        continue
      }
      const blob = await store.get(name)
      expect(blob?.data.equals(data as Buffer), name).toBe(kind === 'photo' ? true : undefined)
      if (kind !== 'photo') expect((await store.openBlob(name))?.deleted).toBe(true)
      else live.push(name)
      if (options !== undefined && blob !== undefined) {
        const { contentType, headers, expiresAtMs } = blob.info
        expect({ contentType, headers, expiresAtMs }).toEqual(options)
      }
    }
    for (const withData of [true, false]) {
      const listed: string[] = []
      for await (const { info } of store.scan({ withData })) listed.push(info.name)
      expect(listed.sort()).toEqual(live.sort())
    }
    let inDigest = 0
    for await (const { live: sum, tombstones } of store.digest({ beforeMs: 2 ** 41 }))
      inDigest += sum.count + tombstones.count
    expect(inDigest).toBe(this.#model.size + this.#inNamespaces.size)
  }
}

test('photos, deletions and needles of a newer release are unchanged after any restart', async () => {
  const random = printedRandom('any needles')
  const rounds = faultCount('rounds', { short: 6, full: 200 })
  for (let round = 0; round < rounds; round++) await new Round(random).run(25)
})
