// Exports blobs as files whose paths are the names. Nothing is ever written outside the target. A name that would lead out of it,
// or that the file system rejects, gets another path, and links that are already in the target are not followed.
import { checksumOfBytes, checksumOfFile, formatChecksum } from '@backpack/protocol'
import {
  makeDirectory,
  privateDirectoryMode,
  privateFileMode,
  retryIfInUse,
  Sequence,
} from '@backpack/system'
import { randomUUID } from 'node:crypto'
import { type BigIntStats, createReadStream } from 'node:fs'
import { join } from 'node:path'
import { ExportList, listPath } from '../export-format/export-list.js'
import { escapedSegments, exportPathOf } from '../export-format/export-path.js'
import {
  type ExportedInfo,
  listLine,
  needsLine,
  recordsMetadata,
  timeStepMs,
} from '../export-format/listed-photo.js'
import { ownFolder, partPrefix, replacedFolder, scanMarkName } from '../export-format/own-folder.js'
import { TargetDisk, type TargetFiles, targetFiles } from '../export-format/target-disk.js'
import type { PhotoInfo } from '../photo-metadata.js'
import type { SourceItem } from '../sources/source.js'
import { TransferError } from '../transfer-error.js'
import { type CopiedBlob, deletedMeanwhile, type ItemTarget } from './target.js'

const tempFileMsMax = 86_400_000
const foldersKnownMax = 100_000
const nsPerMs = 1_000_000n
/** Node sets times through a floating-point number. */
const roundingNs = 2_000n
/** With these errors a file system rejects a name, not the whole export. */
const nameErrors = new Set(['EISDIR', 'ENAMETOOLONG', 'EINVAL', 'EILSEQ', 'ENOENT', 'ENOTSUP'])

const problems = {
  blocked: 'its path leads through a file or a link, or to a folder',
  refused: 'this file system rejects the name',
  folded: 'this file system confuses the name with an existing one',
  present: 'a file that no export wrote already exists',
} as const

const reasons = {
  written: undefined,
  replaced: `an older file was replaced; unless an export has recorded it, it is saved in ${ownFolder}/${replacedFolder}`,
  escaped: `its name cannot be its path here; see ${listPath} in the target`,
}

/** `older`: replace only what an earlier export may have written, and save it unless that is certain. `keep`: replace nothing. `all`: replace everything. */
type ReplaceRule = 'older' | 'keep' | 'all'

type Decision = 'replace' | 'replace other' | 'same' | 'leave' | 'keep both'

/**
 * 'escaped': the blob is not under its own name. 'replaced': there was an older file with other contents. 'left': the file that was
 * there stays.
 */
type WriteOutcome = 'written' | 'escaped' | 'replaced' | 'left'

export interface DirectoryTargetOptions {
  readonly replace?: ReplaceRule
  readonly files?: TargetFiles
  readonly smallInFlightMax?: number
}

interface TargetContext extends DirectoryTargetOptions {
  readonly files: TargetFiles
  readonly disk: TargetDisk
  readonly list: ExportList
}

type Placed = { readonly outcome: WriteOutcome } | { readonly problem: string }

export class DirectoryTarget implements ItemTarget {
  readonly smallInFlightMax: number
  /** The blobs by outcome. `listed`: those with metadata that their files cannot hold. */
  readonly counts = { written: 0, escaped: 0, replaced: 0, left: 0, listed: 0 }
  readonly #target: string
  readonly #runId = randomUUID()
  readonly #tempPath: string
  readonly #files: TargetFiles
  readonly #disk: TargetDisk
  readonly #replace: ReplaceRule
  /** Folders that exist and are not links. */
  readonly #folders = new Set<string>()
  /** It also has the photos of earlier exports to this target, because their files are still there. */
  readonly #list: ExportList
  #tempFileCount = 0
  /** Several blobs may be written at once, but they get their paths one after the other. */
  readonly #queue = new Sequence()

  private constructor(
    target: string,
    { replace = 'older', smallInFlightMax = 0, files, disk, list }: TargetContext,
  ) {
    this.smallInFlightMax = smallInFlightMax
    this.#target = target
    this.#files = files
    this.#disk = disk
    this.#replace = replace
    this.#tempPath = join(target, ownFolder, partPrefix + this.#runId)
    this.#list = list
  }

