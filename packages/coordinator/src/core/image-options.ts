// What a coordinator knows of images without loading their folder: the options, and what uploads need of it.

export const imageLimits = {
  /** The child processes that work on pictures. Default: one for each processor. */
  workers: 0,
  /** How many variants may wait for them, and for how long. Further ones get 503. */
  waitingMax: 128,
  waitMs: 20_000,
  /** A child process that needs more for one picture is terminated. */
  workMs: 20_000,
  memoryBytesMax: 1024 ** 3,
  /** It also exits after this long without work. */
  idleMs: 60_000,
  originalBytesMax: 64 * 1024 ** 2,
  originalPixelsMax: 210_000_000,
  /** Of an animation with more frames, or with more pixels in all of them, only the first frame is made. */
  framesMax: 300,
  madePixelsMax: 40_000_000,
}

export type ImageLimits = Readonly<typeof imageLimits>

/** docs/guides/images.md explains them. */
export interface ImageOptions {
  /** A YAML or JSON file that has these options. Those that are given here take precedence. */
  readonly configFile?: string | undefined
  /** For `?size=thumb`: `{ thumb: 'w=200&h=200&fit=crop' }`. */
  readonly sizes?: Readonly<Record<string, string>> | undefined
  /** Besides named and signed variants, only these widths are made. Default: any dimensions, unless there is a token. */
  readonly widths?: readonly number[] | undefined
  /** Contains the token with which variants are signed. */
  readonly tokenFile?: string | undefined
  /** The response for what cannot be resized. Default: 'refuse', which is 415. */
  readonly unresizable?: 'refuse' | 'original' | undefined
  /** Variants that are made after each upload: names, or queries. */
  readonly presets?: readonly string[] | undefined
  /** Whether uploads are measured. Default: if there are presets. */
  readonly describe?: boolean | undefined
  readonly limits?: Partial<ImageLimits> | undefined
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
}

/** The headers in which a photo stores them. */
export function headersOfFacts(image: ImageFacts): Record<string, string> {
  return Object.fromEntries(
    Object.entries(image).map(([name, value]) => [`x-amz-meta-image-${name}`, String(value)]),
  )
}
