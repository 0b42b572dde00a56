// The list beside the files of an export. It is append-only, and the last line for a path wins. Lines stay on disk and are found
// by a small index, because there can be one for every photo.
import { privateFileMode } from '@backpack/system'
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { LineIndex } from './line-index.js'
import { type ListedPhoto, parseListLine, pathOfLine } from './listed-photo.js'
import { listName, ownFolder } from './own-folder.js'
import type { TargetFiles } from './target-disk.js'

export const listPath = `${ownFolder}/${listName}`

/** More than the longest name and all headers need. */
const lineBytesMax = 64 * 1024
const usualLineBytes = 1024
/** The values of headers and tags are strings, so nothing else in a line looks like this. */
const aclField = /"isPublic":(?:true|false)/
const newline = 0x0a

export interface ListOptions {
  readonly files?: Pick<TargetFiles, 'open'>
  readonly index?: LineIndex
}

export class ExportList {
  readonly #path: string
  readonly #files: Pick<TargetFiles, 'open'>
  readonly #index: LineIndex
  /** For paths that have the same index slot as another path. */
  readonly #others = new Map<string, number>()
  #file: fs.FileHandle | undefined
  #writable = false
  #sizeBytes = 0
  /** Whether the file ends with half a line, because an export was interrupted. */
  #torn = false
  #empty = true
  #hasAcls = false

  private constructor(root: string, { files = fs, index = new LineIndex() }: ListOptions) {
    this.#path = join(root, listPath)
    this.#files = files
    this.#index = index
  }

  /** Reads the whole list once. It is empty if the tree is not from an export. */
  static async open(root: string, options: ListOptions = {}): Promise<ExportList> {
    const list = new ExportList(root, options)
    try {
      list.#file = await list.#files.open(list.#path, 'r')
      await list.#load(list.#file)
    } catch (error) {
      await list.close()
      const { code = '' } = error as NodeJS.ErrnoException
      if (code !== 'ENOENT' && code !== 'ENOTDIR') throw error
    }
    return list
  }

  /** Whether the list has no valid line. */
  get empty(): boolean {
    return this.#empty
  }

  /** Whether it was exported from a bucket with object ACLs. A file without a line is then private, as 1.5.0 wrote it. */
  get hasAcls(): boolean {
    return this.#hasAcls
  }

  /** Returns the parsed last line for a path. */
  async find(path: string): Promise<ListedPhoto | undefined> {
    if (this.#empty) return undefined
    const atBytes = this.#others.get(path) ?? this.#index.get(path)
    const listed = atBytes === undefined ? undefined : parseListLine(await this.#lineAt(atBytes))
    return listed?.path === path ? listed : undefined
  }

  /** Adds a line, unless the last one for its path is the same. When it resolves, the operating system has the line. */
  async add(path: string, line: string): Promise<void> {
    const present = this.#others.get(path) ?? this.#index.get(path)
    if (present !== undefined && (await this.#lineAt(present)) === line) return
    if (!this.#writable) {
      await this.#file?.close()
      // Another export may add lines, too.
      this.#file = await this.#files.open(this.#path, 'a+', privateFileMode)
      this.#writable = true
    }
    const start = this.#torn ? '\n' : ''
    const bytes = Buffer.from(`${start}${line}\n`)
    await this.#file?.writeFile(bytes)
    this.#torn = false
    await this.#addToIndex(path, this.#sizeBytes + start.length)
    this.#sizeBytes += bytes.length
  }

  async close(): Promise<void> {
    await this.#file?.close()
    this.#file = undefined
  }

  async #load(file: fs.FileHandle): Promise<void> {
    let rest: Buffer = Buffer.alloc(0)
    for await (const chunk of file.createReadStream({
      start: 0,
      autoClose: false,
    }) as AsyncIterable<Buffer>) {
      const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk])
      let from = 0
      for (let end = bytes.indexOf(newline); end !== -1; end = bytes.indexOf(newline, from)) {
        const line = bytes.toString('utf8', from, end)
        const path = pathOfLine(line)
        this.#hasAcls ||= aclField.test(line)
        if (path !== undefined) await this.#addToIndex(path, this.#sizeBytes + from)
        from = end + 1
      }
      rest = bytes.subarray(from)
      this.#sizeBytes += from
      // No export writes such a line.
      if (rest.length > lineBytesMax) break
    }
    this.#torn = rest.length > 0
    this.#sizeBytes = (await file.stat()).size
  }

  async #addToIndex(path: string, atBytes: number): Promise<void> {
    this.#empty = false
    const taken = this.#others.has(path) ? undefined : this.#index.get(path)
    const isOwn = taken === undefined || pathOfLine(await this.#lineAt(taken)) === path
    if (isOwn && !this.#others.has(path)) this.#index.set(path, atBytes)
    else this.#others.set(path, atBytes)
  }

  async #lineAt(atBytes: number): Promise<string> {
    for (const lengthBytes of [usualLineBytes, lineBytesMax]) {
      const buffer = Buffer.allocUnsafe(lengthBytes)
      const { bytesRead = 0 } = (await this.#file?.read(buffer, 0, lengthBytes, atBytes)) ?? {}
      const end = buffer.subarray(0, bytesRead).indexOf(newline)
      if (end !== -1) return buffer.toString('utf8', 0, end)
    }
    return ''
  }
}
