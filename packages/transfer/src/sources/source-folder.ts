// The entries of a directory tree. A walk and a lookup take the same steps, so they agree about every link. For the operating system,
// paths are bytes, and they stay bytes here.
import { lstatSync, type Stats } from 'node:fs'
import fs from 'node:fs/promises'
import { dirname } from 'node:path'
import { exportPathOf } from '../export-format/export-path.js'
import { hasCode } from '../transfer-error.js'
import { readStart } from './file-content.js'
import { FolderSpellings, readNames } from './folder-spellings.js'
import { isOfFileSystem } from '../hidden-files.js'
import type { NameDecoder } from './name-encoding.js'
import { DiskThrottle } from './read-steady-file.js'

/** With sequential stat calls, files would be found more slowly than they are stored. */
const concurrentStatsMax = 64
const throttle = new DiskThrottle()
const separator = Buffer.from('/')
const codesOfAbsence = new Set(['ENOENT', 'ENOTDIR', 'ENAMETOOLONG', 'ELOOP'])

interface Place {
  /** The links that were followed are resolved in it. */
  readonly path: Buffer
  /** The path below the root. */
  readonly relative: Buffer
}

interface Folder extends Place {
  /** Only if links are followed: this folder and those above, by device and inode. A link to one of them would form a cycle. */
  readonly identities: readonly string[]
  readonly isLinked: boolean
}

/** Anything but a folder. It is a link only if links are not followed. */
export interface FoundFile extends Place {
  readonly stats: Stats
}

export interface Obstacle extends Place {
  /** 'dangling' and 'empty' are links that may lead to a disk which is not mounted. 'system' is a folder such as lost+found. */
  readonly obstacle: 'unreadable' | 'dangling' | 'empty' | 'forbidden' | 'system'
  readonly error: Error
}

interface SourceFolderOptions {
  readonly followLinks: boolean
  readonly neverBlocks: boolean
  readonly decodeName: NameDecoder | undefined
}

export class SourceFolder {
  readonly #root: Buffer
  readonly #options: SourceFolderOptions
  readonly #legacyNames: FolderSpellings | undefined
  readonly #exactNames = FolderSpellings.inUtf8()

  constructor(root: string, options: SourceFolderOptions) {
    this.#root = Buffer.from(root)
    this.#options = options
    this.#legacyNames = options.decodeName && FolderSpellings.inEncoding(options.decodeName)
  }

  /** Yields everything except the folders themselves, in byte order within each folder. Throws if the root cannot be read. */
  async *walk(): AsyncGenerator<FoundFile | Obstacle, void, undefined> {
    yield* this.#walk(await this.#top())
  }

  /**
   * The regular file whose decoded path is exactly this one. If there are several, UTF-8 comes first, segment by segment. Throws if it
   * cannot tell whether there is one.
   */
  async locate(path: string): Promise<FoundFile | undefined> {
    const segments = path.split('/')
    return segments.every(canBeEntry) ? this.#locate(await this.#top(), segments) : undefined
  }

  async #top(): Promise<Folder> {
    const identities = this.#options.followLinks ? [await identityOf(this.#root)] : []
    return { path: this.#root, relative: Buffer.alloc(0), identities, isLinked: false }
  }

  async *#walk(folder: Folder): AsyncGenerator<FoundFile | Obstacle, void, undefined> {
    let names: string[]
    try {
      names = await readNames(folder.path)
    } catch (error) {
      if (folder.relative.length === 0) throw error
      yield obstacleAt(folder, isClosedSystemFolder(folder, error) ? 'system' : 'unreadable', error)
      return
    }
    if (folder.isLinked && names.length === 0) yield obstacleAt(folder, 'empty', emptyTarget())
    else if (names.length === 0 && isOfFileSystem(folder.relative.toString()))
      yield obstacleAt(folder, 'system', new Error('it is empty'))
    for (let at = 0; at < names.length; at += concurrentStatsMax) {
      const batch = names.slice(at, at + concurrentStatsMax)
      for (const found of await Promise.all(
        batch.map((name) => this.#step(folder, Buffer.from(name, 'latin1'))),
      )) {
        if ('identities' in found) yield* this.#walk(found)
        else yield found
      }
    }
  }

