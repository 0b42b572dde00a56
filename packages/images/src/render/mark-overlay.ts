// Places a watermark. It always lies on the picture itself, because a mark on the padding could be cut off.
import { ClusterError, codeOf, messageOf } from '@backpack/protocol'
import type { OverlayOptions } from 'sharp'
import type { Limits } from '../limits.js'
import type { Mark } from '../variant.js'
import { channels, type Layer, markPixels } from './mark-pixels.js'
import type { Box } from './plan-geometry.js'

/** The distance from an edge, as a fraction of the shorter side of the picture. */
const marginRatio = 0.03
/** The distance between tiles, as a fraction of the longer side of the mark. */
const gapRatio = 0.25

/** `content` is the part in the centre of `frame` that is not padding. Throws IMAGE_FAILED. */
export async function markOverlay(
  mark: Mark,
  { frame, content }: { readonly frame: Box; readonly content: Box },
  limits: Limits,
): Promise<OverlayOptions> {
  const single = await markPixels(mark, content, limits).catch((cause: unknown) => {
    if (codeOf(cause) === 'IMAGE_FAILED') throw cause
    // Any other code would blame the original.
    throw new ClusterError('IMAGE_FAILED', `The watermark cannot be drawn: ${messageOf(cause)}`, { cause })
  })
  const layer = mark.tile ? tiled(single, content) : single
  const margin = Math.round(marginRatio * Math.min(content.width, content.height))
  const offsetOf = (side: keyof Box, start: string, end: string) => {
    const padding = Math.floor((frame[side] - content[side]) / 2)
    const spare = content[side] - layer[side]
    const centred = Math.floor(spare / 2)
    if (mark.position.includes(start)) return padding + Math.min(margin, centred)
    return padding + (mark.position.includes(end) ? Math.max(spare - margin, centred) : centred)
  }
  return {
    input: layer.data,
    raw: { width: layer.width, height: layer.height, channels },
    left: offsetOf('width', 'left', 'right'),
    top: offsetOf('height', 'top', 'bottom'),
  }
}

/** One tile is in the centre, so at least one is whole. */
function tiled(tile: Layer, { width, height }: Box): Layer {
  const gap = Math.round(gapRatio * Math.max(tile.width, tile.height))
  const phaseOf = (at: number, whole: number, side: number) => {
    const period = side + gap
    return (((at - Math.floor((whole - side) / 2)) % period) + period) % period
  }
  const data = Buffer.alloc(width * height * channels)
  for (let y = 0; y < height; y++) {
    const row = phaseOf(y, height, tile.height)
    if (row >= tile.height) continue
    for (let x = 0; x < width; x++) {
      const column = phaseOf(x, width, tile.width)
      if (column >= tile.width) continue
      const pixel = tile.data.readUInt32LE((row * tile.width + column) * channels)
      data.writeUInt32LE(pixel, (y * width + x) * channels)
    }
  }
  return { data, width, height }
}
