// The file of a tree. It is read when it has changed, and replaced as a whole, so that a reader sees either the old or the new
// state. Reads run on the calling thread, because the file is small and in memory, and the thread pool would take ten times as long.
// Writes use the pool, because they wait while the disk hangs.
import fs, { type BigIntStats, type Stats } from 'node:fs'
import type { FileHandle } from 'node:fs/promises'
import { dirname } from 'node:path'
import { promisify } from 'node:util'
import { ClusterError, isClusterError } from '@backpack/protocol'
import { closedMode, privateFileMode, retryIfInUse, syncDirectory } from '@backpack/system'
import type { FileLock } from './file-lock.js'
import type { TreeContent } from './content.js'
import { damaged, decodeTree, encodeTree, fileBytesMax, formatVersion } from './format.js'
import { treePaths } from '../../znode-paths.js'
import { removeFile } from './side-files.js'

/** Longer than a tick of the clock for file times. */
const settleMs = 100

export class TreeFile {
  readonly path: string
  #content: TreeContent | undefined
  /** The bytes that `#content` was read from. */
  #bytes: Buffer | undefined
  #formatVersion = formatVersion
  #seen = ''
  /** False when the file was read right after a write. File times are too coarse to show the next write then. */
  #seenSettled = false

  constructor(path: string) {
    this.path = path
  }

  /** As last read or written. A file keeps its format until the configuration in it is migrated. */
  get formatVersion(): number {
    return this.#formatVersion
  }

  /** The current content. Undefined when there is no file. Throws TREE_DAMAGED, and TREE_AWAY when the file cannot be read. */
  read(): TreeContent | undefined {
    try {
      const now = fs.statSync(this.path, { bigint: true })
      if (this.#content !== undefined && this.#seenSettled && identify(now) === this.#seen)
        return this.#content
      const file = fs.openSync(this.path, 'r')
      try {
        const opened = fs.fstatSync(file, { bigint: true })
        if (opened.size > BigInt(fileBytesMax)) throw damaged(this.path, `it has ${opened.size} bytes`)
        this.#take(fs.readFileSync(file))
        this.#seen = identify(opened)
        this.#seenSettled = Date.now() - Number(opened.mtimeMs) > settleMs
        return this.#content
      } finally {
        fs.closeSync(file)
      }
    } catch (error) {
      if (isClusterError(error)) throw error
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
      throw this.#unreachableError('read', error)
    }
  }

  /**
   * When it returns, `content` survives a power cut. An existing file keeps its mode, unless
   * everybody could read it: it contains tokens. Throws NODE_TOO_LARGE, and TREE_AWAY; after
   * that the file has the old or the new content.
   */
  async replace(content: TreeContent, lock: FileLock): Promise<void> {
    const version = content.nodes.has(treePaths.format) ? formatVersion : this.#formatVersion
    const bytes = encodeTree(content, version)
    if (bytes.length > fileBytesMax) {
      throw new ClusterError('NODE_TOO_LARGE', `${this.path} would grow to ${bytes.length} bytes`)
    }
    try {
      await writeSynced(lock.temporaryPath, bytes, fs.statSync(this.path, { throwIfNoEntry: false }))
      await retryIfInUse(() => {
        // Another process may have presumed this one dead, and may be writing by now.
        if (!lock.isHeld()) throw new Error('Another process took over the lock')
        return promisify(fs.rename)(lock.temporaryPath, this.path)
      })
      // The next read finds these bytes, and need not parse them.
      this.#content = content
      this.#formatVersion = version
      this.#bytes = bytes
      this.#seenSettled = false
      // The change is visible by now. Without its code, the error is not taken for a full disk, after which the change is repeated.
      await syncDirectory(dirname(this.path)).catch((error: Error) =>
        Promise.reject(new Error(error.message)),
      )
    } catch (error) {
      // Otherwise the next change removes it.
      await removeFile(lock.temporaryPath).catch(() => undefined)
      throw this.#unreachableError('written', error)
    }
  }

  #take(bytes: Buffer): void {
    if (this.#content !== undefined && this.#bytes?.equals(bytes) === true) return
    this.#content = undefined
    const { formatVersion: version, ...content } = decodeTree(this.path, bytes)
    this.#content = content
    this.#formatVersion = version
    this.#bytes = bytes
  }

  #unreachableError(what: string, cause: unknown): ClusterError {
    const message = `${this.path} cannot be ${what}: ${(cause as Error).message}`
    return new ClusterError('TREE_AWAY', message, { path: this.path, cause })
  }
}

/** Each write makes another inode. The times help when an inode number is used again. */
function identify({ dev, ino, size, mtimeNs, ctimeNs }: BigIntStats): string {
  return [dev, ino, size, mtimeNs, ctimeNs].join(' ')
}

const sync = promisify(fs.fsync)

async function writeSynced(path: string, bytes: Buffer, former: Stats | undefined): Promise<void> {
  const file = await fs.promises.open(path, 'wx', privateFileMode)
  try {
    if (former !== undefined) await copyAccess(file, former)
    await file.writeFile(bytes)
    await sync(file.fd)
  } finally {
    await file.close()
  }
}

/** Gives a new file the mode of another. Root also gives it the owner, so that the daemons can still use it. */
export async function copyAccess(file: FileHandle, { uid, gid, mode }: Stats): Promise<void> {
  const own = fs.fstatSync(file.fd)
  if (process.getuid?.() === 0 && (own.uid !== uid || own.gid !== gid)) await file.chown(uid, gid)
  if (own.mode !== closedMode(mode)) await file.chmod(closedMode(mode) & 0o777)
}
