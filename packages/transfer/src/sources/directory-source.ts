// Gives the files of a directory tree their names and metadata, for an import and for the origin of a bucket.
import { isUtf8 } from 'node:buffer'
import { constants, type Stats } from 'node:fs'
import {
  checksumOfBytes,
  guessContentType,
  measurementHeaders,
  messageOf,
  withoutMeasurements,
} from '@backpack/protocol'
import { join } from 'node:path'
import fs from 'node:fs/promises'
import { ExportList, listPath } from '../export-format/export-list.js'
import { escapedSegments } from '../export-format/export-path.js'
import { type ExportedInfo, type ListedPhoto, timeStepMs } from '../export-format/listed-photo.js'
import { ownFolder, partPrefix, replacedFolder } from '../export-format/own-folder.js'
import { TransferError } from '../transfer-error.js'
import { contentTypeOf, isImage, readStart } from './file-content.js'
import { SourceFolder, type FoundFile, ignoreAbsence, type Obstacle } from './source-folder.js'
import { stampOf } from './folder-spellings.js'
import { HiddenFiles, isHidden, isKnownSetting } from '../hidden-files.js'
import { decodePath, type NameDecoder, nameDecoder, showBytes, suggestEncodings } from './name-encoding.js'
import { railsKeyOf, railsPathOf } from './rails-layout.js'
import { readSteadyFile } from './read-steady-file.js'
import {
  type RejectionCause,
  rejectionOf,
  type Source,
  type SourceEntry,
  type SourceItem,
  type SourceRejection,
} from './source.js'
import type { SourceOptions } from './source-options.js'

/** A file may have been replaced by a link or a pipe since it was found. */
const readFlags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK
/** Node sets times through a floating-point number. */
const roundingMs = 0.002
const hiddenReason = 'a hidden or system file'
/** An import succeeds without these. */
const skippedCauses: ReadonlySet<RejectionCause> = new Set(['hidden', 'hidden-image', 'link'])

interface FileNow {
  readonly sizeBytes: number
  readonly modifiedAtMs: number
  /** Reads the whole file. */
  checksum(): Promise<number>
}

interface DirectorySourceOptions extends SourceOptions {
  /**
   * A server's thread must not wait for a file system that hangs, so no call blocks. An origin is listed many times, so entries() leaves
   * out the metadata for which a file must be read. find() has it.
   */
  readonly isOrigin?: boolean | undefined
}

/** What follows from the path of an entry. */
interface Naming {
  readonly listed: ListedPhoto | undefined
  /** An export keeps a photo whose name is no path in a hidden folder. Its list shows that the file is a photo. */
  readonly isEscaped: boolean
  /** The decoded path, or the name of an escaped photo. Undefined if it cannot be decoded. */
  readonly path: string | undefined
  /** At the target. Also undefined if the path does not fit the layout. */
  readonly name: string | undefined
  readonly isHidden: boolean
}

/** A file that the source offers. */
interface Accepted extends Naming {
  readonly kind: 'accepted'
  readonly name: string
  readonly file: FoundFile
}

type Refusal = readonly [cause: RejectionCause, reason: string]

export class DirectorySource implements Source {
  readonly unit = 'bytes'
  hiddenFiles: HiddenFiles
  readonly #root: string
  readonly #options: DirectorySourceOptions
  readonly #excludesHidden: boolean
  readonly #decodeName: NameDecoder | undefined
  readonly #tree: SourceFolder
  /** Lookups share the list of an export for as long as its file is unchanged. */
  #shared: { readonly stamp: string | undefined; readonly opening: Promise<ExportList> } | undefined
  #isClosed = false

