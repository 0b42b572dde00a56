// The keys and values of the change index. No I/O here; docs/design/formats/changes.md describes them.
import { isInSample } from '@backpack/protocol'
import { crc32 } from 'node:zlib'
import { IndexDamaged } from '../indexes/checkpoints.js'
import type { Place } from '../engine/volume/needle-location.js'
import { type KnownNeedle, mayBeRetagged, timeOf, undatedMs } from './known-needle.js'

/** If this number changes, every store rebuilds its index. */
export const changesFormat = 1
/** An entry has this many needles at most, so that the cost of a write does not grow with the versions of its name. */
export const entryNeedlesMax = 16
/** One name in so many has keys in the space `sampled`. */
export const indexedSample = 64
export const timeDigits = 12
const checksumDigits = 8
const hexBytes = Buffer.alloc(timeDigits / 2)
const flags = { tombstone: 1, obsolete: 2 }
const scopePattern = /^-\/[bup]\/[^/]+\//

/** The first character of a key. Checkpoints has further keys. */
export const keySpaces = {
  /** By scope: the number of current blobs. */
  count: 'C',
  /** By name: a copy of each entry that has anything other than one current blob. */
  history: 'H',
  /** By name: every entry. */
  name: 'N',
  /** By name and location: the needles that have left a full entry. */
  overflow: 'O',
  /** By time: the keys of `deleted`, `overwritten` and `written` for a sample of the names. */
  sampled: 'P',
  /** By time: overwrites, taggings and deletes of the names for which mayBeDeleted() is true. */
  deleted: 'R',
  /** By time: current blobs. */
  written: 'T',
  /** By time: like `deleted`, for the other names. */
  overwritten: 'U',
  /** By expiry: a copy of each entry whose current blob expires. */
  expiring: 'X',
} as const

export interface ChangeEntry {
  /** The newest first. */
  readonly needles: readonly KnownNeedle[]
  /** Whether the name has further needles in the space `overflow`. */
  readonly hasOverflow: boolean
}

export const noEntry: ChangeEntry = { needles: [], hasOverflow: false }

type NeedleFields = [string, number, number, number, number?, number?, number?]

/** The beginning that the names of a bucket's objects or parts share, such as `-/b/photos/`. Empty for other names. */
export function scopeOf(name: string): string {
  return scopePattern.exec(name)?.[0] ?? ''
}

export function formatTime(timeMs: number): string {
  return formatHex(Math.min(timeMs, undatedMs), timeDigits)
}

/** Several times as fast as toString(16), which treats large integers like fractions. */
function formatHex(value: number, digits: number): string {
  return hexBytes.toString('hex', 0, hexBytes.writeUIntBE(value, 0, digits / 2))
}

/** Without `place`, it returns what the keys of this name begin with. */
export function overflowKey(name: string, place?: Place): string {
  const start = keySpaces.overflow + Buffer.byteLength(name).toString(16).padStart(4, '0') + name
  return place === undefined ? start : `${start}:${place.volumeId}.${place.offsetBytes}`
}

/** For the keys that have an entry as their value. */
export function nameInKey(key: string): string {
  if (key.startsWith(keySpaces.overflow)) return key.slice(overflowKey('').length, key.lastIndexOf(':'))
  return key.slice(key.startsWith(keySpaces.expiring) ? 1 + timeDigits : 1)
}

/** The blob that a read of the name returns, unless it has expired. */
export function currentBlobOf({ needles }: ChangeEntry): KnownNeedle | undefined {
  const current = needles.find(({ isObsolete }) => !isObsolete)
  return current?.tombstone === false ? current : undefined
}

/** A blob that has expired counts as deleted. The keys of an entry must not depend on the clock. */
export function mayBeDeleted(entry: ChangeEntry): boolean {
  return currentBlobOf(entry)?.expirySeconds !== 0
}

export function hasHistory(entry: ChangeEntry): boolean {
  return entry.hasOverflow || entry.needles.length > (currentBlobOf(entry) === undefined ? 0 : 1)
}

