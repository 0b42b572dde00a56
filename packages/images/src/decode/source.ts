// What the two stages of a job share. A decoder turns bytes into a Source, and render.ts turns a Source into a variant.
import type { Metadata, Sharp } from 'sharp'
import type { Header } from '../job.js'
import type { Limits } from '../limits.js'

export interface DecodeRequest {
  /** All frames instead of the first. */
  readonly animated: boolean
  /** The factor by which the image will be resized. A vector image is drawn at that scale; other decoders may return anything between that and the full size. */
  readonly scale: number
  /** The pixels are only for a ThumbHash. An SVG that cannot be drawn is then transparent, so that its upload is still measured. */
  readonly isPlaceholder?: boolean
  /** The image itself must be decoded, even if its thumbnail is large enough. */
  readonly refusesPreview?: boolean | undefined
}

/** An original of which only the header has been read. */
export interface Source {
  readonly header: Header
  /** The blocks that may hold a copyright notice, the timing of an animation, and the bit depth. */
  readonly metadata: Pick<Metadata, 'exif' | 'xmp' | 'iptc' | 'delay' | 'loop' | 'bitsPerSample'>
  /** Above 1, the job may take this many times the time limit. */
  readonly timeFactor?: number
  /** Returns a pipeline whose output is upright and in sRGB. The caller has checked the header against the pixel limits. */
  decode(request: DecodeRequest): Promise<Sharp>
}

/** Reads the header without decoding pixels. Throws IMAGE_UNSUPPORTED, or any error without a code for a damaged file. */
export type Decoder = (original: Buffer, limits: Limits) => Promise<Source>
