// Exports blobs as lines of JSON, the data in Base64. They go to a file, or to a stream such as standard output.
import { privateFileMode } from '@backpack/system'
import fs from 'node:fs/promises'
import { once } from 'node:events'
import type { Writable } from 'node:stream'
import { photoJsonOf } from '../export-format/listed-photo.js'
import type { PhotoInfo } from '../photo-metadata.js'
import type { SourceItem } from '../sources/source.js'
import type { CopiedBlob, ItemTarget } from './target.js'

interface NdjsonOutput {
  /** Resolves when more may be written. */
  write(text: string): Promise<void>
  /** Marks the end of a complete line. close() removes an incomplete line after it, if the output allows that. */
  endLine(): void
  close(): Promise<void>
}

/** Base64 turns three bytes into four characters. Chunks of other lengths would need padding in the middle. */
const base64Bytes = 3
const readBytes = 64 * 1024
const lineStart = '{"name":"'

export class NdjsonTarget implements ItemTarget<SourceItem & PhotoInfo> {
  readonly #output: NdjsonOutput

  /** Takes ownership of the output: close() closes it. */
  constructor(output: NdjsonOutput) {
    this.#output = output
  }

  /** Lines would mix if this were called for several blobs at a time. Large blobs are written in chunks. */
  async take(photo: SourceItem & PhotoInfo): Promise<CopiedBlob> {
    const { data, open, checksum } = photo
    const start = `${JSON.stringify(photoJsonOf(photo)).slice(0, -1)},"dataBase64":"`
    const end = '"}\n'
    if (data === undefined) {
      await this.#output.write(start)
      await this.#writeBase64(open())
      await this.#output.write(end)
    } else {
      await this.#output.write(start + data.toString('base64') + end)
    }
    this.#output.endLine()
    return { outcome: 'imported', checksum }
  }

  async #writeBase64(source: AsyncIterable<Buffer>): Promise<void> {
    let rest: Buffer = Buffer.alloc(0)
    for await (const chunk of source) {
      const bytes = Buffer.concat([rest, chunk])
      const whole = bytes.length - (bytes.length % base64Bytes)
      await this.#output.write(bytes.toString('base64', 0, whole))
      rest = bytes.subarray(whole)
    }
    await this.#output.write(rest.toString('base64'))
  }

  close(): Promise<void> {
    return this.#output.close()
  }
}

export class FileOutput implements NdjsonOutput {
  /** Windows does not truncate through a handle that appends. */
  readonly #path: string
  readonly #file: fs.FileHandle
  #sizeBytes: number
  #linesBytes: number

  private constructor(path: string, file: fs.FileHandle, sizeBytes: number) {
    this.#path = path
    this.#file = file
    this.#sizeBytes = sizeBytes
    this.#linesBytes = sizeBytes
  }

  /** Makes a new file, or appends to one if `continued` is set. Throws the system's EEXIST if a new file already exists. */
  static async open(path: string, { continued }: { continued: boolean }): Promise<FileOutput> {
    const file = await fs.open(path, continued ? 'a' : 'ax', privateFileMode)
    const stats = await file.stat()
    const linesBytes = stats.isFile() ? await endOfLines(path, stats.size) : stats.size
    if (linesBytes < stats.size) await fs.truncate(path, linesBytes)
    return new FileOutput(path, file, linesBytes)
  }

  async write(text: string): Promise<void> {
    const bytes = Buffer.from(text)
    this.#sizeBytes += bytes.length
    await this.#file.writeFile(bytes)
  }

  endLine(): void {
    this.#linesBytes = this.#sizeBytes
  }

  async close(): Promise<void> {
    try {
      if (this.#sizeBytes > this.#linesBytes) await fs.truncate(this.#path, this.#linesBytes)
    } finally {
      await this.#file.close()
    }
  }
}

/**
 * Returns the offset of a line that a killed export left unfinished, or else the file size. An import could read nothing after such a
 * line.
 */
async function endOfLines(path: string, sizeBytes: number): Promise<number> {
  if (sizeBytes === 0) return 0
  const file = await fs.open(path)
  try {
    let atBytes = sizeBytes
    for (let newline = -1; newline === -1 && atBytes > 0;) {
      const lengthBytes = Math.min(readBytes, atBytes)
      atBytes -= lengthBytes
      const { buffer } = await file.read(Buffer.alloc(lengthBytes), 0, lengthBytes, atBytes)
      newline = buffer.lastIndexOf('\n')
      atBytes += newline + 1
    }
    const { buffer, bytesRead } = await file.read(Buffer.alloc(lineStart.length), { position: atBytes })
    // Somebody may have named a file that is not from an export.
    return lineStart.startsWith(buffer.toString('latin1', 0, bytesRead)) ? atBytes : sizeBytes
  } finally {
    await file.close()
  }
}

export class StreamOutput implements NdjsonOutput {
  readonly #stream: Writable
  readonly #signal: AbortSignal

  /** The signal ends the wait for a reader that is gone. */
  constructor(stream: Writable, signal: AbortSignal) {
    this.#stream = stream
    this.#signal = signal
  }

  async write(text: string): Promise<void> {
    if (!this.#stream.write(text)) await once(this.#stream, 'drain', { signal: this.#signal })
  }

  endLine(): void {}

  close(): Promise<void> {
    return Promise.resolve()
  }
}
