// Counts the current needles and their bytes for each bucket. The opening of the store supplies the count, and every write updates it.
// See docs/design/quotas.md.
import { type BucketFigures, namespaceInName } from '@backpack/protocol'
import type { KeyMap, Publication } from './key-map/key-map.js'
import type { LoadedNeedle } from './key-map/table-load.js'

const hyphen = 0x2d
/** Most names have the scope of one of the last few. */
const recentMax = 8
/** An expiry is rounded up by this part of its needle's lifetime at most, which bounds the number of distinct times. */
const expirySteps = 2_048
const stepSecondsMin = 32
/** A clock that is set back by up to this lets expired needles count again. */
const keptSeconds = 86_400

interface Tally {
  needles: number
  bytes: number
}

/** The needles whose names begin alike, such as with `-/b/photos/`. It is plain data, so that another thread can send it. */
interface Scope extends Tally {
  readonly prefix: Uint8Array
  readonly namespace: string
  /** The needles that expire are here instead, by their rounded time in seconds. */
  readonly expiring: Map<number, Tally>
}

export interface SizeValues {
  readonly scopes: Map<string, Scope>
  readonly fromSeconds: number
}

type SizedNeedle = Pick<LoadedNeedle, 'tombstone' | 'dataLength' | 'expirySeconds' | 'versionHigh'>

export class BucketSizes {
  #scopes = new Map<string, Scope>()
  /** Needles that have expired by then do not count, whatever the clock says later. */
  #fromSeconds = Date.now() / 1000
  readonly #recent: Scope[] = []

  get values(): SizeValues {
    return { scopes: this.#scopes, fromSeconds: this.#fromSeconds }
  }

  /** Call it instead of any add(). */
  adopt({ scopes, fromSeconds }: SizeValues): void {
    this.#scopes = scopes
    this.#fromSeconds = fromSeconds
  }

  /** Adds a needle, or subtracts it. Its name is in `bytes`, from `start` to `end`. */
  add(bytes: Buffer, start: number, end: number, needle: SizedNeedle, sign: 1 | -1): void {
    if (bytes[start] !== hyphen || needle.tombstone) return
    const scope = this.#scopeOf(bytes, start, end)
    if (scope === undefined) return
    let tally: Tally = scope
    if (needle.expirySeconds !== 0) {
      const endSeconds = roundedExpiryOf(needle)
      if (endSeconds <= this.#fromSeconds) return
      tally = scope.expiring.get(endSeconds) ?? { needles: 0, bytes: 0 }
      scope.expiring.set(endSeconds, tally)
    }
    tally.needles += sign
    tally.bytes += sign * needle.dataLength
  }

  /** For the writers of uploads and deletes. Compaction changes no figure. */
  watch(keyMap: Pick<KeyMap, 'publish'>): Pick<KeyMap, 'publish'> {
    return {
      publish: (publications, position) => {
        for (const publication of publications) this.#note(publication)
        return keyMap.publish(publications, position)
      },
    }
  }

  /** By namespace. */
  report(): Record<string, BucketFigures> {
    const nowSeconds = Date.now() / 1000
    this.#fromSeconds = Math.max(this.#fromSeconds, nowSeconds - keptSeconds)
    const figures = new Map<string, [number, number, number, number]>()
    for (const [prefix, scope] of this.#scopes) {
      const { needles, bytes } = this.#totalOf(scope, nowSeconds)
      if (needles <= 0) continue
      const own = figures.get(scope.namespace) ?? [0, 0, 0, 0]
      figures.set(scope.namespace, own)
      if (prefix.startsWith('-/b/')) own.splice(0, 2, needles, bytes)
      else if (prefix.startsWith('-/p/')) own[2] = bytes
      else if (prefix.startsWith('-/u/')) own[3] = needles
    }
    return Object.fromEntries(figures)
  }

  #totalOf({ needles, bytes, expiring }: Scope, nowSeconds: number): Tally {
    for (const [endSeconds, tally] of expiring) {
      if (endSeconds <= this.#fromSeconds || tally.needles === 0) expiring.delete(endSeconds)
      else if (endSeconds > nowSeconds) {
        needles += tally.needles
        bytes += tally.bytes
      }
    }
    return { needles, bytes: Math.max(0, bytes) }
  }

  #note({ name, entry, version, dataLength = 0, expirySeconds = 0, replaced }: Publication): void {
    if (name[0] !== hyphen) return
    const added = {
      tombstone: entry.tombstone,
      dataLength,
      expirySeconds,
      versionHigh: Number(version >> 32n),
    }
    this.add(name, 0, name.length, added, 1)
    if (replaced === undefined) return
    const { tombstone, version: before } = replaced.rank
    this.add(name, 0, name.length, { ...replaced, tombstone, versionHigh: Number(before >> 32n) }, -1)
  }

  #scopeOf(bytes: Buffer, start: number, end: number): Scope | undefined {
    for (const scope of this.#recent) if (beginsWith(bytes, start, end, scope.prefix)) return scope
    const namespace = namespaceInName(bytes.toString('utf8', start, end))
    if (namespace === undefined) return undefined
    const text = `${bytes.toString('latin1', start, start + 4)}${namespace}/`
    let scope = this.#scopes.get(text)
    if (scope === undefined) {
      scope = { prefix: new TextEncoder().encode(text), namespace, needles: 0, bytes: 0, expiring: new Map() }
      this.#scopes.set(text, scope)
    }
    if (this.#recent.unshift(scope) > recentMax) this.#recent.pop()
    return scope
  }
}

/** From the end, where namespaces have their random digits. */
function beginsWith(bytes: Buffer, start: number, end: number, prefix: Uint8Array): boolean {
  if (end - start <= prefix.length) return false
  for (let at = prefix.length - 1; at > 0; at--) if (bytes[start + at] !== prefix[at]) return false
  return true
}

/** It depends only on the needle, so that the needle is subtracted where it was added. */
function roundedExpiryOf({ expirySeconds, versionHigh }: SizedNeedle): number {
  const lifeSeconds = expirySeconds - (versionHigh * 2 ** 16) / 1000
  const steps = Math.max(stepSecondsMin, lifeSeconds / expirySteps)
  const stepSeconds = 2 ** Math.floor(Math.log2(steps))
  return Math.ceil(expirySeconds / stepSeconds) * stepSeconds
}
