import type { VolumeWriter } from '../volume-writer.js'
import type { NeedleData } from '../write-needles.js'

/** Where a body is written while it arrives. */
export interface BodyPlace {
  /** What a needle gets as its data when the body is complete. */
  readonly data: NeedleData
  /** Only this writer can append that needle. Undefined: any can. */
  readonly writer: Pick<VolumeWriter, 'append'> | undefined
  /** Whether a volume keeps the bytes of a complete body after discard(). */
  readonly isStored: boolean
  /** `position` counts from the beginning of the body. Throws the errors of the disk, and STORE_CLOSED. */
  write(buffers: readonly Buffer[], position: number): Promise<void>
  /** Removes what is not stored. It never rejects, and may be called at any time. */
  discard(): Promise<void>
}

/** Returns a destination for a body of this length at the tail of a volume, or undefined if none is free. */
export type TakeEnd = (dataLength: number) => Promise<BodyPlace | undefined>
