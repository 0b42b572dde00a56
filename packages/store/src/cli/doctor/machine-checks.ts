// Whether the locations of all photos fit into memory, today and when the disk is full.
import { countOf, formatBytes } from '@backpack/command-line'
import { spaceOf } from '@backpack/system'
import { freeMemoryBytes, memoryLimitBytes } from '../../engine/disk/free-memory.js'
import type { ResolvedOptions } from '../../engine/options.js'
import type { Finding } from './finding.js'
import type { Place } from './survey-directory.js'

/** An upper bound, including the free slots of the table. */
const bytesPerPhoto = 18
/** Node and the program, without photos. */
const processBytes = 100 * 1024 * 1024
/** The additional share of upload memory for clients that use little of it. */
const spareRatio = 0.25
/** The assumed size of a photo while there are too few photos for an estimate. */
const assumedPhotoBytes = 100 * 1024
const samplePhotosMin = 1000

type Buffers = Pick<ResolvedOptions, 'memoryBytesMax' | 'downloadMemoryBytesMax'>

export async function checkMemory(
  { nearest, volumes, ownerPid }: Place,
  { photos, buffers, isInRedis }: { photos: number; buffers: Buffers; isInRedis: boolean },
): Promise<Finding> {
  const { freeBytes } = await spaceOf(nearest)
  const usedBytes = volumes.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  const photoBytes = photos < samplePhotosMin ? assumedPhotoBytes : usedBytes / photos
  return judgeMemory({
    limitBytes: memoryLimitBytes(),
    // A running store has its memory already.
    freeBytes: ownerPid === undefined ? freeMemoryBytes() : Number.POSITIVE_INFINITY,
    otherBytes: processBytes + buffers.memoryBytesMax * (1 + spareRatio) + buffers.downloadMemoryBytesMax,
    photos,
    photosOfFullDisk: photos + Math.floor(freeBytes / photoBytes),
    photoBytes,
    isInRedis,
  })
}

/** Pure. */
export function judgeMemory(store: {
  limitBytes: number
  freeBytes: number
  otherBytes: number
  photos: number
  photosOfFullDisk: number
  photoBytes: number
  isInRedis: boolean
}): Finding {
  const { limitBytes, freeBytes, otherBytes, photos, photosOfFullDisk, photoBytes, isInRedis } = store
  const perPhoto = isInRedis ? 0 : bytesPerPhoto
  const nowBytes = otherBytes + perPhoto * photos
  const fullBytes = otherBytes + perPhoto * photosOfFullDisk
  const check = 'memory'
  const now = `A store with ${countOf(photos, 'photo')} needs up to ${formatBytes(nowBytes)} of ${formatBytes(limitBytes)}`
  const full = `${now}, and with a full disk (at ${formatBytes(photoBytes)} a photo) ${formatBytes(fullBytes)}`
  const says = isInRedis ? `${now}; the locations are in Redis` : full
  const remedy = isInRedis
    ? 'Give the machine or the container more memory'
    : 'Give the machine or the container more memory, or keep the locations in Redis (--redis)'
  if (nowBytes > limitBytes) return { check, state: 'fail', says, remedy }
  if (fullBytes > limitBytes) return { check, state: 'warn', says, remedy }
  if (nowBytes <= freeBytes) return { check, state: 'ok', says }
  return {
    check,
    state: 'warn',
    says: `${says}; only ${formatBytes(freeBytes)} are free now`,
    remedy: 'End other programs, or give the machine or the container more memory',
  }
}
