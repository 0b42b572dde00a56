// Overwrites damaged regions of a volume. Nobody can read them, but they may have bytes of blobs that must be erased.
import type { BlobFinder } from '../../engine/blob/blob-finder.js'
import { holdsPresentBlob } from '../../engine/blob/present-in-damage.js'
import { readFully } from '../../engine/disk/whole-io.js'
import { isOnlyZeros } from '../../engine/volume/old-bytes.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { NeedleOverwriter } from './needle-overwriter.js'

export class DamageEraser {
  readonly #volume: Volume
  readonly #finder: BlobFinder
  readonly #overwriter: NeedleOverwriter

  constructor(volume: Volume, finder: BlobFinder, overwriter: NeedleOverwriter) {
    this.#volume = volume
    this.#finder = finder
    this.#overwriter = overwriter
  }

  /** Returns how many bytes it had to leave, because they may be the only copy of a current blob. */
  async run(): Promise<number> {
    const { index } = this.#volume
    if (this.#volume.damagedRegions === 0) return 0
    let leftBytes = 0
    for await (const region of index.records(({ damage }) => damage)) {
      const range = { offsetBytes: region.offsetBytes, endBytes: region.offsetBytes + region.lengthBytes }
      if (await isOnlyZeros(range, (position, lengthBytes) => this.#read(position, lengthBytes))) continue
      if (await holdsPresentBlob(this.#volume.file, this.#finder, region)) leftBytes += region.lengthBytes
      else await this.#overwriter.clear(region)
    }
    if (leftBytes > 0) return leftBytes
    // Damage that is all zeros needs no attention any more, and compaction may remove the volume.
    this.#volume.damagedRegions = 0
    this.#volume.damagedBytes = 0
    return 0
  }

  async #read(position: number, lengthBytes: number): Promise<Buffer> {
    const buffer = Buffer.alloc(lengthBytes)
    return buffer.subarray(0, await readFully(this.#volume.file.file, buffer, position))
  }
}
