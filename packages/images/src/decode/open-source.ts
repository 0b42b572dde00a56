// Chooses the decoder for an original by its bytes. A decoder is loaded when it is first needed.
import { ClusterError } from '@backpack/protocol'
import { rawTypes, sniff, videoTypes } from '../sniff.js'
import { openWithLibvips } from './libvips.js'
import type { Decoder, Source } from './source.js'
import type { Limits } from '../limits.js'

const libvips = async () => openWithLibvips
const svg = async () => (await import('./svg/open-svg.js')).openSvg
const heic = async () => (await import('./heic.js')).openHeic

/** By media type, as sniff() returns it. */
const decoders: Readonly<Record<string, () => Promise<Decoder>>> = {
  'image/jpeg': libvips,
  'image/png': libvips,
  'image/gif': libvips,
  'image/webp': libvips,
  'image/avif': libvips,
  'image/tiff': libvips,
  'image/svg+xml': svg,
  'image/heic': heic,
  'image/heif': heic,
  'image/jxl': async () => (await import('./jxl.js')).openJxl,
  'image/bmp': async () => (await import('./bmp.js')).openBmp,
  'image/x-icon': async () => (await import('./bmp.js')).openIco,
  ...Object.fromEntries(
    videoTypes.map((type) => [type, async () => (await import('./video.js')).videoDecoder(type)]),
  ),
  ...Object.fromEntries(
    rawTypes.map((type) => [type, async () => (await import('./raw.js')).rawDecoder(type)]),
  ),
}

/** What people call the files that they most often mistake for images. */
const names: readonly (readonly [RegExp, string])[] = [
  [/^video\/|^application\/mxf$/, 'a video other than MP4 or QuickTime'],
  [/^audio\//, 'an audio file'],
  [/\/pdf$/, 'a PDF document'],
  [/photoshop$/, 'a Photoshop document'],
  [/^image\/(?:jp2|jpx|jpm|j2c)$/, 'a JPEG 2000 image'],
]

/** Throws what a Decoder throws. */
export async function openSource(original: Buffer, limits: Limits): Promise<Source & AsyncDisposable> {
  return { [Symbol.asyncDispose]: async () => undefined, ...(await openByType(original, limits)) }
}

async function openByType(original: Buffer, limits: Limits): Promise<Source> {
  if (mayBeSvg(original)) return (await svg())(original, limits)
  const type = await sniff(original)
  const load = decoders[type ?? '']
  if (load !== undefined) return (await load())(original, limits)
  // libvips recognises a few files that sniff() does not.
  return openWithLibvips(original, limits).catch((error: unknown) => {
    if (type === undefined) throw error
    const [, name = 'a file'] = names.find(([pattern]) => pattern.test(type)) ?? []
    throw new ClusterError(
      'IMAGE_UNSUPPORTED',
      `This is ${name} (${type}), which cannot be resized: upload a JPEG or PNG of it`,
    )
  })
}

/** Markup in UTF-8 or UTF-16, or gzip. libvips would draw any of these as SVG, without our checks. */
function mayBeSvg(original: Buffer): boolean {
  const start = original.toString('latin1', 0, 1_024)
  return start.startsWith('\x1f\x8b') || /^(?:\xef\xbb\xbf|\xff\xfe|\xfe\xff)?(?:\0?\s)*\0?</.test(start)
}
