// Adds the records of the index logs to the change index, and takes them out when their volume is removed. The result does not depend on
// the order of the volumes, or on how often a record is added.
import { headersInLines, writtenAtMs } from '@backpack/protocol'
import { join } from 'node:path'
import { nodeDiskFiles } from '../engine/disk/disk-files.js'
import { readAt } from '../engine/disk/whole-io.js'
import { readAnyHeader } from '../engine/volume/erased-needle.js'
import { IndexCursor, type IndexPiece, isErased } from '../engine/volume/index-format.js'
import { metadataIn, needlePrefixBytesMax, volumeSeed } from '../engine/volume/needle-format.js'
import { isSamePlace } from '../engine/volume/needle-location.js'
import { volumeFileName } from '../engine/volume/volume-file.js'
import { type Checkpoints, type Mark, noValue } from '../indexes/checkpoints.js'
import type { TableWriter } from '../indexes/index-kind.js'
import {
  type ChangeEntry,
  currentBlobOf,
  encodeEntry,
  entryNeedlesMax,
  hasEntry,
  keysOf,
  keySpaces,
  noEntry,
  overflowKey,
  scopeOf,
  withChecksum,
} from './change-entry.js'
import { ChangeReader, keysFrom } from './change-reader.js'
import { type KnownNeedle, mayBeRetagged, needleAt, newestFirst, timeOf } from './known-needle.js'

/** On a slow disk, the times of many taggings are read in several steps, so that the worker keeps responding. */
const readingMsMax = 5_000
/** The identity of a volume begins with its salt. */
const saltDigits = 32

interface Update {
  readonly name: string
  readonly before: ChangeEntry
  /** The name's needles among the records. */
  readonly given: readonly KnownNeedle[]
}

interface Change extends Omit<Update, 'given'> {
  readonly after: ChangeEntry
  readonly addedOverflow?: readonly KnownNeedle[]
  readonly removedOverflow?: readonly KnownNeedle[]
}

export class ChangeWriter implements TableWriter {
  readonly checkpoints: Checkpoints
  readonly #reader: ChangeReader
  readonly #volumesPath: string

  constructor(checkpoints: Checkpoints, volumesPath: string) {
    this.checkpoints = checkpoints
    this.#reader = new ChangeReader(checkpoints)
    this.#volumesPath = volumesPath
  }

  async apply(piece: IndexPiece, volumeId: number, mark: Mark): Promise<boolean> {
    const updates = await this.#updatesOf(piece, volumeId)
    const untilMs = performance.now() + readingMsMax
    const changes: Change[] = []
    let isWhole = true
    for (const { name, before, given } of updates) {
      const added = given.filter((needle) => !before.needles.some((known) => isSamePlace(known, needle)))
      if (added.length === 0) continue
      const needles = added.concat(before.needles).sort(newestFirst)
      const addedOverflow = needles.splice(entryNeedlesMax)
      for (const [at, needle] of needles.entries()) {
        if (needle.tombstone || needle.taggedAtMs !== 0 || !mayBeRetagged(needle, needles)) continue
        const taggedAtMs = await this.#readTaggedAtMs(needle)
        needles[at] = { ...needle, taggedAtMs }
        // A read that has failed is repeated by the next call, which must get further than this one.
        if (taggedAtMs !== 0 && performance.now() > untilMs) isWhole = false
      }
      const hasOverflow = before.hasOverflow || addedOverflow.length > 0
      changes.push({ name, before, after: { needles, hasOverflow }, addedOverflow })
      if (!isWhole) break
    }
    await this.#write(changes, isWhole ? [[volumeId, mark]] : [])
    return isWhole
  }

