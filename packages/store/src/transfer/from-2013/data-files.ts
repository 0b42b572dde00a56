// The data files of a 2013 store, opened only for reading, and the names and locations of its blobs.
import type { FileHandle } from 'node:fs/promises'
import { join } from 'node:path'
import { StoreError } from '../../errors.js'
import { isUtf8 } from 'node:buffer'
import { encodeNewName } from '../../engine/volume/blob-name.js'
import { guessContentType } from '@backpack/protocol'
import { type SourceEntry, rejectionOf, showBytes, type SourceRejection } from '@backpack/transfer'
import fs from 'node:fs/promises'

const dataFile = /^data_(\d{1,9})$/
const readBytes = 256 * 1024
const locationPattern = /^(\d{1,9}):(\d{1,10}):(\d{1,10})$/

/** Where a blob is in the data files. */
export interface Location2013 {
  readonly fileId: number
  readonly offsetBytes: number
  readonly lengthBytes: number
}

export interface Blob2013 {
  /** The raw request target after its slash. */
  readonly raw: Buffer
  readonly location: Location2013
}

export class DataFiles2013 {
  readonly directory: string
  readonly #files: ReadonlyMap<number, { handle: FileHandle; sizeBytes: number }>

  private constructor(directory: string, files: Map<number, { handle: FileHandle; sizeBytes: number }>) {
    this.directory = directory
    this.#files = files
  }

  /** Throws IMPORT_INVALID if the directory has no data file. */
  static async open(directory: string): Promise<DataFiles2013> {
    const files = new Map<number, { handle: FileHandle; sizeBytes: number }>()
    const opened = new DataFiles2013(directory, files)
    try {
      for (const name of await fs.readdir(directory)) {
        const [, id] = dataFile.exec(name) ?? []
        if (id === undefined) continue
        const handle = await fs.open(join(directory, name), 'r')
        files.set(Number(id), { handle, sizeBytes: (await handle.stat()).size })
      }
    } catch (error) {
      await opened.close()
      throw error
    }
    if (files.size > 0) return opened
    throw new StoreError(
      'IMPORT_INVALID',
      `${directory} holds no data of a 2013 store: there is no file data_N`,
    )
  }

  /** Returns the ids of the files, newest first. */
  ids(): number[] {
    return [...this.#files.keys()].sort((a, b) => b - a)
  }

  sizeBytes(fileId: number): number | undefined {
    return this.#files.get(fileId)?.sizeBytes
  }

  /** Returns undefined if the bytes of a location exist, otherwise what is wrong. */
  problemOf({ fileId, offsetBytes, lengthBytes }: Location2013): string | undefined {
    const sizeBytes = this.sizeBytes(fileId)
    if (sizeBytes === undefined) return `data_${fileId} is missing`
    if (lengthBytes === 0) return 'it has no bytes; a blob has at least one'
    if (offsetBytes + lengthBytes <= sizeBytes) return undefined
    return `it would end at byte ${offsetBytes + lengthBytes} of data_${fileId}, which has ${sizeBytes} bytes`
  }

  /** Yields the bytes of a location in chunks. Throws LENGTH_MISMATCH if the file ends too early. */
  async *read({ fileId, offsetBytes, lengthBytes }: Location2013): AsyncGenerator<Buffer, void, undefined> {
    const handle = this.#files.get(fileId)?.handle
    const endBytes = offsetBytes + lengthBytes
    let position = offsetBytes
    while (position < endBytes) {
      const buffer = Buffer.allocUnsafe(Math.min(readBytes, endBytes - position))
      const { bytesRead = 0 } = (await handle?.read({ buffer, position })) ?? {}
      if (bytesRead === 0)
        throw new StoreError('LENGTH_MISMATCH', `data_${fileId} ends before byte ${endBytes}`)
      yield buffer.subarray(0, bytesRead)
      position += bytesRead
    }
  }

  metaPath(fileId: number): string {
    return join(this.directory, `data_${fileId}.meta`)
  }

  async close(): Promise<void> {
    for (const { handle } of this.#files.values()) await handle.close()
  }
}

/**
 * Returns the name for a raw request target. The 2013 store never decoded targets. So this decodes the percent signs once, as the
 * daemon does. Returns undefined if the result is not text.
 */
export function decodeRawName(raw: Buffer): string | undefined {
  if (!isUtf8(raw)) return undefined
  const text = raw.toString('utf8')
  if (!text.includes('%')) return text
  try {
    return decodeURIComponent(text)
  } catch {
    return undefined
  }
}

/** Reads a Redis value `file:offset:length`. Returns undefined if the value is something else. */
export function parseLocation(value: string): Location2013 | undefined {
  const [, fileId, offsetBytes, lengthBytes] = locationPattern.exec(value) ?? []
  if (fileId === undefined) return undefined
  return { fileId: Number(fileId), offsetBytes: Number(offsetBytes), lengthBytes: Number(lengthBytes) }
}

/** Whether `a` was stored later than `b`. Data files are filled one after another, each from its beginning to its end. */
export function isLater(a: Location2013, b: Location2013): boolean {
  return a.fileId === b.fileId ? a.offsetBytes > b.offsetBytes : a.fileId > b.fileId
}

function formatLocation({ fileId, offsetBytes, lengthBytes }: Location2013): string {
  return `data_${fileId}, ${lengthBytes} bytes at ${offsetBytes}`
}

export function originOf({ raw, location }: Blob2013): string {
  return `${showBytes(raw)} (${formatLocation(location)})`
}

/** An item to import, or why the blob cannot be imported. The content type is a guess from the name: the 2013 store kept none. */
export function entryOf(blob: Blob2013, files: DataFiles2013): SourceEntry {
  const origin = originOf(blob)
  const name = decodeRawName(blob.raw)
  if (name === undefined) return rejectionOf(origin, 'its name does not decode to UTF-8')
  try {
    encodeNewName(name)
  } catch (error) {
    if (error instanceof StoreError) return rejectionOf(origin, error.message)
    throw error
  }
  const problem = files.problemOf(blob.location)
  if (problem !== undefined) return rejectionOf(origin, problem)
  return {
    kind: 'item',
    origin,
    name,
    sizeBytes: blob.location.lengthBytes,
    contentType: guessContentType(name),
    open: () => files.read(blob.location),
  }
}

/** If the names of two blobs decode to the same name, only the later blob can be kept. `laterOrigin` says which one that is. */
export function refuseCollision(earlier: Blob2013, laterOrigin: string): SourceRejection {
  const reason = `its name decodes to the same as that of ${laterOrigin}, which is later and is imported instead`
  return rejectionOf(originOf(earlier), reason)
}