  /** Makes the target if it is missing. */
  static async open(target: string, options: DirectoryTargetOptions = {}): Promise<DirectoryTarget> {
    const { files = targetFiles } = options
    await makeDirectory(target, privateDirectoryMode)
    const folder = join(target, ownFolder)
    await files.mkdir(folder, privateDirectoryMode).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'EEXIST') throw error
    })
    if (!(await files.lstat(folder)).isDirectory()) {
      throw Object.assign(new Error('it is not a directory'), { code: 'ENOTDIR', path: folder })
    }
    await removeOldTempFiles(folder, files)
    const disk = await TargetDisk.open(folder, files)
    return new DirectoryTarget(target, {
      ...options,
      files,
      disk,
      list: await ExportList.open(target, { files }),
    })
  }

  /** The folder for the export's own files. */
  get ownPath(): string {
    return join(this.#target, ownFolder)
  }

  /** See TargetDisk. */
  get folds(): boolean {
    return this.#disk.folds
  }

  async hasUnfinishedScan(): Promise<boolean> {
    return (await this.#disk.find(join(this.ownPath, scanMarkName))) !== undefined
  }

  async markScan(isUnfinished: boolean): Promise<void> {
    const path = join(this.ownPath, scanMarkName)
    if (!isUnfinished) await this.#files.rm(path, { force: true })
    else if (!(await this.hasUnfinishedScan()))
      await (await this.#files.open(path, 'a', privateFileMode)).close()
  }

  /** Whether there is a file with the size and the time of the blob. */
  async seemsToHave(item: SourceItem): Promise<boolean> {
    return (await this.#likelyPathOf(infoOf(item))) !== undefined
  }

  /** The blob is complete when this resolves. An item from a listing is not downloaded if an earlier export has written it. */
  async take(found: SourceItem, signal: AbortSignal): Promise<CopiedBlob> {
    const isListed = found.load !== undefined
    if (isListed && (await this.#has(infoOf(found)))) {
      const head = await found.load?.(signal, { isHeadOnly: true })
      if (head !== undefined && (await this.hasMetadata(head)))
        return { outcome: 'present', checksum: found.checksum }
    }
    const item = isListed ? await found.load?.(signal) : found
    if (item === undefined) return deletedMeanwhile
    const info = infoOf(item)
    const { checksum, sizeBytes } = info
    const outcome = await this.#write(info)
    this.counts[outcome]++
    if (outcome !== 'left') return { outcome: 'imported', checksum, sizeBytes, reason: reasons[outcome] }
    // Only the report of a bucket tells the two apart, which takes another read of the file.
    const isSame =
      isListed && (await checksumOfFile(await this.#pathOf(item.name))) === formatChecksum(checksum)
    return { outcome: isSame ? 'present' : 'kept', checksum, sizeBytes }
  }

  async hasMetadata(item: SourceItem): Promise<boolean> {
    const path = await this.#pathOf(item.name)
    const escaped = escapedSegments(item.name)
    // Adding a line may reopen the list.
    const listed = await this.#queue.run(() =>
      this.#list.find(path === join(this.#target, ...escaped) ? escaped.join('/') : item.name),
    )
    return recordsMetadata(listed?.info, infoOf(item))
  }

  async *read(name: string): AsyncIterable<Buffer> {
    yield* createReadStream(await this.#pathOf(name)) as AsyncIterable<Buffer>
  }

  async #pathOf(name: string): Promise<string> {
    const file = await this.#fileOf(name)
    if (file === undefined) throw new TransferError('READ_FAILED', 'There is no file for it')
    return file.path
  }

  /** The file to which an export has written the blob of this name, if one did. */
  async #fileOf(name: string): Promise<{ path: string; stats: BigIntStats } | undefined> {
    const own = exportPathOf(name, { folds: this.#disk.folds }).segments
    for (const segments of this.#list.empty ? [own] : [escapedSegments(name), own]) {
      if (segments === undefined) continue
      const path = join(this.#target, ...segments)
      const stats = await this.#disk.find(path).catch(() => undefined)
      if (typeof stats === 'object' && stats.isFile()) return { path, stats }
    }
    return undefined
  }

  /** Whether an earlier export has written this very blob. Reads the file. */
  async #has(blob: PhotoInfo): Promise<boolean> {
    const path = await this.#likelyPathOf(blob)
    return path !== undefined && (await checksumOfFile(path)) === formatChecksum(blob.checksum)
  }

  async #likelyPathOf(blob: PhotoInfo): Promise<string | undefined> {
    const file = await this.#fileOf(blob.name)
    if (file === undefined || Number(file.stats.size) !== blob.sizeBytes) return undefined
    return Math.round(Number(file.stats.mtimeNs) / 1e6) === blob.modifiedAtMs ? file.path : undefined
  }

  async #write(photo: SourceItem & PhotoInfo): Promise<WriteOutcome> {
    const tempPath = `${this.#tempPath}-${this.#tempFileCount++}`
    try {
      await this.#writeTempFile(tempPath, photo)
      return await this.#queue.run(() => this.#settle(tempPath, photo))
    } catch (error) {
      await this.#files.rm(tempPath, { force: true })
      throw error
    }
  }

  async #settle(tempPath: string, info: PhotoInfo): Promise<WriteOutcome> {
    const path = exportPathOf(info.name, { folds: this.#disk.folds })
    const placed = path.segments === undefined ? path : await this.#place(tempPath, path.segments, info)
    if ('outcome' in placed) return placed.outcome
    const escaped = escapedSegments(info.name)
    const target = join(this.#target, ...escaped)
    const blocked = await this.#makeFolders(escaped.slice(0, -1))
    if (blocked !== undefined) throw Object.assign(new Error('it cannot be written'), { path: target })
    if (this.#replace === 'keep' && typeof (await this.#disk.find(target)) === 'object') {
      await this.#files.rm(tempPath)
      return 'left'
    }
    // The line comes first, here and in #place(): without it, the file would be imported as another photo.
    await this.#list.add(escaped.join('/'), listLine(info, placed.problem))
    await retryIfInUse(() => this.#files.rename(tempPath, target))
    return 'escaped'
  }

  /** Writes the blob to a temporary file first, so that an interrupted export leaves no partial blob under its name. */
  async #writeTempFile(
    tempPath: string,
    { modifiedAtMs, data, open }: SourceItem & PhotoInfo,
  ): Promise<void> {
    const file = await this.#files.open(tempPath, 'wx', privateFileMode)
    try {
      if (data !== undefined) await file.writeFile(data)
      else for await (const chunk of open()) await file.writeFile(chunk)
      const modifiedAt = new Date(modifiedAtMs)
      await file.utimes(modifiedAt, modifiedAt)
    } finally {
      await file.close()
    }
  }

  /** Moves the temporary file to its path, or returns why it cannot be there. */
  async #place(tempPath: string, segments: readonly string[], info: PhotoInfo): Promise<Placed> {
    try {
      const problem = await this.#makeFolders(segments.slice(0, -1))
      if (problem !== undefined) return { problem }
      const path = join(this.#target, ...segments)
      const stats = await this.#disk.find(path)
      if (stats === 'other name') return { problem: problems.folded }
      if (stats?.isDirectory() === true) return { problem: problems.blocked }
      const rule = this.#replace
      const decision =
        stats === undefined || rule === 'all'
          ? 'replace'
          : decideAbout(stats, { info, rule, isSame: await this.#hasBytesOf(path, stats, info) })
      if (decision === 'keep both') return { problem: problems.present }
      if (decision === 'leave') {
        await this.#files.rm(tempPath)
        return { outcome: 'left' }
      }
      if (stats && decision === 'replace other' && !(await this.#isRecorded(path, stats, info.name))) {
        const aside = [ownFolder, replacedFolder, this.#runId, ...segments]
        if ((await this.#makeFolders(aside.slice(0, -1))) !== undefined) return { problem: problems.present }
        await this.#files.rename(path, join(this.#target, ...aside))
      }
      await this.#recordInList(info, decision === 'replace other')
      if (decision === 'same') await this.#files.rm(tempPath)
      else {
        // If there is a link at this path, it is replaced and not followed.
        await retryIfInUse(() => this.#files.rename(tempPath, path))
        this.#disk.note(path)
      }
      await this.#forget(info.name)
      if (decision === 'same') return { outcome: 'left' }
      return { outcome: decision === 'replace other' ? 'replaced' : 'written' }
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException
      if (!nameErrors.has(code)) throw error
      return { problem: code === 'EISDIR' ? problems.blocked : problems.refused }
    }
  }

  /** Returns why the folders cannot be there. */
  async #makeFolders(segments: readonly string[]): Promise<string | undefined> {
    let path = this.#target
    for (const segment of segments) {
      path = join(path, segment)
      if (this.#folders.has(path)) continue
      const found = await this.#disk.find(path)
      if (found === 'other name') return problems.folded
      if (found === undefined) await this.#files.mkdir(path, privateDirectoryMode)
      else if (!found.isDirectory()) return problems.blocked
      this.#disk.note(path)
      if (this.#folders.size >= foldersKnownMax) this.#folders.clear()
      this.#folders.add(path)
    }
    return undefined
  }

  /** Removes what an earlier export wrote to another path, because the blob is under its own name now. */
  async #forget(name: string): Promise<void> {
    if (this.#list.empty) return
    const segments = escapedSegments(name)
    if ((await this.#list.find(segments.join('/'))) !== undefined)
      await this.#files.rm(join(this.#target, ...segments), { force: true })
  }

  /** Whether the list proves that an export has written these bytes. The time of a file proves nothing. */
  async #isRecorded(path: string, stats: BigIntStats, name: string): Promise<boolean> {
    const info = (await this.#list.find(name))?.info
    return info !== undefined && this.#hasBytesOf(path, stats, info)
  }

  async #hasBytesOf(path: string, stats: BigIntStats, info: ExportedInfo): Promise<boolean> {
    if (!stats.isFile() || Number(stats.size) !== info.sizeBytes) return false
    const file = await this.#files.open(path, 'r')
    return (await checksumOfBytes(file.createReadStream())) === formatChecksum(info.checksum)
  }

  /**
   * Lists what the file cannot hold. If the list has an earlier photo of this name, that entry is superseded. A photo that has replaced a
   * file is listed too, so that its name does not leave a saved file with every change.
   */
  async #recordInList(info: PhotoInfo, hasReplaced: boolean): Promise<void> {
    const needed = needsLine(info)
    if (needed) this.counts.listed++
    if (needed || hasReplaced || (await this.#list.find(info.name)) !== undefined)
      await this.#list.add(info.name, listLine(info))
  }

  async close(): Promise<void> {
    await this.#list.close()
    await this.#files.rmdir(this.ownPath).catch(() => undefined)
  }
}

/** A killed export leaves the file that it was writing. Another export may be running now. */
async function removeOldTempFiles(folder: string, files: TargetFiles): Promise<void> {
  for (const name of await files.readdir(folder)) {
    if (!name.startsWith(partPrefix) || name === scanMarkName) continue
    const path = join(folder, name)
    const changedAtMs = (await files.lstat(path).catch(() => undefined))?.ctimeMs ?? Date.now()
    if (Date.now() - changedAtMs > tempFileMsMax) await files.rm(path, { force: true })
  }
}

/** Decides about a file that is at the path of a blob. 'same': the file has the blob's bytes. 'replace other': it has other ones. */
function decideAbout(
  stats: BigIntStats,
  { info, rule, isSame }: { info: PhotoInfo; rule: ReplaceRule; isSame: boolean },
): Decision {
  if (!stats.isFile()) return 'replace other'
  const aheadMs = Number(stats.mtimeNs / nsPerMs) - info.modifiedAtMs
  if (rule === 'older' && aheadMs <= timeStepMs && isWholeMs(stats.mtimeNs))
    return isSame ? 'replace' : 'replace other'
  if (isSame) return 'same'
  return rule === 'keep' ? 'leave' : 'keep both'
}

/**
 * An export gives its files the time of the blob, in whole milliseconds. A file that a program has just written has a finer timestamp.
 */
function isWholeMs(timeNs: bigint): boolean {
  const restNs = timeNs % nsPerMs
  return restNs <= roundingNs || restNs >= nsPerMs - roundingNs
}

/** A bucket and a store provide all of these fields. */
function infoOf({
  version = 0n,
  checksum = 0,
  modifiedAtMs = 0,
  ...item
}: SourceItem): SourceItem & PhotoInfo {
  return { ...item, version, checksum, modifiedAtMs }
}
