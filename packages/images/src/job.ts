// What a worker is asked to do with an original, and what it returns.
import type { Limits } from './limits.js'
import type { Variant } from './variant.js'

export interface Job {
  readonly original: Buffer
  /**
   * A variant yields a Picture, and 'facts' the ImageFacts. 'header' yields the Header, and 'capture' the Capture with it. These two decode
   * nothing, and ignore the pixel limits.
   */
  readonly output: Variant | 'facts' | 'header' | 'capture'
  readonly limits: Limits
  /** Whether `addedPixelsMax` applies. */
  readonly limitsEnlargement?: boolean | undefined
  /** The image itself must be decoded, even if its thumbnail is large enough. */
  readonly refusesPreview?: boolean | undefined
  /** Lets the job share its decode with the other jobs of this photo. */
  readonly photo?: SharedPhoto | undefined
}

export interface SharedPhoto {
  /** The `photoId` of the job's priority. */
  readonly id: string
  /** Undefined for an upload, whose pixels then belong to the version that it creates. */
  readonly version?: string | undefined
  /** The variants that will follow, without watermarks. The pool adds those that are waiting. */
  readonly upcoming?: readonly Variant[] | undefined
}

export type JobOutput = Picture | ImageFacts | Header

export interface Picture {
  readonly contentType: string
  readonly data: Buffer
  /** Set if it has fewer frames than its original, as `83/150`. An asterisk stands for a number that is unknown. */
  readonly frames?: string | undefined
  /** Whether its original is a video. */
  readonly isPoster?: boolean | undefined
}

/** What a page needs to reserve the place of a picture. */
export interface ImageFacts {
  /** Upright, in pixels. */
  readonly width: number
  readonly height: number
  /** Detected from its bytes, whatever the upload declared. */
  readonly type: string
  /** In Base64. */
  readonly thumbhash: string
  /** Only for a video, in seconds. */
  readonly duration?: number
}

/** What the metadata says about the taking of a photo. */
export interface Capture {
  /** By the camera's clock, which has no zone: `2026-05-01T14:30:00`. */
  readonly takenAt?: string | undefined
  readonly camera?: string | undefined
  /** Undefined if the metadata cannot be read. */
  readonly hasPosition: boolean | undefined
}

export interface Header {
  /** The true media type. */
  readonly type: string
  /** The width of one frame, upright. */
  readonly width: number
  readonly height: number
  /** Those that can be decoded. */
  readonly frames: number
  /** Only for JPEG XL, which does not state the number of its frames. */
  readonly isAnimated?: true
  readonly hasAlpha: boolean
  /** Only for a video, in seconds. */
  readonly duration?: number
}
