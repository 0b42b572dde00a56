// What the two stages of a job share. A decoder turns bytes into a Source, and render.ts turns a Source into a variant.
import type { Metadata, Sharp } from 'sharp'
import type { Header } from '../job.js'
import type { Limits } from '../limits.js'

export interface DecodeRequest {
  /** All frames instead of the first. */
  readonly animated: boolean
  /** Only these frames of an animation. */
  readonly range?: { readonly page: number; readonly pages: number } | undefined
  /** The factor by which the image will be resized. A vector image is drawn at that scale; other decoders may return anything between that and the full size. */
  readonly scale: number
  /** The pixels are only for a ThumbHash. An SVG that cannot be drawn is then transparent, so that its upload is still measured. */
  readonly isPlaceholder?: boolean
  /** The image itself must be decoded, even if its thumbnail is large enough. */
  readonly refusesPreview?: boolean | undefined
  /** A thumbnail that is large enough is used even if better pixels are kept, so that the result does not depend on earlier jobs. */
  readonly prefersPreview?: boolean
  /** Only for a Source with `keepsPixels`. `scale` is that of the largest variant of the photo that is waiting. */
  readonly sharing?: { readonly keeper: PixelKeeper; readonly scale: number } | undefined
}

/** Keeps what one job has decoded for the next jobs of the same version of a photo. */
export interface PixelKeeper {
  /** A job should not decode more pixels than this for the sake of other jobs. */
  readonly pixelsMax: number
  /** Returns what keep() was given, if it is still kept and suffices for this job. */
  find<Pixels>(suffices: (pixels: Pixels) => boolean): Pixels | undefined
  /** Replaces what was kept, unless it is too large. `pixels` must not refer to the original, whose memory is reused. */
  keep(pixels: unknown, sizeBytes: number): void
  /** Tells the pool that the other variants of the photo need not wait for this job's decoder any longer. */
  reportDecoded(): void
}

/** An original of which only the header has been read. Only a video holds a file, which must be closed. */
export interface Source extends Partial<AsyncDisposable> {
  readonly header: Header
  /** The blocks that may hold a copyright notice, the timing of an animation, and the bit depth. */
  readonly metadata: Pick<Metadata, 'exif' | 'xmp' | 'iptc' | 'delay' | 'loop' | 'bitsPerSample'>
  /** Above 1, the job may take this many times the time limit. */
  readonly timeFactor?: number
  /** Whether decode() uses `sharing`, and keeps pixels in a form of its own. Otherwise the caller keeps what decode() returns. */
  readonly keepsPixels?: boolean
  /** Returns a pipeline whose output is upright and in sRGB. The caller has checked the header against the pixel limits. */
  decode(request: DecodeRequest): Promise<Sharp>
}

/** Reads the header without decoding pixels. Throws IMAGE_UNSUPPORTED, or any error without a code for a damaged file. */
export type Decoder = (original: Buffer, limits: Limits) => Promise<Source>
