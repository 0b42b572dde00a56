// Decodes SVG with librsvg. The root element is rewritten to the size of the output, so the size that the file states costs nothing.
import { ClusterError } from '@backpack/protocol'
import { gunzipSync } from 'node:zlib'
import sharp from 'sharp'
import type { Limits } from '../../limits.js'
import type { Source } from '../source.js'
import { findUnsupported } from './find-unsupported.js'
import { lacksFont } from './lacks-font.js'
import { type Tag, textOf, tokensOf } from './markup.js'

interface Size {
  readonly width: number
  readonly height: number
}

/** CSS has 96 pixels to the inch. At that density, libvips also enlarges the image by 96 / 72. */
const density = 96
const pixelsPerUnit = new Map(
  Object.entries({
    '': 1,
    px: 1,
    pt: 96 / 72,
    pc: 16,
    in: 96,
    cm: 96 / 2.54,
    mm: 96 / 25.4,
    em: 16,
    rem: 16,
    ex: 8,
  }),
)
/** What browsers assume. */
const defaultSize = { width: 300, height: 150 }
/** The limit of sharp. */
const sideMax = 32_767
/** libxml2 refuses more than 10 MB of embedded images, unless its limits are lifted. */
const limitedLengthMax = 5_000_000

/** If only a browser can show the SVG, decode() throws IMAGE_UNSUPPORTED with the detail `svgEncoding`: `gzip` or `identity`. */
export async function openSvg(original: Buffer, limits: Limits): Promise<Source> {
  const isGzip = original[0] === 0x1f
  const bytes = isGzip ? gunzipSync(original, { maxOutputLength: limits.originalBytesMax }) : original
  const xml = textOf(bytes).replace(/^\s*<\?xml\s[^>]*>/, '')
  const root = rootOf(xml)
  const unlimited = xml.length > limitedLengthMax && !xml.includes('<!ENTITY')
  // libvips recognises the format by this text, which a root element with a prefix lacks.
  const open = (text: string, dpi = density) =>
    sharp(Buffer.from(`<!--<svg-->${text}`), { density: dpi, unlimited, limitInputPixels: false })
  const stated = statedSizeOf(root)
  // This rejects a malformed document.
  await open(resized(xml, root, stated ?? defaultSize, { width: 4, height: 4 })).metadata()
  // Without a stated size, librsvg measures the drawing.
  const natural =
    stated ??
    (await open(xml, 72)
      .metadata()
      .catch(() => defaultSize))
  const { width, height } = scaled(natural, 1)
  return {
    header: { type: 'image/svg+xml', width, height, frames: 1, hasAlpha: true },
    metadata: {},
    async decode({ scale, isPlaceholder }) {
      const size = scaled({ width, height }, scale)
      const pixelsMax = Math.max(limits.originalPixelsMax, limits.madePixelsMax)
      if (Math.max(size.width, size.height) > sideMax || size.width * size.height > pixelsMax)
        throw new ClusterError(
          'IMAGE_TOO_LARGE',
          `For this variant, the SVG would be drawn with ${size.width} x ${size.height} pixels`,
        )
      const feature =
        findUnsupported(xml) ??
        ((await lacksFont(xml)) ? 'characters without a font on this server' : undefined)
      if (feature === undefined) return open(resized(xml, root, natural, size))
      if (isPlaceholder) return sharp({ create: { ...size, channels: 4, background: '#fff0' } })
      throw new ClusterError(
        'IMAGE_UNSUPPORTED',
        `This SVG uses ${feature}, which only a browser can draw: use the SVG itself, or upload it as PNG`,
        { svgEncoding: isGzip ? 'gzip' : 'identity' },
      )
    },
  }
}

function rootOf(xml: string): Tag {
  for (const token of tokensOf(xml)) {
    if (token.kind !== 'tag') continue
    if (token.name === 'svg') return token
    break
  }
  throw new Error('it has no svg root element')
}

function viewBoxOf({ attributes }: Tag): (Size & { readonly x: number; readonly y: number }) | undefined {
  const numbers = (attributes.get('viewBox') ?? '')
    .trim()
    .split(/[\s,]+/, 4)
    .map(Number)
  const [x = 0, y = 0, width = 0, height = 0] = numbers
  return numbers.every(Number.isFinite) && width > 0 && height > 0 ? { x, y, width, height } : undefined
}

/** In CSS pixels. */
function statedSizeOf(root: Tag): Size | undefined {
  const [width, height] = ['width', 'height'].map((name) => {
    const [, number, unit = ''] =
      /^(\+?[\d.]+(?:e[+-]?\d+)?)([a-z]*)$/i.exec(root.attributes.get(name)?.trim() ?? '') ?? []
    const pixels = Number(number) * (pixelsPerUnit.get(unit.toLowerCase()) ?? 0)
    return pixels > 0 && Number.isFinite(pixels) ? pixels : undefined
  })
  if (width && height) return { width, height }
  const box = viewBoxOf(root)
  if (box === undefined) return undefined
  const side = Math.max(box.width, box.height)
  // Rounding would change the shape of a box such as 1.4 x 0.6. Browsers give such an image 300 pixels.
  const isCoarse = side < 100 && !(Number.isInteger(box.width) && Number.isInteger(box.height))
  const scale = width ? width / box.width : height ? height / box.height : isCoarse ? 300 / side : 1
  return { width: box.width * scale, height: box.height * scale }
}

function scaled({ width, height }: Size, scale: number): Size {
  return { width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)) }
}

/** Returns the document with a root element of `size`, and with the default font size and the background that a browser gives it. */
function resized(xml: string, root: Tag, natural: Size, size: Size): string {
  const box = viewBoxOf(root) ?? { x: 0, y: 0, width: natural.width, height: natural.height }
  const [width, height] = [size.width, size.height].map((side) => (side * 72) / density)
  const style = root.attributes.get('style') ?? ''
  // Rounding to whole pixels must not leave a transparent margin.
  const fills = Math.abs((box.width * natural.height) / (box.height * natural.width) - 1) < 0.001
  const attributes = Object.entries({
    'font-size': 16,
    ...Object.fromEntries(root.attributes),
    width,
    height,
    viewBox: `${box.x} ${box.y} ${box.width} ${box.height}`,
    style: `${style};width:${width}px;height:${height}px`,
    ...(fills && { preserveAspectRatio: 'none' }),
  }).map(([key, value]) => ` ${key}="${escaped(String(value))}"`)
  const tag = xml.slice(root.start, root.end)
  const name = /[^\s<>/]+/.exec(tag)?.[0] ?? 'svg'
  const colour = /(?:^|;)\s*background(?:-color)?\s*:([^;!]+)/.exec(style)?.[1]
  const reach =
    Math.max(box.width / natural.width, box.height / natural.height) * (natural.width + natural.height)
  const background =
    colour === undefined
      ? ''
      : `<${name.replace(/svg$/, 'path')} d="M${box.x - reach} ${box.y - reach}h${3 * reach}v${3 * reach}h${-3 * reach}z" style="stroke:none;fill:none;fill:${escaped(colour)}"/>`
  const closer = tag.endsWith('/>') ? `</${name}>` : ''
  return `${xml.slice(0, root.start)}<${name}${attributes.join('')}>${background}${closer}${xml.slice(root.end)}`
}

function escaped(text: string): string {
  return text.replace(/[&<"]/g, (mark) => `&#${mark.charCodeAt(0)};`)
}
