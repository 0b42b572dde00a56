// What a coordinator knows of images without loading their folder: the options, and what uploads need of it.
import type { ImageFacts } from '@backpack/images'

export type { ImageFacts }

export const imageLimits = {
  /** The number of image processes. Default: one for each usable core, but only one for each 512 MiB of memory. */
  workers: 0,
  /** How many variants and uploads can wait for an image process. Beyond that, a request of the client with the most fails with 503. */
  waitingMax: 4_000,
  /** How many of those variants can belong to one client. One photo can take half of a client's places. */
  clientWaitingMax: 1_000,
  /** How many of those can be uploads, which wait with their bodies. */
  uploadsWaitingMax: 128,
  /** How long a variant or an upload can wait for an image process before its request fails with 503. */
  waitMs: 120_000,
  /** The wait ends after this time for an upload, and for a client whose queue does not advance. */
  shortWaitMs: 20_000,
  /** The time limit for one image, and for each 40 megapixels of a larger HEIC. The process is then killed, and the request fails with 503. If the image was the cause, further requests fail with 422. */
  workMs: 20_000,
  /** The memory limit of an image process, checked every 10 ms when it is near. The process is then killed, and the request fails with 422. Default: 1 GiB, or the usable memory if that is less. */
  memoryBytesMax: 1024 ** 3,
  /** An image process exits after being idle for this long. */
  idleMs: 60_000,
  /** Larger originals are rejected with 422 before they are decoded. */
  originalBytesMax: 256 * 1024 ** 2,
  /** Originals with more pixels are rejected with 422 before they are decoded. */
  originalPixelsMax: 210_000_000,
  /** The frames of a variant. A longer animation loses frames, and keeps its length. */
  framesMax: 300,
  /** Variants with more pixels are rejected with 422. An animation loses frames instead. */
  madePixelsMax: 40_000_000,
  /** Without an allow-list, how many more pixels than its original an unsigned request can get, in all frames together. Beyond that it fails with 403. */
  addedPixelsMax: 6_500_000,
}

export type ImageLimits = Readonly<typeof imageLimits>

/** A watermark. docs/applications/watermarks.md explains the fields. */
export interface MarkOptions {
  /** A PNG, SVG, WebP or JPEG file of at most 4 MiB. */
  readonly file: string
  /** Default: `center`. */
  readonly position?:
    | 'center'
    | 'top'
    | 'bottom'
    | 'left'
    | 'right'
    | `${'top' | 'bottom'}-${'left' | 'right'}`
    | undefined
  /** The mark fits within this fraction of the width and of the height of the picture. Default: 0.3. */
  readonly size?: number | undefined
  /** Default: 0.5. */
  readonly opacity?: number | undefined
  /** Whether it is repeated over the whole picture. Default: false. */
  readonly tile?: boolean | undefined
}

/** docs/reference/images.md explains them. */
export interface ImageOptions {
  /** Libraries only: a YAML or JSON file with these options. Options that you pass directly take precedence. */
  readonly configFile?: string | undefined
  /** Named variants. With `{ thumb: 'w=200&h=200&fit=crop' }`, clients can request `?size=thumb`. */
  readonly sizes?: Readonly<Record<string, string>> | undefined
  /**
   * The widths that clients can request, besides named and signed variants. Default: any dimensions, or none with `tokenFile`.
   */
  readonly widths?: readonly number[] | undefined
  /** The values of `q` that clients can request with `widths`. Default: none. */
  readonly qualities?: readonly number[] | undefined
  /** The proportions, such as `16:9`, that clients can request with `widths`, by `h` or `ar`, besides those of the original. Default: none. */
  readonly aspectRatios?: readonly (string | number)[] | undefined
  /** The values of `crop`, such as `faces`, that clients can request with `aspectRatios`, besides the centre. Default: none. */
  readonly crops?: readonly string[] | undefined
  /** The response for a size or quality that `widths` or a bucket does not list: 403, or the next listed one. Default: `refuse`. */
  readonly unlisted?: 'refuse' | 'round' | undefined
  /** Named watermarks, each with `file`, and optionally `position`, `size`, `opacity` and `tile`. */
  readonly marks?: Readonly<Record<string, MarkOptions>> | undefined
  /** Whether an imgix parameter that is not implemented fails with 400. Default: true for `backpack start`, otherwise false. */
  readonly strict?: boolean | undefined
  /** A file with the token for signed URLs, which can request any variant. */
  readonly tokenFile?: string | undefined
  /** The response for a file that cannot be resized: 415, or the original. Default: `refuse`. */
  readonly unresizable?: 'refuse' | 'original' | undefined
  /** Up to 16 variants to generate after each upload, as names or query strings. */
  readonly presets?: readonly string[] | undefined
  /** Whether to record the dimensions, type and ThumbHash of each upload. Default: true if there are presets. */
  readonly describe?: boolean | undefined
  /** Resource limits of the image processes. */
  readonly limits?: Partial<ImageLimits> | undefined
}

/** The headers in which a photo stores them. */
export function headersOfFacts(image: ImageFacts): Record<string, string> {
  return Object.fromEntries(
    Object.entries(image).map(([name, value]) => [`x-amz-meta-image-${name}`, String(value)]),
  )
}