/** When the name was overwritten, tagged or deleted. A copy of a needle is no change. */
export function replacementTimesOf({ needles, hasOverflow }: ChangeEntry): number[] {
  const timesMs = new Set<number>()
  for (const [at, needle] of needles.entries()) {
    const hasOlder = hasOverflow || needle.version !== needles.at(-1)?.version
    if (!hasOlder && !needle.tombstone && !(at === 0 && needle.isObsolete)) continue
    timesMs.add(needle.taggedAtMs || timeOf(needle))
    if (at === 0 && needle.taggedAtMs === 0 && mayBeRetagged(needle, needles)) timesMs.add(undatedMs)
  }
  return [...timesMs]
}

/** All keys of a name, without its overflow. See hasEntry() for their values. */
export function keysOf(name: string, entry: ChangeEntry): string[] {
  if (entry.needles.length === 0 && !entry.hasOverflow) return []
  const keys = [keySpaces.name + name]
  const current = currentBlobOf(entry)
  const isChanged = hasHistory(entry)
  if (isChanged) keys.push(keySpaces.history + name)
  if (current !== undefined && current.expirySeconds !== 0)
    keys.push(keySpaces.expiring + formatTime(current.expirySeconds * 1000) + name)
  const scope = scopeOf(name)
  if (scope === '') return keys
  const isSampled = isInSample(name, indexedSample)
  const add = (space: string, timeMs: number) => {
    const rest = scope + formatTime(timeMs) + name.slice(scope.length)
    keys.push(space + rest)
    if (isSampled && !keys.includes(keySpaces.sampled + rest)) keys.push(keySpaces.sampled + rest)
  }
  if (current !== undefined) add(keySpaces.written, timeOf(current))
  if (!isChanged) return keys
  const space = mayBeDeleted(entry) ? keySpaces.deleted : keySpaces.overwritten
  for (const timeMs of replacementTimesOf(entry)) add(space, timeMs)
  return keys
}

/** Whether the value of a key of keysOf() is the entry. Otherwise it is ignored. */
export function hasEntry(key: string): boolean {
  const space = key[0]
  return space === keySpaces.name || space === keySpaces.history || space === keySpaces.expiring
}

/** The index process also sends needles in this form, because text is much faster to pass than objects. */
export function encodeEntry({ needles, hasOverflow }: ChangeEntry): string {
  let text = hasOverflow ? '[1' : '[0'
  for (const needle of needles) {
    const { version, volumeId, offsetBytes, lengthBytes, expirySeconds, taggedAtMs } = needle
    const bits = (needle.tombstone ? flags.tombstone : 0) | (needle.isObsolete ? flags.obsolete : 0)
    text += `,["${version.toString(16).padStart(16, '0')}",${volumeId},${offsetBytes},${lengthBytes}`
    if (expirySeconds !== 0 || taggedAtMs !== 0) text += `,${bits},${expirySeconds},${taggedAtMs}]`
    else text += bits === 0 ? ']' : `,${bits}]`
  }
  return `${text}]`
}

export function decodeEntry(text: string): ChangeEntry {
  const [overflow, ...needles] = JSON.parse(text) as [number, ...NeedleFields[]]
  return { hasOverflow: overflow === 1, needles: needles.map(decodeNeedle) }
}

function decodeNeedle(fields: NeedleFields): KnownNeedle {
  const [hex, volumeId, offsetBytes, lengthBytes, bits = 0, expirySeconds = 0, taggedAtMs = 0] = fields
  const version = BigInt(`0x${hex}`)
  const tombstone = (bits & flags.tombstone) !== 0
  const isObsolete = (bits & flags.obsolete) !== 0
  return { version, volumeId, offsetBytes, lengthBytes, tombstone, isObsolete, expirySeconds, taggedAtMs }
}

export function withChecksum(key: string, text: string): string {
  return text + formatHex(crc32(key + text), checksumDigits)
}

/** Returns the value without its checksum. Throws IndexDamaged. */
export function verified(key: string, value: string): string {
  const text = value.slice(0, -checksumDigits)
  if (crc32(key + text) !== Number(`0x${value.slice(-checksumDigits)}`))
    throw new IndexDamaged('The change index is damaged')
  return text
}

/** Throws IndexDamaged. */
export function entryIn(key: string, value: string | undefined): ChangeEntry {
  return value === undefined ? noEntry : decodeEntry(verified(key, value))
}
