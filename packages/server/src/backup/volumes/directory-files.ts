// The files of a backup in a directory.
import { crc32 } from '@backpack/protocol'
import { makeDirectory, privateDirectoryMode } from '@backpack/system'
import {
  type DiskFile,
  type DiskFiles,
  nodeDiskFiles,
  readAt,
  readFully,
  StoreError,
  writeFully,
} from '@backpack/store/internal'
import { existsSync, readdirSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import type { BackupFiles, FileContent, FileSlice } from './backup-files.js'

const chunkBytes = 1024 * 1024

export function directoryFiles(directory: string, disk: DiskFiles = nodeDiskFiles): BackupFiles {
  const nameOf = (path: string) => join(directory, path)
  return {
    nameOf,
    nameOfHash: (sha256) => sha256,
    async list(folder) {
      const sizes = new Map<string, number>()
      for (const [path, sizeBytes] of filesBelow(directory, folder)) {
        sizes.set(path, sizeBytes)
        // This takes minutes on a large network share. Meanwhile the process must renew its lock, and respond to its server.
        await setImmediate()
      }
      return sizes
    },
    read: (path, slice) => readFile(disk, nameOf(path), slice),
    async write(path, content) {
      for (const folder of [dirname(dirname(path)), dirname(path)])
        if (folder !== '.') await makeDirectory(nameOf(folder), privateDirectoryMode)
      await writeFile(disk, nameOf(path), content)
    },
    remove: (path) => disk.remove(nameOf(path)),
    async sync(paths) {
      const folders = new Set([...paths].flatMap((path) => [dirname(path), dirname(dirname(path)), '.']))
      for (const folder of folders) await disk.syncDirectory(nameOf(folder)).catch(unlessUnsupported)
    },
    isUnreadable(error) {
      const { code, syscall } = error as NodeJS.ErrnoException
      return code === 'ENOENT' || code === 'ENOTDIR' || (code === 'EIO' && syscall === 'read')
    },
  }
}

/** Some network shares cannot sync a directory, and their server keeps the names. Any other error of a sync is thrown again. */
export function unlessUnsupported(error: unknown): void {
  const { code = '', syscall } = error as NodeJS.ErrnoException
  if (syscall !== 'fsync' || !['EINVAL', 'ENOTSUP', 'ENOSYS'].includes(code)) throw error
}

function* filesBelow(directory: string, folder: string): Generator<[string, number]> {
  if (!existsSync(join(directory, folder))) return
  for (const entry of readdirSync(join(directory, folder), { withFileTypes: true })) {
    const path = `${folder}/${entry.name}`
    if (entry.isDirectory()) yield* filesBelow(directory, path)
    else yield [path, statSync(join(directory, path), { throwIfNoEntry: false })?.size ?? 0]
  }
}

async function* readFile(
  disk: DiskFiles,
  path: string,
  slice: FileSlice | undefined,
): AsyncGenerator<Buffer> {
  const file = await disk.open(path, 'r')
  try {
    const endBytes = slice === undefined ? await file.size() : slice.offsetBytes + slice.lengthBytes
    for (let at = slice?.offsetBytes ?? 0; at < endBytes; at += chunkBytes) {
      const chunk = await readAt(file, at, Math.min(chunkBytes, endBytes - at))
      if (chunk.length === 0) return
      yield chunk
    }
  } finally {
    await file.close()
  }
}

/** Throws WRITE_FAILED if other bytes are read back, and the errors of the disk. */
async function writeFile(disk: DiskFiles, path: string, content: FileContent): Promise<void> {
  const temporary = `${path}.tmp`
  if (existsSync(temporary)) await disk.remove(temporary)
  const file = await disk.open(temporary, 'wx+')
  try {
    let sizeBytes = 0
    let checksum = 0
    for await (const chunk of content.open()) {
      await writeFully(file, [chunk], sizeBytes)
      sizeBytes += chunk.length
      checksum = crc32(chunk, checksum)
    }
    await file.dataSync()
    if ((await checksumOf(file, sizeBytes)) !== checksum)
      throw new StoreError('WRITE_FAILED', `${temporary} differs from what was written; check its disk`)
  } catch (error) {
    await disk.remove(temporary).catch(() => undefined)
    throw error
  } finally {
    await file.close()
  }
  await disk.rename(temporary, path)
}

async function checksumOf(file: DiskFile, sizeBytes: number): Promise<number> {
  const buffer = Buffer.allocUnsafe(Math.min(chunkBytes, sizeBytes))
  let checksum = 0
  for (let at = 0; at < sizeBytes; at += chunkBytes)
    checksum = crc32(buffer.subarray(0, await readFully(file, buffer, at)), checksum)
  return checksum
}
