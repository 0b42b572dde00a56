// The attributes of an <img> for a private photo. A browser caches by URL, and a presigned URL contains the time of its signature, so
// that time is rounded down to the start of a period.
import {
  bucketNameRule,
  isBucketName,
  linkSecondsMax,
  percentEncode,
  presignedUrl,
  Secret,
} from '@backpack/protocol'
import { problemsOf } from '@backpack/system'
import { thumbHashToDataURL } from 'thumbhash'
import * as z from 'zod'

/** Other properties are ignored, so this can be a row of a table. */
export interface ResponsivePhoto {
  /** Not encoded. */
  readonly key: string
  /** Of the upright original, in pixels. */
  readonly width: number
  readonly height: number
  /** In Base64. With it, the result has a `placeholder`. */
  readonly thumbhash?: string | null | undefined
  /** With it, the URLs change when the photo is overwritten. Otherwise a browser can show the old photo until the period ends. */
  readonly etag?: string | null | undefined
}

/** The image parameters that apply to every width. See docs/reference/images.md. */
export interface ResponsiveParameters {
  /** Crops to this aspect ratio, such as `1:1`. */
  readonly ar?: `${number}:${number}` | undefined
  /** What `ar` keeps. Default: the centre. */
  readonly crop?:
    | 'top'
    | 'bottom'
    | 'left'
    | 'right'
    | 'center'
    | 'entropy'
    | 'edges'
    | 'faces'
    | 'focalpoint'
    | undefined
  /** The point of `crop: 'focalpoint'`, from 0 to 1. */
  readonly 'fp-x'?: number | undefined
  readonly 'fp-y'?: number | undefined
  /** Default: `webp`. With `auto`, browsers download a new variant twice: as WebP, and a minute later as AVIF. */
  readonly fm?: 'webp' | 'avif' | 'jpg' | 'pjpg' | 'png' | 'gif' | 'auto' | undefined
  /** The quality, from 0 to 100. */
  readonly q?: number | undefined
  /** From 0 to 2,000. */
  readonly blur?: number | undefined
  /** The colour behind transparent areas. */
  readonly bg?: string | undefined
}

/** The first four are named as in the AWS SDK, so one object can configure both. */
export interface ResponsiveOptions {
  /** The address at which browsers reach Backpack, such as `https://photos.example.com`. The signature covers its host. */
  readonly endpoint: string
  /** A key that may read the bucket. */
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string }
  /** Default: `us-east-1`. */
  readonly region?: string | undefined
  /** The bucket is always in the path. */
  readonly forcePathStyle?: true | undefined
  readonly bucket: string
  /** Up to 32 widths in pixels, each at most 8,192. Default: 400, 800, 1,200 and 1,920. */
  readonly widths?: readonly number[] | undefined
  readonly parameters?: ResponsiveParameters | undefined
  /** The URLs stay the same for this long, and are valid for one more period. At most 302,400 (3.5 days). Default: a day. */
  readonly periodSeconds?: number | undefined
}

export interface ResponsiveImage {
  /** The largest variant. Like `srcset`, it is not escaped for HTML. */
  readonly src: string
  readonly srcset: string
  /** Of the largest variant, in pixels. */
  readonly width: number
  readonly height: number
  /** A blurred preview of the whole photo as a `data:` URL of up to 6 KB. Undefined without a valid `thumbhash`. */
  readonly placeholder: string | undefined
}

const photoSchema = z.object({
  key: z
    .string()
    .refine((key) => key !== '' && key.isWellFormed(), 'must be well-formed Unicode, and not empty'),
  width: z.int().min(1),
  height: z.int().min(1),
  thumbhash: z.string().nullish(),
  etag: z.string().nullish(),
})

const fraction = z.number().min(0).max(1).optional()
const parametersSchema = z.strictObject({
  ar: z
    .string()
    .refine(
      (text) => /^[\d.]+:[\d.]+$/.test(text) && ratioOf(text) >= 0.001 && ratioOf(text) <= 1_000,
      'must be a ratio such as 16:9',
    )
    .optional(),
  crop: z
    .enum(['top', 'bottom', 'left', 'right', 'center', 'entropy', 'edges', 'faces', 'focalpoint'])
    .optional(),
  'fp-x': fraction,
  'fp-y': fraction,
  fm: z.enum(['webp', 'avif', 'jpg', 'pjpg', 'png', 'gif', 'auto']).default('webp'),
  q: z.number().min(0).max(100).optional(),
  blur: z.number().min(0).max(2_000).optional(),
  bg: z.string().optional(),
} satisfies Record<keyof ResponsiveParameters, unknown>)

