// Finds the files of a directory tree. For the operating system, paths are bytes. So they stay bytes here until they become names.
import { isUtf8 } from 'node:buffer'
import { constants, lstatSync, type Stats, statSync } from 'node:fs'
import {
  checksumOfBytes,
  guessContentType,
  measurementHeaders,
  withoutMeasurements,
} from '@backpack/protocol'
import { basename, dirname, join } from 'node:path'
import fs from 'node:fs/promises'
import { ExportList, listPath } from '../export-format/export-list.js'
import { exportPathOf } from '../export-format/export-path.js'
import { type ExportedInfo, type ListedPhoto, timeStepMs } from '../export-format/listed-photo.js'
import { ownFolder, partPrefix, replacedFolder } from '../export-format/own-folder.js'
import { decodePath, type NameDecoder, showBytes, suggestEncodings } from './name-encoding.js'
import { DiskThrottle, readSteadyFile } from './read-steady-file.js'
import { rejectionOf, type Source, type SourceEntry, type SourceItem } from './source.js'
import { HiddenFiles, isHidden } from './hidden-files.js'

/** A file may have been replaced by a link since it was found. */
const readFlags = constants.O_RDONLY | constants.O_NOFOLLOW
/** With sequential stat calls, files would be found more slowly than they are stored. */
const concurrentStatsMax = 64
/** Node sets times through a floating-point number. */
const roundingMs = 0.002
const throttle = new DiskThrottle()
const separator = Buffer.from('/')
const listPathBytes = Buffer.from(listPath)
const partPath = `${ownFolder}/${partPrefix}`

interface FoundFile {
  readonly path: Buffer
  /** The path below the root. */
  readonly relative: Buffer
}

type Found = FoundFile & ({ readonly stats: Stats } | { readonly error: Error })

interface FileNow {
  readonly sizeBytes: number
  readonly modifiedAtMs: number
  /** Reads the whole file. */
  checksum(): Promise<number>
}

interface DirectorySourceOptions {
  readonly prefix?: string | undefined
  /** Reads what links lead to, also outside of the root. */
  readonly followLinks?: boolean | undefined
  /** Skips hidden and system files. Otherwise they are counted. */
  readonly excludeHidden?: boolean | undefined
  /** For a server, whose thread must not wait for the file system. It applies to entries(), not to reading them. */
  readonly neverBlocks?: boolean | undefined
  /** For names that are not UTF-8. Without it they are refused. */
  readonly decodeName?: NameDecoder | undefined
}

export class DirectorySource implements Source {
  readonly unit = 'bytes'
  hiddenFiles = new HiddenFiles()
  readonly #root: Buffer
  readonly #prefix: string
  readonly #followLinks: boolean
  readonly #excludeHidden: boolean
  readonly #neverBlocks: boolean
  readonly #decodeName: NameDecoder | undefined

  /** `prefix` is put before every relative path without any change. */
  constructor(
    root: string,
    {
      prefix = '',
      followLinks = false,
      excludeHidden = false,
      neverBlocks = false,
      decodeName,
    }: DirectorySourceOptions = {},
  ) {
    this.#root = Buffer.from(root)
    this.#prefix = prefix
    this.#followLinks = followLinks
    this.#excludeHidden = excludeHidden
    this.#neverBlocks = neverBlocks
    this.#decodeName = decodeName
  }

