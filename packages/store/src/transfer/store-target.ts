// Imports into a data directory that no daemon has open.
import { StoreError } from '../errors.js'
import type { Store } from '../store.js'
import { encodeNewName } from '../engine/volume/blob-name.js'
import {
  type BlobTarget,
  expiresAtMsOf,
  type StoredBlob,
  type TargetBlob,
  type TargetPut,
} from '@backpack/transfer'

export class StoreTarget implements BlobTarget {
  readonly #store: Store

  /** Takes ownership of the store: close() closes it. */
  constructor(store: Store) {
    this.#store = store
  }

  checkName(name: string): void {
    encodeNewName(name)
  }

  head(name: string): Promise<TargetBlob | undefined> {
    return this.#store.head(name)
  }

  async put(put: TargetPut): Promise<StoredBlob> {
    const { name, sizeBytes, contentType, headers, version, onlyNew, signal, open } = put
    const { checksum } = await this.#store.put(name, open(), {
      sizeBytes,
      contentType,
      headers,
      expiresAtMs: expiresAtMsOf(put),
      version,
      signal,
      ifNoneMatch: onlyNew ? '*' : undefined,
    })
    return { checksum }
  }

  async *read(name: string): AsyncIterable<Buffer> {
    const found = await this.#store.getStream(name)
    if (found === undefined) throw new StoreError('READ_FAILED', 'There is no blob of this name')
    yield* found.stream as AsyncIterable<Buffer>
  }

  close(): Promise<void> {
    return this.#store.close()
  }
}