  /** The mark of the volume is reset. So if a kill leaves the volume in place, the next start adds its needles again. */
  async forget(piece: IndexPiece, volumeId: number): Promise<void> {
    const changes: Change[] = []
    for (const { name, before, given } of await this.#updatesOf(piece, volumeId)) {
      const removedOverflow = before.hasOverflow ? given : []
      const hasOverflow = before.hasOverflow && (await this.#keepsOverflow(name, given))
      changes.push({
        name,
        before,
        after: { needles: without(before.needles, given), hasOverflow },
        removedOverflow,
      })
    }
    await this.#write(changes, [[volumeId, { ...this.#markOf(volumeId), coversToBytes: 0 }]])
  }

  async #updatesOf(piece: IndexPiece, volumeId: number): Promise<Update[]> {
    const byName = new Map<string, KnownNeedle[]>()
    const cursor = new IndexCursor()
    cursor.volumeId = volumeId
    cursor.visitAll(piece, ({ damage, bytes, nameStart, nameEnd }) => {
      if (damage) return
      const name = bytes.toString('utf8', nameStart, nameEnd)
      const needle = needleAt(cursor)
      if (byName.get(name)?.push(needle) === undefined) byName.set(name, [needle])
    })
    // LevelDB finds and inserts keys faster if they come in order.
    const names = [...byName.keys()].sort()
    const known = names.filter((name) => this.checkpoints.seenNames?.add(name) !== true)
    const entries = new Map((await this.#reader.entriesOf(known)).map((entry, at) => [known[at], entry]))
    return names.map((name) => ({
      name,
      given: byName.get(name) ?? [],
      before: entries.get(name) ?? noEntry,
    }))
  }

  async #keepsOverflow(name: string, leaving: readonly KnownNeedle[]): Promise<boolean> {
    const leavingKeys = new Set(leaving.map((needle) => overflowKey(name, needle)))
    for await (const keys of this.#reader.keys({ ...keysFrom(overflowKey(name)), limit: leaving.length + 1 }))
      if (keys.some((key) => !leavingKeys.has(key))) return true
    return false
  }

  /** Returns 0 if the needle cannot be read. */
  async #readTaggedAtMs(needle: KnownNeedle): Promise<number> {
    const { volumeId, offsetBytes, lengthBytes } = needle
    const seed = volumeSeed(Buffer.from(this.#markOf(volumeId).identity.slice(0, saltDigits), 'hex'))
    const file = await nodeDiskFiles.open(join(this.#volumesPath, volumeFileName(volumeId)), 'r')
    try {
      const bytes = await readAt(file, offsetBytes, Math.min(lengthBytes, needlePrefixBytesMax))
      const header = readAnyHeader(bytes, 0, { seed, offsetBytes })
      if (typeof header === 'string' || isErased(header)) return 0
      return writtenAtMs(timeOf(needle), headersInLines(metadataIn(bytes, 0, header)))
    } catch {
      return 0
    } finally {
      await file.close()
    }
  }

  async #write(changes: readonly Change[], marks: readonly (readonly [number, Mark])[]): Promise<void> {
    const counts = await this.#countsAfter(changes)
    const batch = this.checkpoints.database.batch()
    const put = (key: string, text: string) => batch.put(key, withChecksum(key, text))
    for (const [scope, count] of counts) {
      if (count === 0) batch.del(keySpaces.count + scope)
      else put(keySpaces.count + scope, String(count))
    }
    for (const { name, before, after, addedOverflow = [], removedOverflow = [] } of changes) {
      const oldKeys = keysOf(name, before)
      const newKeys = keysOf(name, after)
      const text = encodeEntry(after)
      for (const key of oldKeys) if (!newKeys.includes(key)) batch.del(key)
      for (const key of newKeys) {
        if (hasEntry(key)) put(key, text)
        else if (!oldKeys.includes(key)) batch.put(key, noValue)
      }
      for (const needle of removedOverflow) batch.del(overflowKey(name, needle))
      for (const needle of addedOverflow)
        put(overflowKey(name, needle), encodeEntry({ needles: [needle], hasOverflow: false }))
    }
    await this.checkpoints.write(batch, { marks })
  }

  /** By scope. */
  async #countsAfter(changes: readonly Change[]): Promise<Map<string, number>> {
    const counts = new Map<string, number>()
    for (const { name, before, after } of changes) {
      const increase =
        Number(currentBlobOf(after) !== undefined) - Number(currentBlobOf(before) !== undefined)
      if (increase === 0) continue
      const scope = scopeOf(name)
      counts.set(scope, (counts.get(scope) ?? (await this.#reader.countOf(scope))) + increase)
    }
    return counts
  }

  #markOf(volumeId: number): Mark {
    return this.checkpoints.marks.get(volumeId) as Mark
  }
}

/**
 * A tombstone leaves if compaction has copied it, or if all needles below it are erased. The index does not learn of an erasure, so
 * those needles are marked. Otherwise an erased photo would count as current again.
 */
function without(needles: readonly KnownNeedle[], leaving: readonly KnownNeedle[]): KnownNeedle[] {
  const staying: KnownNeedle[] = []
  let isDeleted = false
  for (const needle of needles) {
    if (leaving.some((other) => isSamePlace(needle, other))) isDeleted ||= needle.tombstone
    else staying.push(isDeleted && !needle.tombstone ? { ...needle, isObsolete: true } : needle)
  }
  return staying
}