const optionsSchema = z.strictObject({
  endpoint: z
    .string()
    .refine(
      (text) => /^https?:\/\/[^/?#@]+\/?$/.test(text) && URL.canParse(text),
      'must be like https://photos.example.com, without a path',
    )
    .transform((text) => new URL(text)),
  credentials: z.object({ accessKeyId: z.string().min(1), secretAccessKey: z.string().min(1) }),
  region: z
    .string()
    .regex(/^[\w-]{1,64}$/, 'must be like us-east-1')
    .default('us-east-1'),
  forcePathStyle: z.literal(true).optional(),
  bucket: z.string().refine(isBucketName, `must be ${bucketNameRule}`),
  widths: z.array(z.int().min(1).max(8_192)).min(1).max(32).default([400, 800, 1_200, 1_920]),
  parameters: parametersSchema.prefault({}),
  periodSeconds: z
    .int()
    .min(1)
    .max(linkSecondsMax / 2)
    .default(86_400),
} satisfies Record<keyof ResponsiveOptions, unknown>)

const argumentsSchema = z.object({ photo: photoSchema, options: optionsSchema })

/**
 * Returns presigned URLs of a photo in several widths, which browsers may cache. No variant is enlarged. Nothing is sent to the server.
 * The URLs open only these variants, and only if the bucket has `backpack bucket variants --signed-only`. Without that setting, the
 * image configuration's `widths` apply. Throws TypeError for invalid arguments.
 */
export function responsiveImage(photo: ResponsivePhoto, options: ResponsiveOptions): ResponsiveImage {
  const parsed = argumentsSchema.safeParse({ photo, options })
  if (!parsed.success) throw new TypeError(problemsOf(parsed.error, 'arguments').join('; '))
  const { endpoint, credentials, region, bucket, widths, parameters, periodSeconds } = parsed.data.options
  const signer = {
    accessKey: credentials.accessKeyId,
    secretKey: new Secret(credentials.secretAccessKey),
    region,
    signedAtMs: Date.now() - (Date.now() % (periodSeconds * 1000)),
    // A page that is rendered at the end of a period must still load its images.
    validSeconds: 2 * periodSeconds,
  }
  const common = Object.entries({
    ...parameters,
    // Unlike `crop`, this mode does not enlarge.
    fit: parameters.ar && 'min',
    v: photo.etag || undefined,
    'response-cache-control': `private,max-age=${periodSeconds}${photo.etag ? ',immutable' : ''}`,
  }).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)] as const]))
  const path = pathOf(bucket, photo.key)
  const ratio = parameters.ar === undefined ? photo.width / photo.height : ratioOf(parameters.ar)
  const widthMax = Math.min(photo.width, pixelsOf(photo.height * ratio))
  const entries: string[] = []
  let src = ''
  let width = 0
  // The first width that the photo cannot fill is requested as it is, so that presets and allow-lists match. The server does not enlarge.
  for (const requested of new Set(widths.toSorted((one, other) => one - other))) {
    src = presignedUrl({ endpoint, path, parameters: [...common, ['w', String(requested)]] }, signer)
    width = Math.min(requested, widthMax)
    entries.push(`${src} ${width}w`)
    if (width === widthMax) break
  }
  const placeholder = placeholderOf(photo.thumbhash ?? '')
  return { src, srcset: entries.join(', '), width, height: pixelsOf(width / ratio), placeholder }
}

/** A browser would resolve `.` and `..` between slashes, and so request another object. Encoded slashes prevent that. */
function pathOf(bucket: string, key: string): string {
  const parts = [bucket, ...key.split('/')]
  return `/${parts.map(percentEncode).join(parts.some((part) => part === '.' || part === '..') ? '%2F' : '/')}`
}

function ratioOf(text: string): number {
  const [width, height] = text.split(':')
  return Number(width) / Number(height)
}

function pixelsOf(length: number): number {
  return Math.max(1, Math.round(length))
}

/** An uploader can write the header of the hash, so a malformed one must not fail a whole page. */
function placeholderOf(thumbhash: string): string | undefined {
  if (!/^[A-Za-z0-9+/]{7,64}={0,2}$/.test(thumbhash)) return undefined
  const bytes = Buffer.from(thumbhash, 'base64')
  // These bits are the shorter side of the preview.
  return (bytes.readUInt8(3) & 7) === 0 ? undefined : thumbHashToDataURL(bytes)
}
