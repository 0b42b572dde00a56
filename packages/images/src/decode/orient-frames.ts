// Applies an EXIF orientation to an animation. sharp would turn the whole stack of frames, which fails or reverses their order.
import type { Metadata, Sharp } from 'sharp'
import { fromPixels, reduce } from './pixels.js'
import type { DecodeRequest } from './source.js'

/** `image` has all frames as they are stored. `metadata` describes the first. */
export async function orientFrames(image: Sharp, metadata: Metadata, request: DecodeRequest): Promise<Sharp> {
  const { orientation = 1 } = metadata
  const { pages = 1 } = request.range ?? metadata
  const { data, info } = await reduce(image, metadata, request).raw().toBuffer({ resolveWithObject: true })
  const frame = { ...info, height: info.height / pages }
  const frameBytes = data.length / pages
  for (let at = 0; at < data.length; at += frameBytes) {
    // sharp mirrors before it rotates.
    const upright = await fromPixels(data.subarray(at, at + frameBytes), frame)
      .flop([2, 4, 5, 7].includes(orientation))
      .rotate([0, 0, 180, 180, 270, 90, 90, 270][orientation - 1])
      .raw()
      .toBuffer()
    upright.copy(data, at)
  }
  const stack = orientation > 4 ? { ...info, width: frame.height, height: frame.width * pages } : info
  return fromPixels(data, stack, pages)
}