  async #locate(folder: Folder, [name = '', ...rest]: readonly string[]): Promise<FoundFile | undefined> {
    try {
      for await (const found of this.#entriesNamed(folder, name)) {
        if ('stats' in found && rest.length === 0 && found.stats.isFile()) return found
        if ('obstacle' in found && found.obstacle !== 'forbidden') throw found.error
        const below = 'identities' in found && rest.length > 0 ? await this.#locate(found, rest) : undefined
        if (below !== undefined) return below
      }
    } catch (error) {
      if (isClosedSystemFolder(folder, error)) return undefined
      throw error
    }
    if (folder.isLinked && (await isEmptyFolder(folder.path))) throw emptyTarget()
    return undefined
  }

  async *#entriesNamed(folder: Folder, name: string): AsyncGenerator<Folder | FoundFile | Obstacle> {
    const found = await this.#step(folder, Buffer.from(name))
    const isMissing = 'obstacle' in found && found.obstacle === 'unreadable' && isAbsence(found.error)
    if (!isMissing && (await this.#isExact(folder, name))) yield found
    if (this.#legacyNames === undefined || /^\p{ASCII}*$/u.test(name)) return
    for (const spelling of await this.#legacyNames.find(folder.path, name)) yield this.#step(folder, spelling)
  }

  /** Some file systems also find an entry whose name differs in case or Unicode form. A deleted photo would return under that name. */
  async #isExact({ path }: Folder, name: string): Promise<boolean> {
    for (const other of otherSpellingsOf(name)) {
      const stats = await fs.lstat(joined(path, other)).catch(ignoreAbsence)
      if (stats !== undefined) return (await this.#exactNames.find(path, name)).length > 0
    }
    return true
  }

  async #step(folder: Folder, name: Buffer): Promise<Folder | FoundFile | Obstacle> {
    const { followLinks, neverBlocks } = this.#options
    const path = joined(folder.path, name)
    const relative = folder.relative.length === 0 ? name : joined(folder.relative, name)
    try {
      const quick = neverBlocks ? undefined : throttle.ifQuick(() => lstatSync(path))
      const stats = quick ?? (await fs.lstat(path))
      if (followLinks && stats.isSymbolicLink()) return await follow(folder, { path, relative })
      if (!stats.isDirectory()) return { path, relative, stats }
      const inner = { path, relative, identities: folder.identities, isLinked: false }
      return followLinks ? await enter(inner) : inner
    } catch (error) {
      return obstacleAt({ path, relative }, 'unreadable', error)
    }
  }
}

async function follow({ identities }: Folder, link: Place): Promise<Folder | FoundFile | Obstacle> {
  let path: Buffer
  try {
    path = await fs.realpath(link.path, { encoding: 'buffer' })
  } catch (error) {
    if (hasCode(error, 'ELOOP')) return obstacleAt(link, 'forbidden', new Error('this link leads to itself'))
    if (!isAbsence(error)) throw error
    return obstacleAt(link, 'dangling', new Error('the target of this link is missing, or is not mounted'))
  }
  if ((await Promise.all(foldersAbove(path).map(isDataDirectory))).includes(true))
    return inDataDirectory(link)
  const stats = await fs.lstat(path)
  return stats.isDirectory() ? enter({ ...link, path, identities, isLinked: true }) : { ...link, path, stats }
}

/** `folder` still has the identities of its parent. */
async function enter(folder: Folder): Promise<Folder | Obstacle> {
  const identity = await identityOf(folder.path)
  if (folder.identities.includes(identity))
    return obstacleAt(folder, 'forbidden', new Error('this link leads to one of its parent folders'))
  try {
    if (await isDataDirectory(folder.path)) return inDataDirectory(folder)
  } catch (error) {
    if (!isClosedSystemFolder(folder, error)) throw error
  }
  return { ...folder, identities: [...folder.identities, identity] }
}

/**
 * Whether this is the directory of a server, a store or a backup, which have keys and private photos. Their files identify them. A list of
 * paths would miss a disk that is added later, a bind mount, and the directories of the other machines of a cluster.
 */
async function isDataDirectory(folder: Buffer): Promise<boolean> {
  const statsOf = (name: string) => fs.stat(joined(folder, name)).catch(ignoreAbsence)
  const matches = async (name: string, start: RegExp) =>
    (await statsOf(name))?.isFile() === true && start.test(await readStart(joined(folder, name)))
  const found = await Promise.all([
    matches('cluster.json', /"backpack-(?:tree|member)"/),
    matches('backup.json', /"format": ?\d+,\s*"state"/),
    statsOf('store.json').then((stats) => stats && statsOf('volumes')),
    statsOf('migrated.json').then((stats) => stats && statsOf('cluster-secret')),
  ])
  return found.some(Boolean)
}

function inDataDirectory(place: Place): Obstacle {
  return obstacleAt(place, 'forbidden', new Error('it leads into a data directory of Backpack'))
}

function emptyTarget(): Error {
  return new Error('this link leads to an empty folder, which may not be mounted')
}

function obstacleAt({ path, relative }: Place, obstacle: Obstacle['obstacle'], error: unknown): Obstacle {
  return { path, relative, obstacle, error: error as Error }
}

function isClosedSystemFolder({ relative }: Place, error: unknown): boolean {
  return (hasCode(error, 'EACCES') || hasCode(error, 'EPERM')) && isOfFileSystem(relative.toString())
}

function foldersAbove(path: Buffer): Buffer[] {
  const parent = Buffer.from(dirname(path.toString('latin1')), 'latin1')
  return parent.equals(path) ? [] : [parent, ...foldersAbove(parent)]
}

async function identityOf(path: Buffer): Promise<string> {
  // A number cannot hold the file ids of Windows.
  const { dev, ino } = await fs.stat(path, { bigint: true })
  return `${dev}:${ino}`
}

/** False for a name that the operating system would take for another one. */
function canBeEntry(name: string): boolean {
  if (/^\.{0,2}$|[\0\p{Surrogate}]/u.test(name)) return false
  return process.platform !== 'win32' || exportPathOf(`folder/${name}`).problem === undefined
}

/** At most one in another case, and one in another Unicode form. Case-insensitive file systems agree only about ASCII. */
function otherSpellingsOf(name: string): string[] {
  const swapped = (letter: string) =>
    letter === letter.toLowerCase() ? letter.toUpperCase() : letter.toLowerCase()
  const cases = [name.replace(/[a-z]/i, swapped), name.toLowerCase(), name.toUpperCase()]
  const forms = [name.normalize('NFC'), name.normalize('NFD')]
  return [cases, forms].flatMap((others) => others.find((other) => other !== name) ?? [])
}

function joined(folder: Buffer, name: Buffer | string): Buffer {
  return Buffer.concat([folder, separator, typeof name === 'string' ? Buffer.from(name) : name])
}

/** Reads only the first entry. */
export async function isEmptyFolder(path: Buffer | string): Promise<boolean> {
  const folder = await fs.opendir(path, { bufferSize: 1 })
  try {
    return (await folder.read()) === null
  } finally {
    await folder.close()
  }
}

function isAbsence(error: unknown): boolean {
  return codesOfAbsence.has((error as NodeJS.ErrnoException).code ?? '')
}

export function ignoreAbsence(error: unknown): undefined {
  if (!isAbsence(error)) throw error
  return undefined
}
