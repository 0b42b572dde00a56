// Reads the file that `export --format ndjson` writes. A line can be larger than memory. So only the descriptive fields of a blob are
// parsed, and its data is read from its offset in the file when it is needed.
import { parseJson } from '@backpack/system'
import fs from 'node:fs/promises'
import { crc32 } from '@backpack/protocol'
import { type ExportedInfo, photoJsonSchema } from '../export-format/listed-photo.js'
import { TransferError } from '../transfer-error.js'
import { rejectionOf, type Source, type SourceEntry } from './source.js'

/** No text in JSON can contain this, because its quotes would be escaped. */
const dataStart = Buffer.from(',"dataBase64":"')
const lineEnd = '"}\n'
/** More than the longest name and all other fields need. */
const infoBytesMax = 64 * 1024
/** A multiple of four characters, which are three bytes of data. */
const readBytes = 256 * 1024

interface Line {
  readonly info: ExportedInfo
  readonly dataAtBytes: number
  readonly endAtBytes: number
}

interface NdjsonSourceOptions {
  readonly prefix?: string | undefined
  /** Throws for a name that cannot be stored. */
  readonly checkName: (name: string) => void
}

export class NdjsonSource implements Source {
  readonly unit = 'bytes'
  readonly #file: fs.FileHandle
  readonly #sizeBytes: number
  readonly #options: NdjsonSourceOptions

  private constructor(file: fs.FileHandle, sizeBytes: number, options: NdjsonSourceOptions) {
    this.#file = file
    this.#sizeBytes = sizeBytes
    this.#options = options
  }

  /** Returns undefined if the file is not from an export. */
  static async open(path: string, options: NdjsonSourceOptions): Promise<NdjsonSource | undefined> {
    const file = await fs.open(path)
    const { size } = await file.stat()
    const source = new NdjsonSource(file, size, options)
    if ((await source.#lineAt(0)) !== undefined) return source
    await file.close()
    return undefined
  }

  measure(): Promise<number> {
    return Promise.resolve(Math.floor((this.#sizeBytes * 3) / 4))
  }

  async *entries(): AsyncGenerator<SourceEntry, void, undefined> {
    let atBytes = 0
    for (let number = 1; atBytes < this.#sizeBytes; number++) {
      const origin = `line ${number}`
      const line = await this.#lineAt(atBytes)
      if (line === undefined) {
        yield rejectionOf(origin, 'it is not a complete line of an export')
        atBytes = await this.#nextLineAfter(atBytes)
      } else {
        yield this.#describe(line, origin)
        atBytes = line.endAtBytes
      }
    }
  }

  /** Neither JSON strings nor Base64 contain a line break. */
  async #nextLineAfter(startBytes: number): Promise<number> {
    for (let atBytes = startBytes; atBytes < this.#sizeBytes; atBytes += readBytes) {
      const found = (await this.#bytesAt(atBytes, readBytes)).indexOf('\n')
      if (found !== -1) return atBytes + found + 1
    }
    return this.#sizeBytes
  }

  close(): Promise<void> {
    return this.#file.close()
  }

  #describe(line: Line, origin: string): SourceEntry {
    const name = (this.#options.prefix ?? '') + line.info.name
    try {
      this.#options.checkName(name)
    } catch (error) {
      return rejectionOf(origin, (error as Error).message)
    }
    return { kind: 'item', origin, ...line.info, name, open: () => this.#read(line) }
  }

  async #lineAt(atBytes: number): Promise<Line | undefined> {
    const start = await this.#bytesAt(atBytes, infoBytesMax)
    const infoBytes = start.indexOf(dataStart)
    if (infoBytes === -1) return undefined
    const info = photoJsonSchema.safeParse(parseJson(`${start.toString('utf8', 0, infoBytes)}}`)).data
    if (info === undefined) return undefined
    const dataAtBytes = atBytes + infoBytes + dataStart.length
    const dataEndBytes = dataAtBytes + Math.ceil(info.sizeBytes / 3) * 4
    const end = await this.#bytesAt(dataEndBytes, lineEnd.length)
    if (end.toString('latin1') !== lineEnd) return undefined
    return { info, dataAtBytes, endAtBytes: dataEndBytes + lineEnd.length }
  }

  /** Throws CHECKSUM_MISMATCH if the data is not what was exported. */
  async *#read({ info, dataAtBytes, endAtBytes }: Line): AsyncGenerator<Buffer, void, undefined> {
    const dataEndBytes = endAtBytes - lineEnd.length
    let checksum = 0
    for (let atBytes = dataAtBytes; atBytes < dataEndBytes; atBytes += readBytes) {
      const text = await this.#bytesAt(atBytes, Math.min(readBytes, dataEndBytes - atBytes))
      const data = Buffer.from(text.toString('latin1'), 'base64')
      checksum = crc32(data, checksum)
      if (atBytes + readBytes >= dataEndBytes && checksum !== info.checksum) {
        throw new TransferError('CHECKSUM_MISMATCH', 'The data in the file is not what was exported')
      }
      yield data
    }
  }

  async #bytesAt(atBytes: number, lengthBytes: number): Promise<Buffer> {
    const buffer = Buffer.allocUnsafe(lengthBytes)
    let filledBytes = 0
    while (filledBytes < lengthBytes) {
      const left = lengthBytes - filledBytes
      const { bytesRead } = await this.#file.read(buffer, filledBytes, left, atBytes + filledBytes)
      if (bytesRead === 0) break
      filledBytes += bytesRead
    }
    return buffer.subarray(0, filledBytes)
  }
}
