// Imports a 2013 store from its index logs alone, for a store whose Redis is lost. The newest record of each name wins. Every
// name is held in memory and takes some hundred bytes. An import with Redis does not need this memory.
import { ifMissing } from '@backpack/system'
import fs from 'node:fs/promises'
import { rejectionOf, showBytes, type Source, type SourceEntry } from '@backpack/transfer'
import { type DataFiles2013, decodeRawName, type Blob2013, entryOf, refuseCollision } from './data-files.js'
import { type MetaLogContents, parseMetaLog } from './meta-log.js'

/** A Map can hold 2^24 keys. */
const namesPerMap = 2 ** 23

export class LogSource2013 implements Source {
  readonly unit = 'blobs'
  readonly #files: DataFiles2013

  /** Takes ownership of the files: close() closes them. */
  constructor(files: DataFiles2013) {
    this.#files = files
  }

  async measure(signal: AbortSignal): Promise<number> {
    let records = 0
    for (const fileId of this.#files.ids()) {
      signal.throwIfAborted()
      records += (await this.#readLog(fileId))?.records.length ?? 0
    }
    return records
  }

  async *entries(): AsyncGenerator<SourceEntry, void, undefined> {
    const seen = new SeenNames()
    for (const fileId of this.#files.ids()) {
      const contents = await this.#readLog(fileId)
      if (contents === undefined) {
        yield rejectionOf(`data_${fileId}`, `data_${fileId}.meta is missing, so that its blobs have no names`)
        continue
      }
      for (const { fromByte, toByte } of contents.gaps) {
        yield rejectionOf(
          `data_${fileId}.meta, bytes ${fromByte} to ${toByte - 1}`,
          'they do not form a valid record',
        )
      }
      for (const { name, nameCut, offsetBytes, lengthBytes } of contents.records.toReversed()) {
        const blob = { raw: name, location: { fileId, offsetBytes, lengthBytes } }
        if (nameCut) {
          const origin = `${showBytes(name)} (data_${fileId}, ${lengthBytes} bytes at ${offsetBytes})`
          yield rejectionOf(origin, 'the end of its name is lost: it has characters beyond ASCII')
          continue
        }
        const entry = this.#describe(blob, seen)
        if (entry !== undefined) yield entry
      }
    }
  }

  /** Returns undefined if the same name was stored again later. */
  #describe(blob: Blob2013, seen: SeenNames): SourceEntry | undefined {
    const name = decodeRawName(blob.raw)
    if (name === undefined) return entryOf(blob, this.#files)
    const raw = blob.raw.toString('utf8')
    const later = seen.get(name)
    if (later === undefined) {
      seen.set(name, raw)
      return entryOf(blob, this.#files)
    }
    return later === raw ? undefined : refuseCollision(blob, later)
  }

  async #readLog(fileId: number): Promise<MetaLogContents | undefined> {
    const bytes = await fs.readFile(this.#files.metaPath(fileId)).catch(ifMissing)
    return bytes && parseMetaLog(bytes, this.#files.sizeBytes(fileId) ?? 0)
  }

  close(): Promise<void> {
    return this.#files.close()
  }
}

/** The raw form of every name that was found so far. */
class SeenNames {
  readonly #maps = [new Map<string, string>()]

  get(name: string): string | undefined {
    for (const map of this.#maps) {
      const raw = map.get(name)
      if (raw !== undefined) return raw
    }
    return undefined
  }

  set(name: string, raw: string): void {
    const last = this.#maps.at(-1)
    if (last !== undefined && last.size < namesPerMap) last.set(name, raw)
    else this.#maps.push(new Map([[name, raw]]))
  }
}
