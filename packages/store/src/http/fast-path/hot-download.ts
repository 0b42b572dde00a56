// Sends the chunks of a recent blob after the first one. They are read on this thread, one per iteration of the event loop. This does
// the same as sendRest() with callbacks instead of promises, whose overhead is noticeable for a chunk in the page cache.
import type { FastPathConnection } from '@backpack/http-server'
import type { HotBlob, HotChunks } from '../../engine/blob/hot-chunks.js'
import { scheduleLargeRead } from '../../engine/disk/long-reads.js'
import { formatEtag } from '../../engine/blob/blob-info.js'
import { headerVersion } from '../../engine/volume/needle-format.js'
import { nameOf } from '../../engine/volume/needle-reader.js'
import { type DownloadContext, sendChunk, sendRest } from './large-download.js'

export interface HotDownloadOrder {
  readonly chunks: HotChunks
  readonly connection: FastPathConnection
  readonly blob: HotBlob
  /** A copy of the bytes before the data in the needle. */
  readonly prefix: Buffer
  /** Every chunk is read into this buffer. */
  readonly memory: Buffer
  /** Called when the kernel has taken everything, or the client is gone. */
  readonly onEnd: () => void
}

export class HotDownload {
  readonly #context: DownloadContext
  readonly #order: HotDownloadOrder
  #at: number

  constructor(context: DownloadContext, order: HotDownloadOrder) {
    this.#context = context
    this.#order = order
    this.#at = order.blob.firstBytes
  }

  /** To be called when the kernel has taken the previous chunk. */
  readonly sendNext = (): void => {
    const { connection, blob, onEnd } = this.#order
    if (connection.socket.destroyed || this.#at === blob.header.dataLength) onEnd()
    else scheduleLargeRead(this.#readNext)
  }

  readonly #readNext = (): void => {
    const { chunks, connection, blob, prefix, memory, onEnd } = this.#order
    if (connection.socket.destroyed) {
      onEnd()
      return
    }
    const chunk = chunks.readNext(blob, prefix, this.#at, memory)
    if (chunk === undefined) {
      void this.#goOnNormally().finally(onEnd)
      return
    }
    this.#at += chunk.length
    sendChunk(connection, this.#context.limits, chunk, this.sendNext)
  }

  /** The blob may have been moved. If it is damaged, the regular read path reports it. */
  async #goOnNormally(): Promise<void> {
    const { store, log, limits } = this.#context
    const { connection, blob, prefix: bytes, memory } = this.#order
    const { header } = blob
    const name = nameOf({ bytes, header, dataVerified: false }).toString()
    const found = await store.openBlob(name, { withData: false }).catch(() => undefined)
    if (found?.info.etag === formatEtag(headerVersion(header), header.dataChecksum)) {
      await sendRest({ log, limits, connection }, { blob: found, memory, start: this.#at })
      return
    }
    log.error({ name }, 'a response ended early: the blob was replaced and its space reclaimed')
    connection.socket.destroy()
  }
}
