// The places that a site moves in from. They use no code of the product.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { expect } from 'vitest'
import { startMinio } from '../../backup/off-site/minio.js'
import { s3Client } from '../../start/s3-client.js'
import { key } from '../../start/started.js'

/** In a path, `\xe9` stands for that byte, as in the output of the commands. */
export interface OldPlace {
  /** The arguments that name it. */
  readonly words: readonly string[]
  /** What every path begins with. */
  readonly folder: string
  write(path: string, bytes: Buffer, options: { mayBackdate: boolean }): Promise<void>
  remove(path: string): Promise<void>
  /** Differs after any change. */
  describe(): Promise<unknown>
  destroy(): Promise<void>
}

export const encodeName = (name: string): string => name.split('/').map(encodeURIComponent).join('/')

export class OldDirectory implements OldPlace {
  readonly #disk = temporaryDirectory()
  readonly root = join(this.#disk, 'uploads')
  readonly words = [this.root]
  readonly folder = ''
  readonly #keepsTimes: boolean

  /** With `keepsTimes`, a file that is replaced has the same date afterwards, as after `exiftool -P`. */
  constructor({ keepsTimes }: { keepsTimes: boolean }) {
    this.#keepsTimes = keepsTimes
  }

  async write(path: string, bytes: Buffer, { mayBackdate }: { mayBackdate: boolean }): Promise<void> {
    const partial = join(this.#disk, 'partial')
    fs.writeFileSync(partial, bytes)
    if (this.#keepsTimes && mayBackdate) fs.utimesSync(partial, 1e9, 1e9)
    fs.renameSync(partial, this.prepare(path))
  }

  async remove(path: string): Promise<void> {
    fs.unlinkSync(this.prepare(path))
  }

  /** Moves a file or folder out of the root, and leaves a link to it. */
  replaceByLink(path: string): void {
    const target = join(fs.mkdtempSync(join(this.#disk, 'outside-')), 'target')
    fs.renameSync(this.prepare(path), target)
    fs.symlinkSync(target, this.prepare(path))
  }

  /** Creates its folder, and returns the path for the file system. */
  prepare(path: string): Buffer {
    const bytesOf = (text: string) =>
      Buffer.concat(text.split(/\\x(\w\w)/).map((part, at) => Buffer.from(part, at % 2 ? 'hex' : 'utf8')))
    fs.mkdirSync(bytesOf(dirname(join(this.root, path))), { recursive: true })
    return bytesOf(join(this.root, path))
  }

  async describe(): Promise<unknown> {
    const walk = (path: string): string[] => {
      const bytes = Buffer.from(path, 'latin1')
      const stats = fs.lstatSync(bytes)
      const below = stats.isDirectory() ? fs.readdirSync(bytes, 'latin1') : []
      return [`${path} ${stats.ctimeMs}`, ...below.flatMap((name) => walk(join(path, name)))]
    }
    return walk(this.#disk)
  }

  async destroy(): Promise<void> {
    fs.rmSync(this.#disk, { recursive: true })
  }
}

/** `folder` is empty, or ends with a slash. */
export async function oldMinio(folder: string): Promise<OldPlace> {
  const { port, directory } = await startMinio(['old'])
  const url = `http://127.0.0.1:${port}`
  const client = s3Client(url, key)
  const targetOf = (path: string) => `/old/${encodeName(path)}`
  if (folder !== '') expect(await client.status('PUT', `/old/${folder.slice(0, -1)}-other/a`, 'a')).toBe(200)
  return {
    words: [`s3://old/${folder}`, '--s3-endpoint', url, '--yes'],
    folder,
    write: async (path, bytes) => expect(await client.status('PUT', targetOf(path), bytes), path).toBe(200),
    remove: async (path) => expect(await client.status('DELETE', targetOf(path)), path).toBe(204),
    describe: () => client.get('/old'),
    destroy: async () => fs.rmSync(join(directory, 'old'), { recursive: true }),
  }
}
