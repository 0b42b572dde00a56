// Exports the photos of a bucket as files. Those that an earlier export has written are not fetched again.
import { checksumOfFile, formatChecksum } from '@backpack/protocol'
import {
  type DirectorySink,
  goneMeanwhile,
  type ImportedBlob,
  type ImportItem,
  type ItemTarget,
  listPath,
  type PhotoInfo,
  TransferError,
} from '@backpack/transfer'
import { createReadStream } from 'node:fs'

const reasons = {
  written: undefined,
  replaced: 'an older file was replaced',
  escaped: `its name cannot be its path here; see ${listPath} in the target`,
}

export class DirectoryTarget implements ItemTarget {
  readonly smallAtOnceMax: number
  readonly #sink: DirectorySink

  /** Takes ownership of the sink: close() closes it. */
  constructor(sink: DirectorySink, smallAtOnceMax: number) {
    this.#sink = sink
    this.smallAtOnceMax = smallAtOnceMax
  }

  async take(listed: ImportItem, signal: AbortSignal): Promise<ImportedBlob> {
    if (await this.#sink.has(infoOf(listed))) return { outcome: 'present', checksum: listed.checksum }
    const item = await listed.load?.(signal)
    if (item === undefined) return goneMeanwhile
    const info = infoOf(item)
    const { checksum, sizeBytes } = info
    const outcome = await this.#sink.write({ info, data: undefined, open: item.open })
    if (outcome !== 'left') return { outcome: 'imported', checksum, sizeBytes, reason: reasons[outcome] }
    const isSame = (await checksumOfFile(await this.#pathOf(item.name))) === formatChecksum(checksum)
    return { outcome: isSame ? 'present' : 'kept', checksum, sizeBytes }
  }

  async *read(name: string): AsyncIterable<Buffer> {
    yield* createReadStream(await this.#pathOf(name)) as AsyncIterable<Buffer>
  }

  close(): Promise<void> {
    return this.#sink.close()
  }

  async #pathOf(name: string): Promise<string> {
    const file = await this.#sink.fileOf(name)
    if (file === undefined) throw new TransferError('READ_FAILED', 'There is no file for it')
    return file.path
  }
}

/** A bucket provides all of these fields. */
function infoOf({ version = 0n, checksum = 0, modifiedAtMs = 0, ...item }: ImportItem): PhotoInfo {
  return { ...item, version, checksum, modifiedAtMs }
}
