// Creates a new store from volumes in a backup. It has a new identity and no epoch history, so it serves everything at once.
// It keeps what an interrupted restore has written, as far as that has the wanted content. So it does not matter if the interrupted restore
// was of another generation.
import { privateDirectoryMode, silentLog, makeDirectory } from '@backpack/system'
import {
  decodeSuperblock,
  type DiskFile,
  encodeSuperblock,
  HistoryBounds,
  indexFileName,
  nodeDiskFiles as files,
  type OwnHistory,
  readIdentity,
  rebuildIndex,
  StoreError,
  superblockBytes,
  volumeFileName,
  volumesDirectory,
  writeFully,
} from '@backpack/store/internal'
import { hasCode } from '@backpack/transfer'
import { hash } from 'node:crypto'
import { createReadStream, existsSync, statSync } from 'node:fs'
import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { lostVersionOf } from './lost-versions.js'
import {
  hasDamage,
  type LostVersion,
  type Segment,
  segmentBytesOf,
  type SegmentFiles,
  type VolumeBackup,
} from './segment-files.js'
import { listIdOf, segmentsIn } from './segment-list.js'

/** What follows an unreadable block of a segment is read in pieces of this size. */
const salvageBytes = 256 * 1024

export interface RestoreStoreOptions {
  readonly segments: SegmentFiles
  /** May come from several stores of one shard. The newest needle of each name then wins, as after a repair. */
  readonly volumes: readonly VolumeBackup[]
  /** The bounds of the history in the volumes, and the time of the backup. Without them, the history begins at the first start. */
  readonly history?: (OwnHistory & { readonly backupMs: number }) | undefined
  readonly signal: AbortSignal
  /** The fingerprints that `onFinished` got in interrupted restores. Those volumes are not read again. */
  readonly finished?: ReadonlySet<string>
  /** Called when a volume is verified and durable. */
  readonly onFinished?: (fingerprint: string) => Promise<void>
  /** Gets the bytes that an interrupted restore has written, and that are kept. */
  readonly onResumed?: (bytes: number) => void
  /** Called twice for every byte: when it is written, and when it is read back. */
  readonly onBytes: (bytes: number) => void
  /**
   * Called with the path of a missing or damaged file. If it returns, the needles that are intact are restored. `skippedBytes` is given
   * for the list of a volume, without which nothing of that volume is restored.
   */
  readonly onBrokenSegment: (path: string, skippedBytes?: number) => void
}

/** What a restore has learnt about the needles that the store lacks. */
export interface RestoreDamage {
  /** The needles with a valid header and damaged data. */
  readonly lost: LostVersion[]
  /** The hashes of the damaged or missing segments of each volume. Undefined if the list of its segments is lost. */
  readonly broken: { readonly volume: VolumeBackup; readonly hashes: ReadonlySet<string> | undefined }[]
}

/** The store is durable when it resolves. Throws WRITE_FAILED, FORMAT_UNKNOWN and the errors of the disk. */
export async function restoreStore(
  directory: string,
  options: RestoreStoreOptions,
): Promise<RestoreDamage & { readonly uuid: string }> {
  const damage: RestoreDamage = { lost: [], broken: [] }
  let { history } = options
  const folder = volumesDirectory(directory)
  for (const each of [directory, folder]) await makeDirectory(each, privateDirectoryMode, files)
  for (const volume of await placeVolumes(folder, options.volumes))
    if (!(await restoreVolume(folder, volume, { ...options, ...damage }))) history = undefined
  const { uuid } = await readIdentity(directory, { files, writable: true, log: silentLog })
  if (history !== undefined) await HistoryBounds.restore({ files, path: directory, log: silentLog }, history)
  return { ...damage, uuid: uuid as string }
}

/**
 * Returns the volumes with their new IDs, and removes all other files from the folder. Needles do not depend on the ID of their volume, and
 * the IDs of two stores would collide. A volume that an interrupted restore has begun keeps its ID, unless that would change their order.
 */
async function placeVolumes(folder: string, volumes: readonly VolumeBackup[]): Promise<VolumeBackup[]> {
  const names = await readdir(folder)
  const idsBySuperblock = new Map<string, number[]>()
  for (const name of names.sort()) {
    const id = Number.parseInt(name, 10)
    if (name !== volumeFileName(id)) continue
    const superblock = decodeSuperblock(
      await buffer(createReadStream(join(folder, name), { end: superblockBytes - 1 })),
    )
    if (superblock?.volumeId !== id) continue
    const key = encodeSuperblock({ ...superblock, volumeId: 1 }).toString('hex')
    idsBySuperblock.set(key, [...(idsBySuperblock.get(key) ?? []), id])
  }
  const kept = new Set<string>()
  const placed: VolumeBackup[] = []
  for (const volume of volumes) {
    const lastId = placed.at(-1)?.id ?? 0
    const begunId = idsBySuperblock
      .get(superblockOf({ ...volume, id: 1 }).toString('hex'))
      ?.find((id) => id > lastId)
    if (begunId !== undefined) kept.add(volumeFileName(begunId)).add(indexFileName(begunId))
    placed.push({ ...volume, id: begunId ?? lastId + 1 })
  }
  for (const name of names) if (!kept.has(name)) await rm(join(folder, name), { recursive: true })
  if (names.length > 0) await files.syncDirectory(folder)
  return placed
}

