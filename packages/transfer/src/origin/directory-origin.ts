// A directory as an origin. It follows no link below its root, and takes no hidden file. It makes no blocking call, because a network file
// system may hang.
import { guessContentType } from '@backpack/protocol'
import { constants, type Stats } from 'node:fs'
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { DirectorySource, fileTimesOf } from '../sources/directory-source.js'
import { isHidden } from '../sources/hidden-files.js'
import type { SourceEntry, SourceItem } from '../sources/source.js'
import { TransferError } from '../transfer-error.js'
import { isPlainPath, type Origin } from './origin.js'

const readBytes = 256 * 1024
const codesOfAbsence = new Set(['ENOENT', 'ENOTDIR', 'ENAMETOOLONG', 'ELOOP'])

export class DirectoryOrigin implements Origin {
  readonly #root: string
  readonly #witness: string

  /** `witness` comes from findWitness(). */
  constructor(root: string, witness: string) {
    this.#root = root
    this.#witness = witness
  }

  /** An entry whose absence shows later that the directory is not mounted. Throws READ_FAILED if the directory cannot be an origin. */
  static async findWitness(root: string): Promise<string> {
    const names = (await fs.readdir(root)).filter((name) => !isHidden(name) && name !== 'lost+found').sort()
    const [witness] = names
    if (witness === undefined)
      throw new TransferError('READ_FAILED', 'It is empty, so it is probably not mounted')
    const known = new Set(names)
    const otherCase = names
      .flatMap((name) => [name.toUpperCase(), name.toLowerCase()])
      .find((name) => !known.has(name))
    if (
      otherCase !== undefined &&
      (await fs.lstat(join(root, otherCase)).catch(() => undefined)) !== undefined
    )
      throw new TransferError(
        'READ_FAILED',
        'Its file system ignores case, so a deleted photo would return under another spelling. Use `backpack import`',
      )
    return witness
  }

  async find(name: string): Promise<SourceItem | undefined> {
    const found = await this.#locate(name)
    if (found === undefined) return undefined
    const { path, stats } = found
    const open = () => readFile(path, stats)
    return {
      kind: 'item',
      origin: name,
      name,
      sizeBytes: stats.size,
      contentType: guessContentType(name),
      ...fileTimesOf(stats),
      open,
    }
  }

  async has(name: string): Promise<boolean> {
    return (await this.#locate(name)) !== undefined
  }

  entries(): AsyncIterable<SourceEntry> {
    return new DirectorySource(this.#root, { excludeHidden: true, neverBlocks: true }).entries()
  }

  async requireAvailable(): Promise<void> {
    await fs.lstat(join(this.#root, this.#witness)).catch((error: Error) => {
      throw new TransferError('READ_FAILED', `The directory is probably not mounted: ${error.message}`)
    })
  }

  close(): Promise<void> {
    return Promise.resolve()
  }

  async #locate(name: string): Promise<{ path: string; stats: Stats } | undefined> {
    if (!isPlainPath(name) || isHidden(name)) return undefined
    try {
      const path = join(await fs.realpath(this.#root), name)
      const stats = await fs.lstat(path)
      if (stats.isFile() && (await fs.realpath(path)) === path) return { path, stats }
    } catch (error) {
      if (!codesOfAbsence.has((error as NodeJS.ErrnoException).code ?? '')) throw error
    }
    await this.requireAvailable()
    return undefined
  }
}

/** Throws before it ends if the path has led to another file than the one that was found, or that has changed. */
async function* readFile(path: string, found: Stats): AsyncGenerator<Buffer, void, undefined> {
  const file = await fs.open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK)
  const requireSame = async () => {
    const { dev, ino, size, mtimeMs } = await file.stat()
    if (dev !== found.dev || ino !== found.ino || size !== found.size || mtimeMs !== found.mtimeMs)
      throw new TransferError('READ_FAILED', 'The file changed while it was read')
  }
  try {
    await requireSame()
    for (let at = 0; at < found.size; ) {
      const buffer = Buffer.allocUnsafe(Math.min(readBytes, found.size - at))
      const { bytesRead } = await file.read(buffer, 0, buffer.length, at)
      if (bytesRead === 0) break
      at += bytesRead
      yield buffer.subarray(0, bytesRead)
    }
    await requireSame()
  } finally {
    await file.close()
  }
}
