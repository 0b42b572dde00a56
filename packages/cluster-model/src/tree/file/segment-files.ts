// The segments of the audit log as files beside that of the tree: `cluster-audit-000001.jsonl` for `cluster.json`.
import { constants, statSync } from 'node:fs'
import { type FileHandle, open, readdir, readFile, rm } from 'node:fs/promises'
import { join, parse } from 'node:path'
import { ClusterError } from '@backpack/protocol'
import {
  appendLines,
  type Ballast,
  closeToOthers,
  HangGuard,
  ifMissing,
  privateFileMode,
  syncDirectory,
} from '@backpack/system'
import type { LogSegments } from '../cluster-tree.js'
import { segmentName } from '../log-segments.js'
import { copyAccess } from './tree-file.js'

const segmentBytes = 4 * 1024 ** 2
/** A command that runs as root must not follow a link that the server's user has put there. */
const appending = constants.O_RDWR | constants.O_APPEND | constants.O_NOFOLLOW

/** For segments that were made readable to others, for example by a file copy. */
export async function closeSegmentsToOthers(treePath: string): Promise<void> {
  const { dir: directory, name } = parse(treePath)
  for (const file of await readdir(directory).catch(() => []))
    if (file.startsWith(`${name}-audit-`)) await closeToOthers(join(directory, file))
}

/** The operations throw the errors of the file system, and writes throw TREE_AWAY while the disk hangs. Appends use `ballast` on a full disk. */
export function segmentFiles(treePath: string, ballast?: Ballast): LogSegments {
  const { dir: directory, name } = parse(treePath)
  const prefix = `${name}-audit-`
  const pathOf = (number: number) => join(directory, `${prefix}${segmentName(number)}.jsonl`)
  const writes = new HangGuard({
    callsMax: 2,
    hangError: () => new ClusterError('TREE_AWAY', 'The disk of the audit log hangs'),
  })

  async function append(path: string, bytes: Buffer): Promise<boolean> {
    const file = (await open(path, appending).catch(ifMissing)) ?? (await create(path))
    try {
      const { size } = await file.stat()
      if (size >= segmentBytes) return false
      await appendLines(file, bytes)
      await file.datasync()
      if (size === 0) await syncDirectory(directory)
      return true
    } finally {
      await file.close()
    }
  }

  async function create(path: string): Promise<FileHandle> {
    let file: FileHandle
    try {
      file = await open(path, appending | constants.O_CREAT | constants.O_EXCL, privateFileMode)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
      return open(path, appending)
    }
    try {
      await copyAccess(file, statSync(treePath))
      return file
    } catch (error) {
      await file.close()
      throw error
    }
  }

  return {
    segmentBytes,
    async list() {
      return (await readdir(directory))
        .filter((file) => file.startsWith(prefix))
        .flatMap((file) => /^(\d+)\.jsonl$/.exec(file.slice(prefix.length))?.[1] ?? [])
        .map(Number)
        .sort((one, other) => one - other)
    },
    read: async (number) => (await readFile(pathOf(number), 'utf8').catch(ifMissing)) ?? '',
    append(number, bytes) {
      const write = () => append(pathOf(number), bytes)
      return writes.run(() => ballast?.retry(write, bytes.length) ?? write())
    },
    remove: (number) => writes.run(() => rm(pathOf(number), { force: true })),
  }
}
