// Changes a bucket at random, remembers its state after each change, and compares rewinds with those states.
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { until } from '@backpack/test-cluster/until'
import { hash } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { isDeepStrictEqual } from 'node:util'
import { expect } from 'vitest'
import type { RewindCallbacks, RewindOptions } from '../../../src/core/bucket/objects/rewind-types.js'
import type { CoreBucket } from '../../../src/core/core.js'
import { s3EtagOf, s3ListedAtMs } from '../../../src/core/object-attributes.js'

interface ObjectState {
  readonly sha256: string
  readonly etag: string
  readonly modifiedAtMs: number
  readonly contentType: string
  readonly headers: Readonly<Record<string, string>>
  readonly tags: Readonly<Record<string, string>>
}

/** The objects of the bucket at one time. */
export interface Moment {
  readonly atMs: number
  readonly objects: ReadonlyMap<string, ObjectState>
}

export interface Rewind extends Pick<RewindOptions, 'prefix' | 'deleteNewer'> {
  readonly to: Moment
}

const names = ['a/', 'a/b/', 'ü/', ''].flatMap((folder) => ['1', '2', '20', 'a'].map((name) => folder + name))
const prefixes = [undefined, undefined, undefined, 'a', 'a/', 'a/b/', 'ü/2']

export class ReferenceBucket {
  /** What has happened, so that the test can tell whether it has covered every case. */
  readonly counts = new Map<string, number>()
  readonly #photos: () => CoreBucket
  readonly #random: SeededRandom
  readonly #objects = new Map<string, ObjectState>()
  readonly #moments: Moment[] = []

  constructor(photos: () => CoreBucket, random: SeededRandom) {
    this.#photos = photos
    this.#random = random
  }

