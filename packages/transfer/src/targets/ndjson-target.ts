// Exports blobs as lines of JSON, the data in Base64. Large blobs are written in chunks.
import { type ExportSink, factsOf, type PhotoEntry } from '@backpack/transfer'

export interface NdjsonOutput {
  /** Resolves when more may be written. */
  write(text: string): Promise<void>
  /** Marks the end of a complete line. close() removes an incomplete line after it, if the output allows that. */
  endLine(): void
  close(): Promise<void>
}

/** Base64 turns three bytes into four characters. Chunks of other lengths would need padding in the middle. */
const base64Bytes = 3

export class NdjsonSink implements ExportSink {
  readonly #output: NdjsonOutput

  /** Takes ownership of the output: close() closes it. */
  constructor(output: NdjsonOutput) {
    this.#output = output
  }

  async write({ info, data, open }: PhotoEntry): Promise<'written'> {
    const start = `${JSON.stringify(factsOf(info)).slice(0, -1)},"dataBase64":"`
    const end = '"}\n'
    if (data === undefined) {
      await this.#output.write(start)
      await this.#writeBase64(open())
      await this.#output.write(end)
    } else {
      await this.#output.write(start + data.toString('base64') + end)
    }
    this.#output.endLine()
    return 'written'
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
