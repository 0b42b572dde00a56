// The arguments of `bucket accept`, which the console sends too.
import { acceptedImageLimits, type BucketSettings, formatSize } from '@backpack/cluster-model'
import { sizeArgument, wholeNumberArgument } from '@backpack/command-line'
import * as z from 'zod'
import { imageLimits } from '../core/index.js'
import { invalidSetting } from './invalid-setting.js'

/** The formats that the image workers decode. */
const mediaTypes: ReadonlyMap<string, string> = new Map([
  ...['jpeg', 'png', 'gif', 'webp', 'avif', 'heic', 'tiff', 'bmp', 'jxl'].map(
    (name) => [name, `image/${name}`] as const,
  ),
  ['dng', 'image/x-adobe-dng'],
  ['ico', 'image/x-icon'],
  ['svg', 'image/svg+xml'],
  ['mp4', 'video/mp4'],
  ['mov', 'video/quicktime'],
])
const synonyms: ReadonlyMap<string, string> = new Map([
  ['jpg', 'jpeg'],
  ['apng', 'png'],
  ['heif', 'heic'],
  ['quicktime', 'mov'],
  ['m4v', 'mp4'],
  ['tif', 'tiff'],
  ['x-adobe-dng', 'dng'],
  ['x-icon', 'ico'],
  ['vnd.microsoft.icon', 'ico'],
  ['svg+xml', 'svg'],
])

const { bytesMax } = acceptedImageLimits

export const acceptSchema = z.object({
  types: z.array(z.string()).default([]),
  maxSize: sizeArgument
    .refine((size) => size >= 1 && size <= bytesMax, `must be from 1 byte to ${formatSize(bytesMax)}`)
    .optional(),
  maxPixels: wholeNumberArgument({ min: 1, max: acceptedImageLimits.pixelsMax }).optional(),
  anything: z.boolean(),
})

/** Throws INVALID_OPTIONS. */
export function acceptSettings({
  types,
  maxSize,
  maxPixels,
  anything,
}: z.output<typeof acceptSchema>): Pick<BucketSettings, 'acceptedImages'> {
  if (anything && (types.length > 0 || (maxSize ?? maxPixels) !== undefined))
    throw invalidSetting('anything: cannot be combined with types or limits')
  if (!anything && types.length === 0)
    throw invalidSetting('types: list at least one, such as jpeg, or use --anything')
  const accepted = {
    types: [...new Set(types.flatMap((list) => list.split(',')).map(mediaTypeOf))],
    bytesMax: maxSize ?? imageLimits.originalBytesMax,
    pixelsMax: maxPixels ?? imageLimits.originalPixelsMax,
  }
  return { acceptedImages: anything ? undefined : accepted }
}

function mediaTypeOf(text: string): string {
  const name = text
    .trim()
    .toLowerCase()
    .replace(/^(?:image|video)\//, '')
  const type = mediaTypes.get(synonyms.get(name) ?? name)
  if (type !== undefined) return type
  throw invalidSetting(`types: ${JSON.stringify(text)} is not one of ${[...mediaTypes.keys()].join(', ')}`)
}
