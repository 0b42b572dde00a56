// Remembers the first and the last hour of the versions in each volume, as a scan has found them. Most volumes were filled within
// hours. So a search within one hour reads only one or two index logs.
import type { Volume } from '../../engine/volume/volume.js'

const hourMs = 3_600_000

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

  /** Whether the volume may have versions in these hours. Both are included. */
  mayHold({ id, file }: Volume, { fromHour, toHour }: { fromHour: number; toHour: number }): boolean {
    const hours = this.#byVolume.get(id)
    if (hours === undefined || hours.committedBytes !== file.committedBytes) return true
    return hours.first <= toHour && hours.last >= fromHour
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

/** Returns the hours since 1970 for a time in milliseconds. */
export function hourOf(timeMs: number): number {
  return Math.floor(timeMs / hourMs)
}