  async measure(signal: AbortSignal): Promise<number> {
    let bytes = 0
    for await (const found of this.#walk()) {
      signal.throwIfAborted()
      if (this.#excludeHidden && isHidden(found.relative.toString())) continue
      if ('stats' in found && found.stats.isFile()) bytes += found.stats.size
    }
    return bytes
  }

  async *entries(): AsyncGenerator<SourceEntry, void, undefined> {
    const root = this.#root.toString()
    const list = await ExportList.open(root)
    this.hiddenFiles = new HiddenFiles()
    try {
      for await (const found of this.#walk()) {
        const listed = await list.find(found.relative.toString())
        if (listed !== undefined && listed.name !== listed.path && (await isPathBelow(root, listed.name))) {
          const reason = `the blob ${listed.name} was exported to it, but there is another file of this name; keep one`
          yield rejectionOf(showBytes(found.relative), reason)
        } else if (!list.empty && found.relative.equals(listPathBytes)) {
          yield rejectionOf(listPath, 'the list of an export; it was used', 'skipped')
        } else yield await this.#describe(found, listed)
      }
    } finally {
      await list.close()
    }
  }

  #walk(): AsyncGenerator<Found, void, undefined> {
    return walk(
      { path: this.#root, relative: undefined },
      { followLinks: this.#followLinks, neverBlocks: this.#neverBlocks, above: [] },
    )
  }

  async #describe(found: Found, listed: ListedPhoto | undefined): Promise<SourceEntry> {
    const origin = showBytes(found.relative)
    // An export keeps a photo whose name is no path in a hidden folder. Its list shows that the file is a photo.
    const isEscaped = listed !== undefined && listed.name !== listed.path
    const isHiddenFile = !isEscaped && isHidden(found.relative.toString())
    if (isHiddenFile && this.#excludeHidden)
      return { ...rejectionOf(origin, 'a hidden or system file', 'skipped'), cause: 'hidden' }
    if ('error' in found) return rejectionOf(origin, found.error.message)
    const { stats, path, relative } = found
    if (stats.isSymbolicLink())
      return {
        ...rejectionOf(origin, 'a symbolic link; `import --follow-links` follows it', 'skipped'),
        cause: 'link',
      }
    if (!stats.isFile()) return rejectionOf(origin, 'neither a file nor a directory', 'skipped')
    const below = isUtf8(relative) ? relative.toString('utf8') : this.#decode(relative)
    if (below === undefined) return rejectionOf(origin, this.#whyUndecodable(relative))
    if (!isUtf8(relative) && (await isPathBelow(this.#root.toString(), below)))
      return rejectionOf(origin, `there is another file with the name ${below}, in UTF-8; keep one`)
    if (below.startsWith(partPath))
      return rejectionOf(origin, 'a partial file left by an interrupted export', 'skipped')
    if (below.startsWith(`${ownFolder}/${replacedFolder}/`))
      return rejectionOf(origin, 'a file that an export has replaced', 'skipped')
    if (isHiddenFile) this.hiddenFiles.add(origin)
    const name = this.#prefix + (listed?.name ?? below)
    const sizeBytes = stats.size
    const { modifiedAtMs, attributes: times } = fileTimesOf(stats)
    const flags = this.#followLinks ? constants.O_RDONLY : readFlags
    const open = () => readSteadyFile(path, { sizeBytes, flags })
    const item: SourceItem = {
      kind: 'item',
      origin,
      name,
      sizeBytes,
      contentType: guessContentType(name),
      modifiedAtMs,
      changedAtMs: stats.ctimeMs,
      attributes: times,
      open,
    }
    try {
      if (listed?.info === undefined) return item
      const checksum = async () => Number.parseInt(await checksumOfBytes(open()), 16)
      const metadata = await metadataNow(listed.info, { sizeBytes, modifiedAtMs, checksum })
      const attributes = { ...item.attributes, ...metadata.attributes }
      return { ...item, ...metadata, attributes, contentType: metadata.contentType ?? item.contentType }
    } catch (error) {
      return rejectionOf(origin, (error as Error).message)
    }
  }

  close(): Promise<void> {
    return Promise.resolve()
  }

  #decode(relative: Buffer): string | undefined {
    return this.#decodeName && decodePath(relative, this.#decodeName)
  }

  #whyUndecodable(relative: Buffer): string {
    if (this.#decodeName !== undefined) return 'its name is neither UTF-8 nor in the given encoding'
    return `its name is not UTF-8; ${suggestEncodings(relative)}`
  }
}

export function fileTimesOf({ mtimeMs }: Stats): Pick<SourceItem, 'attributes'> & { modifiedAtMs: number } {
  // Rounded up, because `aws s3 sync` uploads a file that is newer than its object.
  return { modifiedAtMs: Math.round(mtimeMs), attributes: { modifiedAtMs: Math.ceil(mtimeMs - roundingMs) } }
}

interface Walk {
  readonly neverBlocks: boolean
  readonly followLinks: boolean
  /** The folders above, by device and inode. A link to one of them would form a cycle. */
  readonly above: readonly string[]
}

/** Yields everything below `path` except the directories themselves. If something cannot be listed, its error is yielded. */
async function* walk(
  { path, relative }: { path: Buffer; relative: Buffer | undefined },
  { followLinks, neverBlocks, above }: Walk,
): AsyncGenerator<Found, void, undefined> {
  let names: Buffer[]
  let inside = above
  try {
    names = await fs.readdir(path, { encoding: 'buffer' })
    if (followLinks) {
      // A number cannot hold the file ids of Windows.
      const { dev, ino } = await fs.stat(path, { bigint: true })
      const identity = `${dev}:${ino}`
      if (above.includes(identity)) throw new Error('this link leads to one of its parent folders')
      inside = [...above, identity]
    }
  } catch (error) {
    if (relative === undefined) throw error
    yield { path, relative, error: error as Error }
    return
  }
  const statEntry = async (name: Buffer): Promise<Found> => {
    const found = {
      path: Buffer.concat([path, separator, name]),
      relative: relative === undefined ? name : Buffer.concat([relative, separator, name]),
    }
    try {
      const quick = neverBlocks
        ? undefined
        : throttle.ifQuick(() => (followLinks ? statSync(found.path) : lstatSync(found.path)))
      const stats = quick ?? (await (followLinks ? fs.stat(found.path) : fs.lstat(found.path)))
      return { path: found.path, relative: found.relative, stats }
    } catch (error) {
      return { ...found, error: error as Error }
    }
  }
  names.sort(Buffer.compare)
  for (let at = 0; at < names.length; at += concurrentStatsMax) {
    for (const found of await Promise.all(names.slice(at, at + concurrentStatsMax).map(statEntry))) {
      if ('error' in found || !found.stats.isDirectory()) yield found
      else yield* walk(found, { followLinks, neverBlocks, above: inside })
    }
  }
}

/**
 * Which metadata in the list of an export still applies to a file. People copy and edit such files before they import them.
 * An edited file is still the same photo, so its metadata applies, except for what describes the bytes.
 */
async function metadataNow(info: ExportedInfo, file: FileNow): Promise<Partial<SourceItem>> {
  const { contentType, expiresAtMs } = info
  const { headers = {}, attributes } = await descriptionNow(info, file)
  const metadata = { contentType, headers, expiresAtMs, attributes }
  const { 'content-encoding': encoding, ...others } = headers
  if (encoding === undefined || (await isUnchanged(info, file))) return metadata
  const note = `it was changed since the export, and is stored without its Content-Encoding: ${encoding}`
  return { ...metadata, headers: others, note }
}

/**
 * The file's time proves too little here. With a wrong ETag or checksum, clients would reject the object. A tool that turns a photo by its
 * EXIF orientation can keep the size and the time.
 */
async function descriptionNow(
  info: ExportedInfo,
  file: FileNow,
): Promise<Pick<SourceItem, 'headers' | 'attributes'>> {
  const { headers = {}, attributes } = info
  if (attributes === undefined && !measurementHeaders.some((name) => name in headers)) return info
  const isSame = file.sizeBytes === info.sizeBytes && (await file.checksum()) === info.checksum
  return isSame
    ? info
    : { headers: withoutMeasurements(headers), attributes: attributes && { tags: attributes.tags } }
}

async function isUnchanged(info: ExportedInfo, file: FileNow): Promise<boolean> {
  if (file.sizeBytes !== info.sizeBytes) return false
  if (Math.abs(file.modifiedAtMs - info.modifiedAtMs) <= timeStepMs) return true
  return (await file.checksum()) === info.checksum
}

/** Whether the tree also has a file whose path is exactly this name. */
async function isPathBelow(root: string, name: string): Promise<boolean> {
  if (exportPathOf(name).segments === undefined) return false
  const path = join(root, name)
  const stats = await fs.lstat(path).catch(() => undefined)
  // Some file systems also find a file whose name differs in case or Unicode form.
  return stats?.isFile() === true && (await fs.readdir(dirname(path))).includes(basename(path))
}
