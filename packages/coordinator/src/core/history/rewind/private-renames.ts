// Finds the public objects that were withdrawn under another name. To the stores, a rename is a copy and a deletion. For example,
// shop/a.jpg is moved to archive/a.jpg and made private there. The history of shop/a.jpg then shows only a public photo that was deleted.
import { msOfVersion } from '@backpack/protocol'
import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import type { Photo } from '../../bucket/objects/bucket.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { isPublicObject } from '../../object-attributes.js'
import { readHistory } from '../versions/read-history.js'
import type { Change } from './rewind-source.js'

/** How long before the deletion a copy still counts as a rename. */
const renameMsMax = 3_600_000
const contentsMax = 1_000_000

/** It serves one rewind, one call at a time. It reads the changes of the whole bucket when it meets a public object that was deleted. */
export class PrivateRenames {
  readonly #scope: BucketWriteScope
  readonly #signal: AbortSignal | undefined
  /** When each content last arrived under a name where it is private, or was so at the end. */
  readonly #arrivalsMs = new Map<string, number>()
  readonly #namesMax: number
  #sinceMs = Infinity
  /** How much further back than needed the next reading goes. It grows, so that there are few readings. */
  #extraMs = 1
  /** All arrivals after this time are known. It stays above #sinceMs once a reading has reached a limit. */
  #knownSinceMs = Infinity

  constructor(scope: BucketWriteScope, signal: AbortSignal | undefined, objectsMax = Infinity) {
    this.#scope = scope
    this.#signal = signal
    this.#namesMax = objectsMax * scope.context.limits.renameSearchNamesMax
  }

  /** Sets `privateIfPublic` for such an object. Throws like readHistory(). */
  async mark(change: Change): Promise<Change> {
    const { earlier, versions = [] } = change
    if (typeof earlier === 'string' || !isPublicObject(bucketOf(this.#scope), earlier.photo)) return change
    const content = contentOf(earlier.photo)
    const at = versions.findIndex(({ photo }) => photo && contentOf(photo) === content)
    const [last, next] = [versions[at], versions[at - 1]]
    if (last === undefined || next?.isDeletion !== true || earlier.photo.sizeBytes === 0) return change
    const fromMs = Math.max(msOfVersion(last.version), next.writtenAtMs - renameMsMax)
    if (fromMs <= this.#sinceMs && this.#knownSinceMs === this.#sinceMs)
      await this.#read(fromMs - this.#extraMs)
    if ((this.#arrivalsMs.get(content) ?? 0) >= fromMs) return { ...change, privateIfPublic: 'withdrawn' }
    return fromMs > this.#knownSinceMs ? change : { ...change, privateIfPublic: 'unknown' }
  }

  async #read(sinceMs: number): Promise<void> {
    const bucket = bucketOf(this.#scope)
    this.#sinceMs = sinceMs
    this.#extraMs = Math.max(renameMsMax, 4 * this.#extraMs)
    let names = 0
    for await (const { versions } of await readHistory(this.#scope, {
      sinceMs,
      includesErased: true,
      signal: this.#signal,
    })) {
      if (++names > this.#namesMax || this.#arrivalsMs.size >= contentsMax) return
      const photos = versions.flatMap(({ photo }) => (photo ? [[contentOf(photo), photo] as const] : []))
      const newest = new Map(photos.toReversed())
      // The same content can arrive several times, with a deletion or other content in between.
      const arrivals = versions.flatMap(({ photo }, at) => {
        const before = versions[at + 1]?.photo
        if (photo === undefined || (before && contentOf(before) === contentOf(photo))) return []
        return [[contentOf(photo), photo] as const]
      })
      // A wipe reports many contents that arrived earlier. They must not use up the memory.
      for (const [content, { modifiedAtMs }] of arrivals)
        if (modifiedAtMs > sinceMs && !isPublicObject(bucket, newest.get(content)))
          this.#arrivalsMs.set(content, Math.max(modifiedAtMs, this.#arrivalsMs.get(content) ?? 0))
    }
    this.#knownSinceMs = sinceMs
  }
}

function contentOf({ checksum, sizeBytes }: Photo): string {
  return checksum + sizeBytes
}
