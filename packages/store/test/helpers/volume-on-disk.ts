// Inspects and damages the files of a store from outside, as a bad disk would.
import { appendFileSync, closeSync, openSync, readFileSync, readSync, statSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { nodeDiskFiles } from '../../src/engine/disk/disk-files.js'
import {
  indexFileName,
  sealFileName,
  VolumeFile,
  volumeFileName,
} from '../../src/engine/volume/volume-file.js'
import { type NeedleFields, volumeSeed } from '../../src/engine/volume/needle-format.js'
import { scanVolume } from '../../src/engine/volume/scan-volume.js'
import type { IndexRecord } from '../../src/engine/volume/index-format.js'
import { encodeNeedle, needleFields } from './needles.js'

export function volumePath(path: string, volumeId = 1): string {
  return join(path, 'volumes', volumeFileName(volumeId))
}

export function indexPath(path: string, volumeId = 1): string {
  return join(path, 'volumes', indexFileName(volumeId))
}

export function sealPath(path: string, volumeId = 1): string {
  return join(path, 'volumes', sealFileName(volumeId))
}

/** The needles that a volume on disk holds, in order. */
export async function needlesOf(path: string, volumeId = 1): Promise<IndexRecord[]> {
  const volume = await VolumeFile.open(nodeDiskFiles, volumePath(path, volumeId), {
    writable: false,
    fallback: undefined,
  })
  try {
    const needles: IndexRecord[] = []
    for await (const region of scanVolume(volume, {
      fromBytes: 64,
      limitBytes: statSync(volumePath(path, volumeId)).size,
    })) {
      if (region.kind === 'needle') needles.push(region.record)
    }
    return needles
  } finally {
    await volume.close()
  }
}

/** Overwrites bytes in place; the file stays the same, so that a store which has it open sees them. */
export function patch(path: string, position: number, bytes: Uint8Array): void {
  const fd = openSync(path, 'r+')
  try {
    writeSync(fd, bytes, 0, bytes.length, position)
  } finally {
    closeSync(fd)
  }
}

/** Flips one bit; a second call restores it. */
export function flipBit(path: string, position: number, bit: number): void {
  const fd = openSync(path, 'r+')
  try {
    const byte = Buffer.alloc(1)
    readSync(fd, byte, 0, 1, position)
    byte[0] = (byte[0] as number) ^ (1 << bit)
    writeSync(fd, byte, 0, 1, position)
  } finally {
    closeSync(fd)
  }
}

/** Appends a needle to the volume of a closed store, as another release may have done. The next open adopts it. */
export function appendNeedle(volume: string, data: Buffer, fields: Partial<NeedleFields>): void {
  const seed = volumeSeed(readFileSync(volume).subarray(16, 32))
  const place = { seed, offsetBytes: statSync(volume).size }
  appendFileSync(volume, encodeNeedle(needleFields(data, fields), data, place))
}

/** The salt of a volume, to build needles for it. */
export function saltOf(path: string, volumeId = 1): Buffer {
  return readFileSync(volumePath(path, volumeId)).subarray(16, 32)
}