/** Returns whether the volume has no damage. */
async function restoreVolume(
  folder: string,
  volume: VolumeBackup,
  options: RestoreStoreOptions & RestoreDamage,
): Promise<boolean> {
  const { lost, broken, signal, finished, onBytes, onFinished, onResumed } = options
  const wasIntact = !hasDamage(volume)
  // A volume with damage is read again, because its headers name what is lost.
  if (wasIntact && finished?.has(fingerprintOf(folder, volume))) {
    onResumed?.(segmentBytesOf(volume))
    onBytes(2 * segmentBytesOf(volume))
    return true
  }
  const name = volumeFileName(volume.id)
  const indexPath = join(folder, indexFileName(volume.id))
  if (existsSync(indexPath)) {
    // Without its index log, the volume cannot match an earlier fingerprint while it changes.
    await rm(indexPath)
    await files.syncDirectory(folder)
  }
  const hashes = await writeVolume(join(folder, name), volume, options)
  const { damagedBytes } = await rebuildIndex(folder, name, {
    signal,
    onBytes,
    onDamagedNeedle() {},
    onLost: (needle) => void lost.push(lostVersionOf(needle)),
  })
  // The next attempt tries the broken segments again, and reports them again.
  if (hashes?.size !== 0) {
    broken.push({ volume, hashes })
    return false
  }
  if (wasIntact && damagedBytes > 0)
    throw new StoreError(
      'WRITE_FAILED',
      `${join(folder, name)} differs from what was written; check its disk`,
    )
  await onFinished?.(fingerprintOf(folder, volume))
  return wasIntact
}

/** Returns the hashes of its segments that are damaged or missing in the backup, or undefined if their list is. */
async function writeVolume(
  path: string,
  volume: VolumeBackup,
  options: RestoreStoreOptions,
): Promise<Set<string> | undefined> {
  const { segments, onBytes, onResumed, onBrokenSegment } = options
  const listed = await segmentsIn(segments, volume)
  if (listed === undefined)
    onBrokenSegment(
      `${segments.nameOf(volume.list?.files[0].sha256 ?? '')}, which lists a whole volume,`,
      volume.list?.sizeBytes,
    )
  const file = await files.open(path, existsSync(path) ? 'r+' : 'wx+')
  const broken = new Set<string>()
  try {
    await writeFully(file, [superblockOf(volume)], 0)
    let offsetBytes = superblockBytes
    let keptCount = 0
    for (const { sha256, sizeBytes } of listed ?? []) {
      if ((await segments.hash({ file, offsetBytes, sizeBytes })) !== sha256) break
      keptCount++
      offsetBytes += sizeBytes
      onResumed?.(sizeBytes)
      onBytes(sizeBytes)
    }
    await file.truncate(offsetBytes)
    for (const segment of listed?.slice(keptCount) ?? []) {
      if (!(await writeSegment(segment, { file, offsetBytes }, options))) broken.add(segment.sha256)
      offsetBytes += segment.sizeBytes
    }
    await file.dataSync().catch(async (error: unknown) => {
      // The cache may still have what the disk has lost, so the next attempt must not keep it.
      await file.truncate(0).catch(() => undefined)
      throw error
    })
    return listed && broken
  } finally {
    await file.close()
  }
}

/** Returns whether it was intact. Otherwise it writes what can be read, and the checksums of the needles decide what counts. */
async function writeSegment(
  segment: Segment,
  { file, offsetBytes }: { file: DiskFile; offsetBytes: number },
  { segments, onBytes, onBrokenSegment }: RestoreStoreOptions,
): Promise<boolean> {
  let atBytes = 0
  const write = async (chunk: Buffer) => {
    await writeFully(file, [chunk], offsetBytes + atBytes)
    atBytes += chunk.length
    onBytes(chunk.length)
  }
  const isIntact = await segments.read(segment, write)
  // A large backup has millions.
  segments.verified.delete(segment.sha256)
  if (isIntact) return true
  onBrokenSegment(segments.nameOf(segment.sha256))
  while (atBytes < segment.sizeBytes) {
    const endBytes = Math.min(atBytes + salvageBytes, segment.sizeBytes)
    try {
      for await (const chunk of segments.readSlice(segment, atBytes, endBytes - atBytes)) await write(chunk)
    } catch (error) {
      if (!segments.files.isUnreadable(error)) throw error
      if (hasCode(error, 'ENOENT')) break
    }
    atBytes = endBytes
  }
  return false
}

function superblockOf({ id, superblock }: VolumeBackup): Buffer {
  const decoded = decodeSuperblock(Buffer.from(superblock, 'hex'))
  if (decoded === undefined) throw new StoreError('FORMAT_UNKNOWN', 'The backup has an invalid superblock')
  return encodeSuperblock({ ...decoded, volumeId: id })
}

/** It changes with the wanted content of the volume, and whenever one of its two files does. */
function fingerprintOf(folder: string, volume: VolumeBackup): string {
  const stamps = [volumeFileName(volume.id), indexFileName(volume.id)].map((name) => {
    const stats = statSync(join(folder, name), { bigint: true, throwIfNoEntry: false })
    return stats && `${stats.size}-${stats.mtimeNs}`
  })
  const content = listIdOf(volume) ?? volume.segments.map(({ sha256 }) => sha256)
  return hash('sha256', JSON.stringify([volume.id, volume.superblock, content, ...stamps]), 'base64url')
}
