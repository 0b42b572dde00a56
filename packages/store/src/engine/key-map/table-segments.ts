// The memory of the table: segments of 12-byte slots with open addressing. A slot is three 32-bit words:
//   fingerprint | offset / 8 (29 bits), recent, tombstone, contested | volume id (20 bits), size class (12 bits)
// Segments grow one at a time and by a quarter. So growth never takes longer than copying one segment.
import { sizeClassOf, sizeOfClass } from '../volume/size-class.js'
import type { NeedleLocation, Place } from '../volume/needle-location.js'

/**
 * This is low enough that, with some millions of names, each segment is an allocation of its own. Its memory is freed when it
 * grows. More segments would fragment the memory: with 4,096, a name took 21 bytes instead of at most 18, measured with 5 and 10
 * million names.
 */
export const segmentCount = 256
/** The segment of a name is the upper half of its hash, shifted right by this. */
export const segmentShift = 24
export const wordsPerSlot = 3
const slotsAtFirst = 8
const growthFactor = 1.25
const loadMax = 0.87
/** Some segments get more names than others. */
const unevenness = 1.03
const markedRatioMax = 1 / 64
const offsetMask = 0x1fff_ffff
export const flagRecent = 0x2000_0000
export const flagTombstone = 0x4000_0000
export const flagContested = 0x8000_0000

export interface Segment {
  words: Uint32Array
  slots: number
  used: number
  /** The recent flags of a segment count only if its epoch is the same as that of the table. */
  epoch: number
  /** The fingerprints that have got the recent flag. Undefined if they are so many that a pass over all slots is as quick. */
  marked: number[] | undefined
}

export interface TableEntry extends NeedleLocation {
  /** True if the blob was read recently. Then its bytes are most likely in the page cache. */
  readonly recent: boolean
}

export class TableSegments {
  readonly all: (Segment | undefined)[]
  #slotsAtFirst = slotsAtFirst

  constructor(all = new Array<Segment | undefined>(segmentCount)) {
    this.all = all
  }

  get(index: number): Segment | undefined {
    return this.all[index]
  }

  /** Sizes new segments for their share of this many names. */
  expect(names: number): void {
    this.#slotsAtFirst = Math.max(slotsAtFirst, slotsFor((names / segmentCount) * unevenness))
  }

  /** Releases the capacity reserved for names that did not appear. */
  endExpecting(): void {
    this.#slotsAtFirst = slotsAtFirst
    for (const [index, segment] of this.all.entries()) {
      if (segment === undefined) continue
      const slots = Math.max(slotsAtFirst, slotsFor(segment.used * unevenness))
      if (slots * growthFactor < segment.slots) this.all[index] = resized(segment, slots)
    }
  }

