// A source that lists its photos and gives them away one by one: a bucket, a store, a service that speaks S3.
import {
  type ImportFinding,
  type ImportItem,
  type ImportRefusal,
  type ImportSource,
  smallBytesMax,
  TransferError,
} from '@backpack/transfer'
import type { Readable } from 'node:stream'
import { crc32 } from '@backpack/protocol'

export interface ListedFacts
  extends Pick<ImportItem, 'name' | 'sizeBytes' | 'modifiedAtMs' | 'checksum' | 'md5' | 'version'> {
  readonly etag: string | undefined
}

export type WholeFacts = ListedFacts & Pick<ImportItem, 'contentType' | 'headers' | 'expiresAtMs'>

export interface FoundPhoto {
  readonly facts: WholeFacts
  readonly body: Readable
}

export interface PhotoService {
  list(prefix: string, signal: AbortSignal): AsyncIterable<ListedFacts | ImportRefusal>
  /** Both return undefined if there is no such photo. */
  head(name: string, signal?: AbortSignal): Promise<WholeFacts | undefined>
  get(name: string, signal?: AbortSignal): Promise<FoundPhoto | undefined>
  close(): Promise<void>
}

export interface ListedSourceOptions {
  /** Only the names that begin with this. */
  readonly prefix: string
  /** The name at the target. A photo for which it is empty is left out: it stands for the folder that is read. */
  readonly rename: (name: string) => string
  readonly signal: AbortSignal
}

export class ListedSource implements ImportSource {
  readonly unit = 'bytes'
  readonly #service: PhotoService
  readonly #options: ListedSourceOptions

  /** Takes over the service: close() closes it. */
  constructor(service: PhotoService, options: ListedSourceOptions) {
    this.#service = service
    this.#options = options
  }

  async measure(signal: AbortSignal): Promise<number> {
    let bytes = 0
    for await (const listed of this.#service.list(this.#options.prefix, signal)) {
      signal.throwIfAborted()
      if ('name' in listed) bytes += listed.sizeBytes
    }
    return bytes
  }

  async *findings(): AsyncGenerator<ImportFinding, void, undefined> {
    const { prefix, rename, signal } = this.#options
    try {
      for await (const listed of this.#service.list(prefix, signal)) {
        if ('kind' in listed) yield listed
        else if (rename(listed.name) !== '' || listed.sizeBytes > 0) {
          const item = this.#itemOf({ ...listed, contentType: undefined }, signal)
          yield { ...item, load: (stop) => this.#load(listed, stop) }
        }
      }
    } catch (error) {
      if (!signal.aborted) throw error
    }
  }

  close(): Promise<void> {
    return this.#service.close()
  }

  /** A small photo costs one request. */
  async #load({ name, sizeBytes }: ListedFacts, signal: AbortSignal): Promise<ImportItem | undefined> {
    if (sizeBytes > smallBytesMax) {
      const facts = await this.#service.head(name, signal)
      return facts === undefined ? this.#requireGone(name, signal) : this.#itemOf(facts, signal)
    }
    const found = await this.#service.get(name, signal)
    if (found === undefined) return this.#requireGone(name, signal)
    const item = this.#itemOf(found.facts, signal)
    if (item.sizeBytes > smallBytesMax) {
      found.body.destroy()
      return item
    }
    const pieces: Buffer[] = []
    for await (const piece of checked(found, signal)) pieces.push(piece)
    return {
      ...item,
      async *open() {
        yield* pieces
      },
    }
  }

  /** A proxy that tidies paths answers 404 for names such as `a//b`. */
  async #requireGone(name: string, signal: AbortSignal): Promise<undefined> {
    for await (const listed of this.#service.list(name, signal)) {
      if ('kind' in listed || listed.name !== name) break
      throw new TransferError(
        'READ_FAILED',
        'It is listed, but not found under its name; does a proxy change the path?',
      )
    }
  }

  #itemOf(facts: WholeFacts, signal: AbortSignal): ImportItem {
    const name = this.#options.rename(facts.name)
    return { ...facts, kind: 'item', origin: facts.name, name, open: () => this.#read(facts, signal) }
  }

  async *#read({ name, etag }: ListedFacts, signal: AbortSignal): AsyncGenerator<Buffer, void, undefined> {
    const found = await this.#service.get(name, signal)
    if (found === undefined || found.facts.etag !== etag) {
      found?.body.destroy()
      throw new TransferError(
        'READ_FAILED',
        'It was replaced or deleted while it was read; run the command again',
      )
    }
    yield* checked(found, signal)
  }
}

/** For a service that is the target, to read a photo back. */
export async function* readFrom(
  service: PhotoService,
  name: string,
): AsyncGenerator<Buffer, void, undefined> {
  const found = await service.get(name)
  if (found === undefined) throw new TransferError('READ_FAILED', 'There is no photo of this name')
  yield* checked(found)
}

/** Holds the last piece back until all is known to be right, so that no target gets the whole of a damaged photo. */
async function* checked(
  { facts, body }: FoundPhoto,
  signal?: AbortSignal,
): AsyncGenerator<Buffer, void, undefined> {
  let [checksum, sizeBytes] = [0, 0]
  let last: Buffer | undefined
  for await (const piece of body as AsyncIterable<Buffer>) {
    signal?.throwIfAborted()
    if (last !== undefined) yield last
    last = piece
    checksum = crc32(piece, checksum)
    sizeBytes += piece.length
  }
  if (sizeBytes !== facts.sizeBytes || checksum !== (facts.checksum ?? checksum)) {
    throw new TransferError(
      'CHECKSUM_MISMATCH',
      'Its bytes do not have the size and checksum that were said of them',
    )
  }
  if (last !== undefined) yield last
}