  /** Records the present state under a millisecond in which nothing is written. */
  async mark(): Promise<Moment> {
    const atMs = Date.now() + 1
    await until(() => Date.now() > atMs, 'the millisecond is over')
    const moment = { atMs, objects: new Map(this.#objects) }
    this.#moments.push(moment)
    return moment
  }

  async change(count: number): Promise<void> {
    for (let done = 0; done < count; done++) {
      const name = this.#random.pick(names)
      const present = this.#objects.get(name)
      const draw = this.#random.next()
      if (present !== undefined && draw < 0.3) {
        expect(await this.#photos().delete(name)).toBe(true)
        this.#objects.delete(name)
      } else if (present !== undefined && draw < 0.5) {
        const tags = this.#randomTags()
        expect(await this.#photos().retag(name, { tags })).toBe(true)
        this.#objects.set(name, { ...present, tags })
      } else await this.#upload(name)
      await this.mark()
    }
  }

  /** To any earlier moment, or to one from `fromMs` on. */
  randomRewind(fromMs = 0): Rewind {
    const moments = this.#moments.filter(({ atMs }) => atMs >= fromMs)
    const [to, prefix] = [this.#random.pick(moments), this.#random.pick(prefixes)]
    return { to, prefix, deleteNewer: this.#random.chance(0.4) }
  }

  /** Of the whole bucket, to a moment shortly before `untilMs`. A bound that is too early shows there. */
  rewindBefore(untilMs: number): Rewind {
    return { to: this.#random.pick(this.#moments.filter(({ atMs }) => atMs < untilMs).slice(-60)) }
  }

  /**
   * Runs a rewind, and compares every object and every reported outcome with the reference. `isCertain`: the history must be complete
   * at that time. `isRepeated`: an interrupted rewind has done a part of the work.
   */
  async rewind(
    { to, prefix = '', deleteNewer }: Rewind,
    {
      isCertain,
      isRepeated = false,
      onProgress,
    }: { isCertain: boolean; isRepeated?: boolean } & RewindCallbacks,
  ): Promise<void> {
    const what = `rewind of "${prefix}" to moment ${this.#moments.indexOf(to)} of ${this.#moments.length}`
    const outcomes = new Map<string, string>()
    const onObject: RewindOptions['onObject'] = ({ name, outcome }) => outcomes.set(name, outcome)
    try {
      const report = await this.#photos().rewind({ toMs: to.atMs, prefix, deleteNewer, onObject, onProgress })
      if (isCertain) expect(report.completeSinceMs, what).toBeLessThanOrEqual(to.atMs)
    } catch (error) {
      if (isCertain || (error as { code?: string }).code !== 'HISTORY_INCOMPLETE') throw error
      this.#count('refused')
      return this.#compare(`refused ${what}`)
    }
    const expected = new Map<string, string>()
    for (const name of names.filter((each) => each.startsWith(prefix))) {
      const [present, earlier] = [this.#objects.get(name), to.objects.get(name)]
      // A store that has only the retagged version dates it by its upload (docs/reference/retention.md).
      if (!isCertain && !outcomes.has(name) && differsInTagsOnly(present, earlier)) {
        this.#count('overlooked tags')
        continue
      }
      const isUnknown = !isCertain && outcomes.get(name) === 'unknown'
      const outcome = isUnknown ? 'unknown' : outcomeOf(present, earlier, deleteNewer === true)
      if (outcome === undefined) continue
      expected.set(name, outcome)
      this.#count(outcome)
      if (outcome === 'deleted') this.#objects.delete(name)
      else if (earlier !== undefined && !isUnknown) this.#objects.set(name, earlier)
      if (!isUnknown && earlier?.etag.includes('-') === true) this.#count('multipart')
    }
    await this.#compare(what)
    if (!isRepeated) expect(outcomes, what).toEqual(expected)
    await this.mark()
  }

  async #compare(what: string): Promise<void> {
    const found = await Promise.all(names.map(async (name) => [name, await this.#read(name)] as const))
    expect(Object.fromEntries(found), what).toEqual(Object.fromEntries(this.#objects))
    const { photos } = await this.#photos().list()
    expect(photos.map(({ name }) => name).sort(), what).toEqual([...this.#objects.keys()].sort())
  }

  async #read(name: string): Promise<ObjectState | undefined> {
    const open = await this.#photos().open(name)
    if (open === undefined) return undefined
    const { photo, body } = open
    return {
      sha256: hash('sha256', await buffer(body)),
      etag: s3EtagOf(photo),
      modifiedAtMs: s3ListedAtMs(photo),
      contentType: photo.contentType,
      headers: { ...photo.headers },
      tags: { ...photo.attributes?.tags },
    }
  }

  async #upload(name: string): Promise<void> {
    const [random, photos] = [this.#random, this.#photos()]
    const partCount = random.chance(0.25) ? random.between(1, 3) : 0
    const parts = Array.from({ length: partCount || 1 }, () => random.bytes(random.between(8, 3_000)))
    const contentType = random.pick(['image/jpeg', 'image/png'])
    const headers = random.chance(0.7) ? { 'x-amz-meta-camera': String(random.between(0, 999)) } : {}
    const tags = this.#randomTags()
    const options = { contentType, headers, attributes: { tags } }
    const bytes = Buffer.concat(parts)
    const shardBefore = (await photos.head(name))?.shardId
    const putParts = async () => {
      const upload = await photos.uploads.begin(name, options)
      const put = (part: Buffer, at: number) => photos.uploads.putPart({ ...upload, number: at + 1 }, part)
      return photos.uploads.complete(upload, await Promise.all(parts.map(put)))
    }
    const stored = await (partCount === 0 ? photos.put(name, bytes, options) : putParts())
    const [modifiedAtMs, shardId] = [s3ListedAtMs(stored), stored.shardId]
    if (shardBefore !== undefined && shardBefore !== shardId) this.#count('moved')
    const md5s = Buffer.concat(parts.map((part) => hash('md5', part, 'buffer')))
    const etag = partCount === 0 ? `"${hash('md5', bytes)}"` : `"${hash('md5', md5s)}-${partCount}"`
    this.#objects.set(name, { sha256: hash('sha256', bytes), etag, modifiedAtMs, contentType, headers, tags })
  }

  #randomTags(): Record<string, string> {
    return this.#random.chance(0.3) ? {} : { album: String(this.#random.between(1, 4)) }
  }

  #count(what: string): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1)
  }
}

/** Undefined if the rewind has nothing to report. */
function outcomeOf(present: ObjectState | undefined, earlier: ObjectState | undefined, deleteNewer: boolean) {
  if (isDeepStrictEqual(present, earlier)) return undefined
  if (earlier === undefined) return deleteNewer ? 'deleted' : 'newer'
  return present === undefined ? 'restored' : 'reverted'
}

function differsInTagsOnly(present: ObjectState | undefined, earlier: ObjectState | undefined) {
  if (present === undefined || earlier === undefined || isDeepStrictEqual(present, earlier)) return false
  return isDeepStrictEqual({ ...present, tags: earlier.tags }, earlier)
}
