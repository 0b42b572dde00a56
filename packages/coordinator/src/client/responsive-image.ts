// The attributes of an <img> for a photo. A browser caches by URL, and a presigned URL contains the time of its signature, so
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
import { imageUrl } from './image-url.js'

/** Other properties are ignored, so this can be a row of a table. */
export interface ResponsivePhoto {
  /** Not encoded. */
  readonly key: string
  /** The width of the upright original, in pixels. */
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
  /** Its zoom, from 1 to 100. */
  readonly 'fp-z'?: number | undefined
  /** The part of the photo to use, in pixels. */
  readonly rect?: readonly [left: number, top: number, width: number, height: number] | undefined
  /** Counter-clockwise, in degrees. The frame keeps its size. */
  readonly rot?: number | undefined
  /** 1 gives a still picture of an animation. */
  readonly frame?: 1 | undefined
  /** Default: `webp`. With `auto`, browsers download a new variant twice: as WebP, and a minute later as AVIF. */
  readonly fm?: 'webp' | 'avif' | 'jpg' | 'pjpg' | 'png' | 'gif' | 'auto' | undefined
  /** The quality, from 0 to 100. */
  readonly q?: number | undefined
  /** From 0 to 2,000. */
  readonly blur?: number | undefined
  /** From 0 to 100. */
  readonly sharp?: number | undefined
  /** The colour behind transparent areas. */
  readonly bg?: string | undefined
  /** The name of a watermark in the image configuration. One that the bucket requires needs no parameter. */
  readonly mark?: string | undefined
}

/** The first four are named as in the AWS SDK, so one object can configure both. */
export interface ResponsiveOptions {
  /** The address at which browsers reach Backpack, such as `https://photos.example.com`. The signature covers its host. */
  readonly endpoint: string
  /** A key that may read the bucket. */
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string }
  /** Default: `us-east-1`. */
  readonly region?: string | undefined
  /** The bucket is always in the path, so false is refused. */
  readonly forcePathStyle?: boolean | undefined
  readonly bucket: string
  /** Up to 32 widths in pixels, each at most 8,192. Default: 400, 800, 1,200 and 1,920. */
  readonly widths?: readonly number[] | undefined
  readonly parameters?: ResponsiveParameters | undefined
  /** The URLs stay the same for this long, and are valid for one more period. At most 302,400 (3.5 days). Default: a day. */
  readonly periodSeconds?: number | undefined
}

/** For photos or variants that anybody may get, or that a token opens. */
export interface UnsignedResponsiveOptions extends Pick<ResponsiveOptions, 'widths' | 'parameters'> {
  /** The encoded URL or absolute path that precedes the key, such as `https://cdn.example.com/photos/` or `/uploads/`. */
  readonly baseUrl: string
  /** The content of the image server's `tokenFile`. With it, the URLs are signed as by imageUrl(), and exempt from the allow-lists. */
  readonly token?: string | undefined
}

export interface ResponsiveImage {
  /** The largest variant. Like `srcset`, it is not escaped for HTML. */
  readonly src: string
  readonly srcset: string
  /** The `<source>` elements that precede the `<img>` in a `<picture>`: the same widths as AVIF. Empty unless `fm` is `webp`, `jpg` or `pjpg`. */
  readonly sources: readonly { readonly type: string; readonly srcset: string }[]
  /** The width of the largest variant, in pixels. */
  readonly width: number
  readonly height: number
  /** A blurred preview of the whole photo as a `data:` URL of up to 6 KB. Undefined without a valid `thumbhash`. */
  readonly placeholder: string | undefined
}

type Query = (readonly [name: string, value: string])[]
type UrlOfWidth = (width: string, common: Query) => string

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
  'fp-z': z.number().min(1).max(100).optional(),
  rect: z.tuple([z.int().min(0), z.int().min(0), z.int().min(1), z.int().min(1)]).optional(),
  rot: z.number().min(-360).max(360).optional(),
  frame: z.literal(1).optional(),
  fm: z.enum(['webp', 'avif', 'jpg', 'pjpg', 'png', 'gif', 'auto']).default('webp'),
  q: z.number().min(0).max(100).optional(),
  blur: z.number().min(0).max(2_000).optional(),
  sharp: z.number().min(0).max(100).optional(),
  bg: z.string().optional(),
  mark: z
    .string()
    .regex(/^[\w-]{1,32}$/, 'must be the name of a watermark')
    .optional(),
} satisfies Record<keyof ResponsiveParameters, unknown>)