  constructor(root: string, options: DirectorySourceOptions = {}) {
    const { followLinks = false, isOrigin = false, nameEncoding } = options
    this.#root = root
    this.#options = options
    this.#excludesHidden = options.excludeHidden !== false
    this.hiddenFiles = new HiddenFiles(this.#excludesHidden)
    this.#decodeName = nameEncoding === undefined ? undefined : nameDecoder(nameEncoding)
    this.#tree = new SourceFolder(root, { followLinks, neverBlocks: isOrigin, decodeName: this.#decodeName })
  }

  async measure(signal: AbortSignal): Promise<number> {
    let bytes = 0
    for await (const found of this.#tree.walk()) {
      signal.throwIfAborted()
      if (this.#excludesHidden && isHidden(found.relative.toString())) continue
      if ('stats' in found && found.stats.isFile()) bytes += found.stats.size
    }
    return bytes
  }

  /** Yields one entry for everything in the tree, except for the folders that can be read. */
  async *entries(): AsyncGenerator<SourceEntry, void, undefined> {
    const list = await ExportList.open(this.#root)
    this.hiddenFiles = new HiddenFiles(this.#excludesHidden)
    try {
      for await (const found of this.#tree.walk()) {
        const judged = await this.#judge(found, list)
        if (judged.kind === 'rejection') {
          const isLeftOut = judged.cause?.startsWith('hidden') === true && !isInOwnFolder(judged.origin)
          if (this.#excludesHidden && isLeftOut) this.hiddenFiles.add(judged.origin)
          yield judged
          continue
        }
        const item = this.#itemOf(judged)
        if (judged.isHidden && !this.#excludesHidden) this.hiddenFiles.add(item.origin)
        yield this.#options.isOrigin
          ? item
          : await this.#complete(item, judged).catch((error: unknown) =>
              rejectionOf(item.origin, messageOf(error)),
            )
      }
    } finally {
      await list.close()
    }
  }

  /** The ACL that an export has recorded for each item. Yields nothing unless the tree is the export of a bucket with object ACLs. */
  async *acls(): AsyncGenerator<{ name: string; isPublic: boolean }, void, undefined> {
    const list = await ExportList.open(this.#root)
    try {
      if (!list.hasAcls) return
      for await (const found of this.#tree.walk()) {
        const judged = await this.#judge(found, list)
        if (judged.kind === 'accepted')
          yield { name: judged.name, isPublic: judged.listed?.info?.attributes?.isPublic === true }
      }
    } finally {
      await list.close()
    }
  }

  async hasAcls(): Promise<boolean> {
    for await (const _ of this.acls()) return true
    return false
  }

  /** The item that entries() yields with this name. Throws if it cannot tell whether there is one. */
  async find(name: string): Promise<SourceItem | undefined> {
    const accepted = await this.#lookUp(name)
    return accepted && this.#complete(this.#itemOf(accepted), accepted)
  }

  async has(name: string): Promise<boolean> {
    return (await this.#lookUp(name)) !== undefined
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.#dropList()
  }

  async #lookUp(name: string): Promise<Accepted | undefined> {
    const { prefix = '', layout, excludeHidden, hiddenImages } = this.#options
    if (!name.startsWith(prefix)) return undefined
    const key = name.slice(prefix.length)
    const path = layout === undefined ? key : railsPathOf(key)
    const judged = await this.#withList(async (list) => {
      const isExcluded = excludeHidden && !hiddenImages && isHidden(key)
      if (isExcluded && (await escapedIn(list, path)) === undefined) return undefined
      const found = await this.#ownerOf(path, list)
      return found && this.#judge(found, list)
    })
    if (judged?.kind === 'accepted') return judged.name === name ? judged : undefined
    if (judged?.cause === 'unreadable') throw new TransferError('READ_FAILED', judged.reason)
    return undefined
  }

  async #withList<Result>(use: (list: ExportList) => Promise<Result>): Promise<Result> {
    const stamp = await stampOf(join(this.#root, listPath)).catch(ignoreAbsence)
    // A request may outlast a change of the origin's setting, and must not leave the file open.
    if (this.#isClosed) {
      const list = await ExportList.open(this.#root)
      try {
        return await use(list)
      } finally {
        await list.close()
      }
    }
    if (this.#shared?.stamp !== stamp) void this.#dropList()
    const shared = (this.#shared ??= { stamp, opening: ExportList.open(this.#root) })
    const list = await shared.opening.catch((error: unknown) => {
      if (this.#shared === shared) this.#shared = undefined
      throw error
    })
    const result = await use(list)
    // A list that was closed meanwhile has found nothing.
    if (this.#shared === shared || list.empty) return result
    throw new TransferError('READ_FAILED', 'The list of the export changed while it was read')
  }

  async #dropList(): Promise<void> {
    const shared = this.#shared
    this.#shared = undefined
    await shared?.opening.then((list) => list.close()).catch(() => undefined)
  }

  /** Several files may stand for one path: in UTF-8, in the legacy encoding, and escaped. This is the one that gets the name. */
  async #ownerOf(path: string, list: ExportList): Promise<FoundFile | undefined> {
    const escaped = await escapedIn(list, path)
    if (escaped === undefined) return this.#tree.locate(path)
    const [first, second] = isInOwnFolder(path) ? [escaped, path] : [path, escaped]
    return (await this.#tree.locate(first)) ?? this.#tree.locate(second)
  }

  async #namingOf(relative: Buffer, list: ExportList): Promise<Naming> {
    const { prefix = '', layout, excludeHidden } = this.#options
    const text = isUtf8(relative) ? relative.toString() : undefined
    const listed = text === undefined || list.empty ? undefined : await list.find(text)
    const isEscaped = listed !== undefined && listed.name !== listed.path
    const path = listed?.name ?? text ?? (this.#decodeName && decodePath(relative, this.#decodeName))
    const key = path === undefined || layout === undefined ? path : railsKeyOf(path)
    const name = key === undefined ? undefined : prefix + key
    const isObject = isEscaped || (listed !== undefined && excludeHidden === undefined)
    return { listed, isEscaped, path, name, isHidden: !isObject && isHidden(key ?? relative.toString()) }
  }

  /** The listing and the lookup both decide here. */
  async #judge(found: FoundFile | Obstacle, list: ExportList): Promise<Accepted | SourceRejection> {
    const naming = await this.#namingOf(found.relative, list)
    const reject = ([cause, reason]: Refusal, name?: string): SourceRejection => {
      const isSkipped =
        skippedCauses.has(cause) ||
        (naming.isHidden && this.#excludesHidden) ||
        ('obstacle' in found && found.obstacle === 'empty')
      return {
        ...rejectionOf(showBytes(found.relative), reason, isSkipped ? 'skipped' : 'failed'),
        cause,
        name,
        ...(name !== undefined &&
          'stats' in found && { modifiedAtMs: found.stats.mtimeMs, changedAtMs: found.stats.ctimeMs }),
      }
    }
    if ('obstacle' in found) {
      if (found.obstacle === 'system') return reject(['hidden', 'a folder of the file system'])
      return reject([found.obstacle === 'unreadable' ? 'unreadable' : 'broken-link', found.error.message])
    }
    try {
      const refusal = await this.#refusalOf(found, naming, list)
      const clash = refusal?.[0] === 'hidden' ? undefined : await this.#clashOf(found, naming, list)
      if (refusal !== undefined)
        return reject(refusal, clash === undefined && (await isOneFile(found)) ? naming.name : undefined)
      if (clash !== undefined) return reject(['name-clash', clash])
    } catch (error) {
      return reject(['unreadable', messageOf(error)])
    }
    if (naming.name !== undefined) return { ...naming, kind: 'accepted', name: naming.name, file: found }
    if (naming.path === undefined) return reject(['name-encoding', this.#whyUndecodable(found.relative)])
    return reject([
      'layout',
      'its path does not fit the layout of Rails, which has the key abcdef in ab/cd/abcdef',
    ])
  }

  /** Why an entry stays out, whatever its name at the target. */
  async #refusalOf(file: FoundFile, naming: Naming, list: ExportList): Promise<Refusal | undefined> {
    const { hiddenImages, isOrigin } = this.#options
    const { stats } = file
    if (stats.isSymbolicLink()) {
      if (this.#excludesHidden && isKnownSetting(file.relative.toString()) && (await isOneFile(file)))
        return ['hidden', hiddenReason]
      return ['link', isOrigin ? 'a symbolic link' : 'a symbolic link; `import --follow-links` follows it']
    }
    if (!stats.isFile()) return ['hidden', 'neither a file nor a directory']
    if (!naming.isHidden) return undefined
    const path = file.relative.toString()
    if (path === listPath && !list.empty) return ['hidden', 'the list of an export; it was used']
    if (path.startsWith(`${ownFolder}/${partPrefix}`))
      return ['hidden', 'a partial file left by an interrupted export']
    if (path.startsWith(`${ownFolder}/${replacedFolder}/`))
      return ['hidden', 'a file that an export has replaced']
    // Rails has a file `.keep` beside its folders.
    const isOutsideLayout = naming.path !== undefined && naming.name === undefined
    if (!this.#excludesHidden && !isOutsideLayout) return undefined
    try {
      if (stats.size === 0 || !isImage(await readStart(file.path))) return ['hidden', hiddenReason]
    } catch (error) {
      return isKnownSetting(path) ? ['hidden', hiddenReason] : ['unreadable', messageOf(error)]
    }
    return hiddenImages || isOutsideLayout ? undefined : ['hidden-image', `${hiddenReason} that is an image`]
  }

  async #clashOf(
    { relative }: FoundFile,
    { path, isEscaped }: Naming,
    list: ExportList,
  ): Promise<string | undefined> {
    if (path === undefined || (!isEscaped && isUtf8(relative) && !isInOwnFolder(path))) return undefined
    const owner = await this.#ownerOf(path, list)
    if (owner === undefined || owner.relative.equals(relative)) return undefined
    if (isEscaped)
      return `the blob ${path} was exported to it, but there is another file of this name; keep one`
    const where = owner.relative.toString() === path ? 'UTF-8' : showBytes(owner.relative)
    return `there is another file with the name ${path}, in ${where}; keep one`
  }

  #itemOf({ name, listed, file: { path, relative, stats } }: Accepted): SourceItem {
    const sizeBytes = stats.size
    const found = this.#options.isOrigin ? stats : undefined
    return {
      kind: 'item',
      origin: showBytes(relative),
      name,
      sizeBytes,
      contentType: listed?.info?.contentType ?? guessContentType(name),
      headers: listed?.info?.headers,
      expiresAtMs: listed?.info?.expiresAtMs,
      isExported: listed?.info !== undefined,
      ...fileTimesOf(stats),
      requireReadable: async () => (await fs.open(path, readFlags)).close(),
      open: () => readSteadyFile(path, { sizeBytes, flags: readFlags, found }),
    }
  }

  /** Adds the metadata that depends on the bytes. */
  async #complete(item: SourceItem, { listed, file }: Accepted): Promise<SourceItem> {
    if (listed?.info === undefined) {
      // Rails has the content type in its database, and its keys have no extension.
      if (this.#options.layout === undefined || item.contentType !== undefined) return item
      return { ...item, contentType: contentTypeOf(await readStart(file.path)) }
    }
    const checksum = async () => Number.parseInt(await checksumOfBytes(item.open()), 16)
    const metadata = await metadataNow(listed.info, {
      sizeBytes: item.sizeBytes,
      modifiedAtMs: file.stats.mtimeMs,
      checksum,
    })
    const attributes = { ...item.attributes, ...metadata.attributes }
    return { ...item, ...metadata, attributes, contentType: item.contentType }
  }

  #whyUndecodable(relative: Buffer): string {
    if (this.#decodeName !== undefined) return 'its name is neither UTF-8 nor in the given encoding'
    const advice = this.#options.isOrigin ? '' : 'with `import --name-encoding`, '
    return `its name is not UTF-8; ${advice}${suggestEncodings(relative)}`
  }
}

function fileTimesOf({
  mtimeMs,
  ctimeMs,
}: Stats): Pick<SourceItem, 'attributes' | 'modifiedAtMs' | 'changedAtMs'> {
  // Rounded up, because `aws s3 sync` uploads a file that is newer than its object.
  const attributes = { modifiedAtMs: Math.ceil(mtimeMs - roundingMs) }
  return { modifiedAtMs: Math.round(mtimeMs), changedAtMs: ctimeMs, attributes }
}

/** The path of the file to which an export has written this name, if it has escaped it. */
async function escapedIn(list: ExportList, name: string): Promise<string | undefined> {
  const listed = list.empty ? undefined : await list.find(escapedSegments(name).join('/'))
  return listed?.name === name ? listed.path : undefined
}

function isInOwnFolder(path: string): boolean {
  return path.startsWith(`${ownFolder}/`)
}

/** A link may stand for a whole folder. */
async function isOneFile({ path, stats }: FoundFile): Promise<boolean> {
  const target = stats.isSymbolicLink() ? await fs.stat(path).catch(() => undefined) : stats
  return target?.isFile() === true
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