  /** Returns the segment with room for `more` names. It is made if it does not exist yet. */
  withRoom(index: number, more: number): Segment {
    const present = this.all[index] ?? makeSegment(this.#slotsAtFirst)
    const needed = (present.used + more) / loadMax
    let slots = present.slots
    while (slots < needed) slots = Math.ceil(slots * growthFactor)
    const roomy = slots === present.slots ? present : resized(present, slots)
    this.all[index] = roomy
    return roomy
  }

  memoryBytes(): number {
    return this.all.reduce((sum, segment) => sum + (segment?.words.byteLength ?? 0), 0)
  }

  clear(): void {
    this.all.fill(undefined)
  }
}

function slotsFor(names: number): number {
  return Math.ceil(names / loadMax)
}

function makeSegment(slots: number): Segment {
  return { words: new Uint32Array(slots * wordsPerSlot), slots, used: 0, epoch: 0, marked: [] }
}

function resized(segment: Segment, slots: number): Segment {
  const grown = { ...makeSegment(slots), used: segment.used, epoch: segment.epoch, marked: segment.marked }
  const { words } = segment
  for (let from = 0; from < words.length; from += wordsPerSlot) {
    if (words[from + 2] === 0) continue
    const to = slotOf(grown, words[from] as number)
    grown.words[to] = words[from] as number
    grown.words[to + 1] = words[from + 1] as number
    grown.words[to + 2] = words[from + 2] as number
  }
  return grown
}

/** The slot at which the search for a fingerprint begins. */
function homeOf(slots: number, fingerprint: number): number {
  return ((fingerprint * slots) / 2 ** 32) | 0
}

/**
 * Reads the first slot for a fingerprint, which brings it into the CPU's cache. In a short loop of these calls, the CPU waits for many places
 * of a large table at once. The result is 0 for a free slot. The caller must use it, or the compiler drops the read.
 */
export function prefetch({ words, slots }: Segment, fingerprint: number): number {
  return words[homeOf(slots, fingerprint) * wordsPerSlot + 2] as number
}

/** Returns the slot that has the fingerprint, or the free slot where it belongs, as an index into the words. */
export function slotOf({ words, slots }: Segment, fingerprint: number): number {
  let slot = homeOf(slots, fingerprint)
  let at = slot * wordsPerSlot
  while (words[at + 2] !== 0 && words[at] !== fingerprint) {
    slot = slot + 1 === slots ? 0 : slot + 1
    at = slot * wordsPerSlot
  }
  return at
}

/** Sets the recent flag of a slot. It first clears the flags of an earlier epoch. */
export function markSlot(segment: Segment, at: number, epoch: number): void {
  const { words, slots } = segment
  if (segment.epoch !== epoch) {
    const clear = (slot: number) => (words[slot + 1] = (words[slot + 1] as number) & ~flagRecent)
    if (segment.marked === undefined)
      for (let slot = 0; slot < words.length; slot += wordsPerSlot) clear(slot)
    else for (const fingerprint of segment.marked) clear(slotOf(segment, fingerprint))
    segment.epoch = epoch
    segment.marked = []
  }
  words[at + 1] = (words[at + 1] as number) | flagRecent
  if ((segment.marked?.push(words[at] as number) ?? 0) > slots * markedRatioMax) segment.marked = undefined
}

/** Frees a slot. Displaced entries after it are shifted back, so that slotOf() still finds them. */
export function freeSlot(segment: Segment, at: number): void {
  const { words, slots } = segment
  let free = at / wordsPerSlot
  for (let slot = (free + 1) % slots; words[slot * wordsPerSlot + 2] !== 0; slot = (slot + 1) % slots) {
    const home = homeOf(slots, words[slot * wordsPerSlot] as number)
    const displacedBy = (slot - home + slots) % slots
    if (displacedBy < (slot - free + slots) % slots) continue
    words.copyWithin(free * wordsPerSlot, slot * wordsPerSlot, (slot + 1) * wordsPerSlot)
    free = slot
  }
  words.fill(0, free * wordsPerSlot, (free + 1) * wordsPerSlot)
  segment.used--
}

/** Makes the second word of a slot, without the flags for recent and contested. */
export function toPlace({ offsetBytes, tombstone }: { offsetBytes: number; tombstone: boolean }): number {
  return ((offsetBytes / 8) | (tombstone ? flagTombstone : 0)) >>> 0
}

/** Makes the third word of a slot. It is never 0, because 0 marks a free slot. */
export function toWhere({ volumeId, lengthBytes }: { volumeId: number; lengthBytes: number }): number {
  return volumeId * 4096 + sizeClassOf(lengthBytes)
}

export function isTombstone(place: number): boolean {
  return (place & flagTombstone) !== 0
}

export function toEntry(place: number, where: number, recent: boolean): TableEntry {
  return {
    volumeId: where >>> 12,
    offsetBytes: (place & offsetMask) * 8,
    lengthBytes: sizeOfClass(where & 0xfff),
    tombstone: isTombstone(place),
    recent,
  }
}

export function entryAt(words: Uint32Array, at: number): TableEntry {
  return toEntry(words[at + 1] as number, words[at + 2] as number, false)
}

export function isSlotAt(words: Uint32Array, at: number, { volumeId, offsetBytes }: Place): boolean {
  return (
    (words[at + 2] as number) >>> 12 === volumeId &&
    ((words[at + 1] as number) & offsetMask) * 8 === offsetBytes
  )
}
