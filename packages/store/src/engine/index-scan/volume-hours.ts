// Remembers the first and the last hour of the versions in each volume, as a scan has found them. Most volumes were filled within
// hours. So a listing of one bucket reads only one or two index logs.
import type { Volume } from '../volume/volume.js'
import { type BucketNumber, hourOf, toBucket } from '../../replication/digest/bucket.js'

interface Hours {
  /** The size of the volume when it was scanned. Needles that were appended later are not known. */
  readonly committedBytes: number
  readonly first: number
  readonly last: number
}

export interface HoursWatch {
  note(versionMs: number): void
  /** Must be called after every record was noted. */
  done(): void
}

export class VolumeHours {
  readonly #byVolume = new Map<number, Hours>()

  /** Whether the volume may have versions in these buckets. `from` and `to` are included. */
  mayHold({ id, file }: Volume, { from, to }: { from: BucketNumber; to: BucketNumber }): boolean {
    const hours = this.#byVolume.get(id)
    if (hours === undefined || hours.committedBytes !== file.committedBytes) return true
    return toBucket(hours.first, 0) <= to && toBucket(hours.last + 1, 0) > from
  }

  watch({ id, file }: Volume): HoursWatch {
    const { committedBytes } = file
    let firstMs = Number.POSITIVE_INFINITY
    let lastMs = 0
    return {
      note: (versionMs) => {
        if (versionMs < firstMs) firstMs = versionMs
        if (versionMs > lastMs) lastMs = versionMs
      },
      done: () => {
        const first = Number.isFinite(firstMs) ? hourOf(firstMs) : 0
        this.#byVolume.set(id, { committedBytes, first, last: hourOf(lastMs) })
      },
    }
  }
}
