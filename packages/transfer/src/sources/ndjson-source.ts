// Reads the file that `export --format ndjson` writes. A line can be larger than memory. So only the descriptive fields of a blob are
// parsed, and its data is read from its offset in the file when it is needed.
import fs from 'node:fs/promises'
import { crc32 } from '@backpack/protocol'
import { StoreError } from '../../../store/src/errors.js'
import { encodeNewName } from '../../../store/src/engine/volume/blob-name.js'
import {
  factsSchema,
  type ImportFinding,
  type ImportItem,
  type ImportSource,
  type ReadFacts,
} from '@backpack/transfer'

/** No text in JSON can contain this, because its quotes would be escaped. */
const dataStart = Buffer.from(',"dataBase64":"')
const lineEnd = '"}\n'
/** More than the longest name and all other fields need. */
const factsBytesMax = 64 * 1024
/** A multiple of four characters, which are three bytes of data. */
const readBytes = 256 * 1024

interface Line {
  readonly facts: ReadFacts
  readonly dataAtBytes: number
  readonly endAtBytes: number
}

export class NdjsonSource implements ImportSource {
  readonly unit = 'bytes'
  readonly #file: fs.FileHandle
  readonly #sizeBytes: number
  readonly #prefix: string

  private constructor(file: fs.FileHandle, sizeBytes: number, prefix: string) {
    this.#file = file
    this.#sizeBytes = sizeBytes
    this.#prefix = prefix
  }

  /** Returns undefined if the file is not from an export. */
  static async open(
    path: string,
    { prefix = '' }: { prefix?: string | undefined },
  ): Promise<NdjsonSource | undefined> {
    const file = await fs.open(path)
    const { size } = await file.stat()
    const source = new NdjsonSource(file, size, prefix)
    if ((await source.#lineAt(0)) !== undefined) return source
    await file.close()
    return undefined
  }

  measure(): Promise<number> {
    return Promise.resolve(Math.floor((this.#sizeBytes * 3) / 4))
  }

  async *findings(): AsyncGenerator<ImportFinding, void, undefined> {
    let atBytes = 0
    for (let number = 1; atBytes < this.#sizeBytes; number++) {
      const origin = `line ${number}`
      const line = await this.#lineAt(atBytes)
      if (line === undefined) {
        const reason = 'it is not a complete line of an export; it and what follows is not imported'
        yield { kind: 'refusal', origin, outcome: 'failed', reason }
        return
      }
      yield this.#describe(line, origin)
      atBytes = line.endAtBytes
    }
  }

  close(): Promise<void> {
    return this.#file.close()
  }

  #describe(line: Line, origin: string): ImportFinding {
    const name = this.#prefix + line.facts.name
    try {
      encodeNewName(name)
    } catch (error) {
      if (!(error instanceof StoreError)) throw error
      return { kind: 'refusal', origin, outcome: 'failed', reason: error.message }
    }
    const open: ImportItem['open'] = () => this.#read(line)
    return { kind: 'item', origin, ...line.facts, name, open }
  }

  async #lineAt(atBytes: number): Promise<Line | undefined> {
    const start = await this.#bytesAt(atBytes, factsBytesMax)
    const factsBytes = start.indexOf(dataStart)
    if (factsBytes === -1) return undefined
    const facts = factsOf(`${start.toString('utf8', 0, factsBytes)}}`)
    if (facts === undefined) return undefined
    const dataAtBytes = atBytes + factsBytes + dataStart.length
    const dataEndBytes = dataAtBytes + Math.ceil(facts.sizeBytes / 3) * 4
    const end = await this.#bytesAt(dataEndBytes, lineEnd.length)
    if (end.toString('latin1') !== lineEnd) return undefined
    return { facts, dataAtBytes, endAtBytes: dataEndBytes + lineEnd.length }
  }

  /** Throws CHECKSUM_MISMATCH if the data is not what was exported. */
  async *#read({ facts, dataAtBytes, endAtBytes }: Line): AsyncGenerator<Buffer, void, undefined> {
    const dataEndBytes = endAtBytes - lineEnd.length
    let checksum = 0
    for (let atBytes = dataAtBytes; atBytes < dataEndBytes; atBytes += readBytes) {
      const text = await this.#bytesAt(atBytes, Math.min(readBytes, dataEndBytes - atBytes))
      const data = Buffer.from(text.toString('latin1'), 'base64')
      checksum = crc32(data, checksum)
      if (atBytes + readBytes >= dataEndBytes && checksum !== facts.checksum) {
        throw new StoreError('CHECKSUM_MISMATCH', 'The data in the file is not what was exported')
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

function factsOf(json: string): ReadFacts | undefined {
  try {
    return factsSchema.parse(JSON.parse(json))
  } catch {
    return undefined
  }
}