const optionsSchema = z.strictObject({
  endpoint: z
    .string()
    .refine(
      (text) => /^https?:\/\/[^/?#@]+\/?$/.test(text) && URL.canParse(text),
      'must be like https://photos.example.com, without a path; for unsigned URLs, use baseUrl instead',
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

const signedSchema = z.object({ photo: photoSchema, options: optionsSchema })

const unsignedSchema = z.object({
  // A proxy such as nginx resolves these even between encoded slashes, which would lead out of the base.
  photo: photoSchema.refine(({ key }) => !key.split('/').some(isDotSegment), {
    path: ['key'],
    message: 'must have no . or .. between slashes',
  }),
  options: optionsSchema.pick({ widths: true, parameters: true }).extend({
    baseUrl: z
      .string()
      .refine(
        (text) =>
          /^(?:https?:\/\/[^/@]+(?:\/|$)|\/(?!\/))/.test(text) &&
          !/[\s?#\\]/.test(text) &&
          URL.canParse(text, 'http://localhost'),
        'must be like https://cdn.example.com/photos/ or /uploads/, without spaces or a query',
      ),
    token: z.string().trim().min(1).optional(),
  }),
})

/**
 * Returns URLs of a photo in several widths, which browsers may cache. No variant is enlarged. Nothing is sent to the server.
 * With `baseUrl` the allow-list must have the widths, unless `token` signs the URLs. Otherwise they are presigned, and open only
 * these variants.
 * Throws TypeError for invalid arguments.
 */
export function responsiveImage(
  photo: ResponsivePhoto,
  options: ResponsiveOptions | UnsignedResponsiveOptions,
): ResponsiveImage {
  const schema = 'baseUrl' in Object(options) ? unsignedSchema : signedSchema
  const parsed = schema.safeParse({ photo, options })
  if (!parsed.success) throw new TypeError(problemsOf(parsed.error, 'arguments').join('; '))
  const valid = parsed.data.options
  const { widths, parameters } = valid
  const urlOf = 'baseUrl' in valid ? unsignedUrls(photo, valid) : signedUrls(photo, valid)
  // Unlike `crop`, this mode does not enlarge.
  const common = queryOf({
    ...parameters,
    fit: (parameters.ar ?? parameters['fp-z']) === undefined ? undefined : 'min',
  })
  const [left, top, across, down] = parameters.rect ?? [0, 0, photo.width, photo.height]
  if (left >= photo.width || top >= photo.height)
    throw new TypeError('options.parameters.rect: is outside the photo')
  const frame = { width: Math.min(across, photo.width - left), height: Math.min(down, photo.height - top) }
  const ratio = parameters.ar === undefined ? frame.width / frame.height : ratioOf(parameters.ar)
  const widthMax = Math.min(frame.width, pixelsOf(frame.height * ratio))
  const entries: string[] = []
  const avifEntries: string[] = []
  const asAvif = common.map(([name, value]) => [name, name === 'fm' ? 'avif' : value] as const)
  let src = ''
  let width = 0
  // The first width that the photo cannot fill is requested as it is, so that presets and allow-lists match. The server does not enlarge.
  for (const requested of new Set(widths.toSorted((one, other) => one - other))) {
    src = urlOf(String(requested), common)
    width = Math.min(requested, widthMax)
    entries.push(`${src} ${width}w`)
    avifEntries.push(`${urlOf(String(requested), asAvif)} ${width}w`)
    if (width === widthMax) break
  }
  const placeholder = placeholderOf(photo.thumbhash ?? '')
  const sources = /webp|jpg/.test(parameters.fm)
    ? [{ type: 'image/avif', srcset: avifEntries.join(', ') }]
    : []
  return { src, srcset: entries.join(', '), sources, width, height: pixelsOf(width / ratio), placeholder }
}

function signedUrls({ key, etag }: ResponsivePhoto, options: z.output<typeof optionsSchema>): UrlOfWidth {
  const { endpoint, credentials, region, bucket, periodSeconds } = options
  const nowMs = Date.now()
  const signer = {
    accessKey: credentials.accessKeyId,
    secretKey: new Secret(credentials.secretAccessKey),
    region,
    signedAtMs: nowMs - (nowMs % (periodSeconds * 1000)),
    // A page that is rendered at the end of a period must still load its images.
    validSeconds: 2 * periodSeconds,
  }
  const caching = queryOf({
    v: etag || undefined,
    'response-cache-control': `private,max-age=${periodSeconds}${etag ? ',immutable' : ''}`,
  })
  const path = pathOf(bucket, key)
  return (width, common) =>
    presignedUrl({ endpoint, path, parameters: [...common, ...caching, ['w', width]] }, signer)
}

/** `w` comes first and `v` last, so that a proxy can match the query with a simple pattern. */
function unsignedUrls(
  { key, etag }: ResponsivePhoto,
  { baseUrl, token }: Pick<UnsignedResponsiveOptions, 'baseUrl' | 'token'>,
): UrlOfWidth {
  // After the base `/`, a leading slash would turn the key into a host name.
  const path = key.split('/').map(percentEncode).join('/').replace(/^\//, '%2F')
  const version = queryOf({ v: etag?.replaceAll('"', '') || undefined })
  return (width, common) => {
    const rest = [...common, ...version].map(([name, value]) => `&${name}=${percentEncode(value)}`)
    const url = `${baseUrl.replace(/\/$/, '')}/${path}?w=${width}${rest.join('')}`
    return token === undefined ? url : imageUrl(url, {}, { token })
  }
}

function queryOf(values: Record<string, string | number | readonly number[] | undefined>): Query {
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, String(value)] as const],
  )
}

function isDotSegment(part: string): boolean {
  return part === '.' || part === '..'
}

/** A browser would resolve `.` and `..` between slashes, and so request another object. Encoded slashes prevent that. */
function pathOf(bucket: string, key: string): string {
  const parts = [bucket, ...key.split('/')]
  return `/${parts.map(percentEncode).join(parts.some(isDotSegment) ? '%2F' : '/')}`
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
