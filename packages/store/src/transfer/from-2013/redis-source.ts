// Imports the blobs to which the Redis of a 2013 store points. Its clients could read exactly these.
import { type Finding, showBytes, type Source } from '@backpack/transfer'
import { type DataFiles2013, decodeRawName, isLater } from './data-files.js'
import { type Blob2013, findingOf, originOf, refuse2013, refuseCollision } from './finding-2013.js'
import type { RedisIndex2013 } from './redis-index.js'

export class RedisSource2013 implements Source {
  readonly unit = 'blobs'
  readonly #files: DataFiles2013
  readonly #index: RedisIndex2013

  /** Takes ownership of the files and the index: close() closes them. */
  constructor(files: DataFiles2013, index: RedisIndex2013) {
    this.#files = files
    this.#index = index
  }

  measure(): Promise<number> {
    return this.#index.size()
  }

  async *findings(): AsyncGenerator<Finding, void, undefined> {
    const winners = await this.#findWinners()
    for await (const { raw, location } of this.#index.entries()) {
      if (location === undefined) {
        yield refuse2013(showBytes(raw), 'its value in Redis is no file:offset:length')
        continue
      }
      const blob = { raw, location }
      const winner = winners.get(decodeRawName(raw) ?? '')
      if (winner === undefined || winner.raw.equals(raw)) yield findingOf(blob, this.#files)
      else yield refuseCollision(blob, originOf(winner))
    }
  }

  /**
   * Two raw names can decode to the same name only if one of them has a percent sign. For each name that results from such a raw
   * name, this returns the latest blob. All these blobs are held in memory, without their data.
   */
  async #findWinners(): Promise<Map<string, Blob2013>> {
    const winners = new Map<string, Blob2013>()
    for await (const { raw, location } of this.#index.entries('*%*')) {
      const name = decodeRawName(raw)
      if (name === undefined || location === undefined) continue
      const rival = winners.get(name) ?? (await this.#plain(name))
      const lost = rival !== undefined && isLater(rival.location, location)
      winners.set(name, lost ? rival : { raw, location })
    }
    return winners
  }

  /** Returns the blob whose raw name is the name itself. */
  async #plain(name: string): Promise<Blob2013 | undefined> {
    const raw = Buffer.from(name)
    return decodeRawName(raw) === name ? this.#index.find(raw) : undefined
  }

  async close(): Promise<void> {
    this.#index.close()
    await this.#files.close()
  }
}
