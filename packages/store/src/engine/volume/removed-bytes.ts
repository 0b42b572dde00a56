// Counts the bytes that have left the volumes with the store's knowledge. Together with the bytes that remain, the count never falls. So
// a server can tell a compacted disk from one that lacks writes. See docs/design/formats/disk-records.md.
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import * as z from 'zod'
import { StateFile, type StateFileContext } from '../disk/state-file.js'

/** In the folder of the volumes. */
export const removedBytesName = '00000000.index.removed.tmp'

export interface RemovedBytes {
  readonly format: 1
  /** Only counts with the same ID can be compared. */
  readonly countId: string
  readonly bytes: number
  /** The part of `bytes` that recovery has reported as lost or rolled back. */
  readonly lostBytes: number
}

const schema = z.object({
  format: z.literal(1),
  countId: z.string(),
  bytes: z.int().min(0),
  lostBytes: z.int().min(0),
})

function fileOf(context: StateFileContext): StateFile<RemovedBytes> {
  return new StateFile(context, `volumes/${removedBytesName}`, schema)
}

/** Undefined if the store does not count. */
export function readRemovedBytes(context: StateFileContext): RemovedBytes | undefined {
  return fileOf(context).read()
}

/** Begins a count unless the store has one. A full disk prevents that without an error. */
export async function beginRemovedBytes(context: StateFileContext): Promise<void> {
  if (readRemovedBytes(context) === undefined)
    await save(context, { format: 1, countId: randomBytes(8).toString('hex'), bytes: 0, lostBytes: 0 })
}

/** Call it before the bytes leave, because a count that is too low would make an intact disk look incomplete. Throws the errors of the disk. */
export async function addRemovedBytes(
  context: StateFileContext,
  bytes: number,
  cause: 'compacted' | 'lost',
): Promise<void> {
  const file = fileOf(context)
  if (bytes <= 0 || !existsSync(file.path)) return
  const count = file.read()
  const lostBytes = (count?.lostBytes ?? 0) + (cause === 'lost' ? bytes : 0)
  await save(context, count && { ...count, bytes: count.bytes + bytes, lostBytes })
}

/** Compaction must be able to free a disk that has no room for the file. The count then ends. */
async function save(context: StateFileContext, count: RemovedBytes | undefined): Promise<void> {
  const file = fileOf(context)
  const isSaved = count && (await file.tryWrite(count, 'the count of removed bytes could not be saved'))
  if (isSaved !== true) await file.remove()
  await context.files.syncDirectory(dirname(file.path))
}
