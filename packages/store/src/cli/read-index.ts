// Reads the index log of one volume without opening a store. This works even if the rest of the directory is lost.
import { CliError, printNote } from '@backpack/command-line'
import { basename } from 'node:path'
import { readRecords, surveyIndex } from '../engine/volume/index-log-reader.js'
import { nodeDiskFiles } from '../engine/disk/disk-files.js'
import type { IndexRecord } from '../engine/volume/index-format.js'
import { needleKinds } from '../engine/volume/needle-format.js'
import { recoverVolume } from '../engine/recovery/recover-volume.js'
import { noteLog } from './open-store.js'
import { indexFilePattern, volumeFilePattern } from '../engine/volume/volume-file.js'

/**
 * Returns the records of an index log. For a volume, it returns the records of its log and those of needles that the log does not
 * list yet. It changes nothing, and a daemon may be running. Throws CliError for other files, and VOLUME_UNREADABLE.
 */
export function readIndex(path: string): AsyncGenerator<IndexRecord, void, undefined> {
  const name = basename(path)
  if (indexFilePattern.test(name)) return recordsOfLog(path)
  if (volumeFilePattern.test(name)) return recordsOfVolume(path)
  throw new CliError(`${path}: is neither an index log nor a volume`, {
    advice: 'They are in <directory>/volumes and are called 00000001.index and 00000001.volume.',
  })
}

async function* recordsOfLog(path: string): AsyncGenerator<IndexRecord, void, undefined> {
  const file = await nodeDiskFiles.open(path, 'r')
  try {
    const { superblock, tornBytes, brokenInside } = await surveyIndex(file)
    if (superblock === undefined) {
      throw new CliError(`${path}: is not a valid index log; dump the volume beside it instead`)
    }
    yield* readRecords(file, Number.POSITIVE_INFINITY)
    if (brokenInside)
      throw new CliError(`${path}: is damaged after these records; dump the volume beside it instead`)
    if (tornBytes > 0) printNote(`Warning: ${path} ends with ${tornBytes} bytes that are not valid records`)
  } finally {
    await file.close()
  }
}

async function* recordsOfVolume(path: string): AsyncGenerator<IndexRecord, void, undefined> {
  const { volume } = await recoverVolume(path, { files: nodeDiskFiles, writable: false, log: noteLog })
  try {
    yield* volume.index.records()
  } finally {
    await volume.close()
  }
}

/**
 * Formats a record as in 2013: name, offset and length. A deletion has `deleted` after them, a blob that expires has its expiry, and
 * what only a newer release can serve has its kind. A damaged region has no name.
 */
export function recordLine(record: IndexRecord): string {
  const name = record.damage ? '(damage)' : record.name.toString('utf8')
  const fields = [name, record.offsetBytes, record.lengthBytes]
  if (record.tombstone) fields.push('deleted')
  if (record.expirySeconds > 0) fields.push('ends', expiryOf(record))
  if (record.kind !== needleKinds.blob) fields.push('kind', record.kind)
  return fields.join(' ')
}

/** The expiry of a blob that has one, in ISO 8601. */
export function expiryOf({ expirySeconds }: IndexRecord): string {
  return new Date(expirySeconds * 1000).toISOString()
}
