// Compares the whole change index with the index logs. Both are read in order, so it compares sums of checksums, and keeps no names.
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { nodeDiskFiles } from '../engine/disk/disk-files.js'
import { IndexCursor } from '../engine/volume/index-format.js'
import { IndexLogReader } from '../engine/volume/index-log-reader.js'
import { indexFileName } from '../engine/volume/volume-file.js'
import { type Checkpoints, IndexDamaged } from '../indexes/checkpoints.js'
import {
  currentBlobOf,
  entryIn,
  hasEntry,
  keysOf,
  keySpaces,
  nameInKey,
  scopeOf,
  verified,
} from './change-entry.js'
import { ChangeReader, keysFrom } from './change-reader.js'
import { type KnownNeedle, needleAt } from './known-needle.js'

/** It pauses after each read. */
type Steps = AsyncGenerator<void, void, undefined>

/** Adds a needle to the sum of its volume, or subtracts it. */
type NoteNeedle = (name: string, needle: KnownNeedle) => void

/** Throws IndexDamaged if they differ, and the errors of LevelDB and the disk. */
export async function* checkChanges(checkpoints: Checkpoints, volumesPath: string): Steps {
  // A write may be in flight, so the snapshot can be ahead of these marks. Only the needles before a mark are compared.
  const marks = new Map(checkpoints.marks)
  const snapshot = checkpoints.database.snapshot()
  const sums = new Map<number, number>()
  const noteWith =
    (sign: number): NoteNeedle =>
    (name, { version, volumeId, offsetBytes, lengthBytes, tombstone }) => {
      if (offsetBytes >= (marks.get(volumeId)?.coversToBytes ?? Number.POSITIVE_INFINITY)) return
      const checksum = crc32(`${version} ${offsetBytes} ${lengthBytes} ${tombstone} ${name}`)
      sums.set(volumeId, ((sums.get(volumeId) ?? 0) + sign * checksum) >>> 0)
    }
  try {
    yield* checkKeys(new ChangeReader(checkpoints, { snapshot }), noteWith(1))
  } finally {
    await snapshot.close()
  }
  for (const volumeId of marks.keys()) {
    const isRemoved = () => (checkpoints.marks.get(volumeId)?.coversToBytes ?? 0) === 0
    try {
      yield* readLog(volumesPath, volumeId, noteWith(-1))
    } catch (error) {
      if (!isRemoved()) throw error
    }
    if (isRemoved()) sums.delete(volumeId)
  }
  for (const [volumeId, sum] of sums)
    if (sum !== 0) throw new IndexDamaged(`The change index differs from the index log of volume ${volumeId}`)
}

/** Checks that the index has exactly the keys and counts that follow from its entries. */
async function* checkKeys(reader: ChangeReader, note: NoteNeedle): Steps {
  let sum = 0
  const add = (text: string, times: number) => (sum = (sum + Math.imul(crc32(text), times)) >>> 0)
  for (const space of Object.values(keySpaces).filter((each) => each !== keySpaces.overflow)) {
    for await (const pairs of reader.pairs(keysFrom(space))) {
      for (const [key, value] of pairs) {
        const text = hasEntry(key) ? verified(key, value) : ''
        if (space === keySpaces.count) add(key, -Number(verified(key, value)))
        else add(key + text, -1)
        if (space !== keySpaces.name) continue
        const name = nameInKey(key)
        const entry = entryIn(key, value)
        for (const expected of keysOf(name, entry)) add(hasEntry(expected) ? expected + text : expected, 1)
        if (currentBlobOf(entry) !== undefined) add(keySpaces.count + scopeOf(name), 1)
        for (const needle of await reader.allNeedles(name, entry)) note(name, needle)
      }
      yield
    }
  }
  if (sum !== 0) throw new IndexDamaged('The keys of the change index differ from its entries')
}

async function* readLog(volumesPath: string, volumeId: number, note: NoteNeedle): Steps {
  const file = await nodeDiskFiles.open(join(volumesPath, indexFileName(volumeId)), 'r')
  const cursor = new IndexCursor()
  cursor.volumeId = volumeId
  try {
    const reader = await IndexLogReader.open(file)
    for (let piece = await reader.nextBlocks(); piece !== undefined; piece = await reader.nextBlocks()) {
      cursor.visitAll(piece, ({ damage, bytes, nameStart, nameEnd }) => {
        if (!damage) note(bytes.toString('utf8', nameStart, nameEnd), needleAt(cursor))
      })
      yield
    }
  } finally {
    await file.close()
  }
}
