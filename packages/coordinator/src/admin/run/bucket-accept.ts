// The command that restricts a bucket to images.
import { acceptedImageLimits, formatSize } from '@backpack/cluster-model'
import {
  parseArguments,
  pathArgument,
  sizeArgument,
  usageError,
  wholeNumberArgument,
} from '@backpack/command-line'
import * as z from 'zod'
import { imageLimits } from '../../core/index.js'
import { clusterSecretOf } from '../cluster-options.js'
import { editShape, runEdits } from '../run-edit.js'
import { gatedSettingsEdit } from './bucket-edits.js'

/** The formats that the image workers decode. */
const mediaTypes: ReadonlyMap<string, string> = new Map([
  ...['jpeg', 'png', 'gif', 'webp', 'avif', 'heic', 'tiff', 'bmp', 'jxl'].map(
    (name) => [name, `image/${name}`] as const,
  ),
  ['ico', 'image/x-icon'],
  ['svg', 'image/svg+xml'],
])
const synonyms: ReadonlyMap<string, string> = new Map([
  ['jpg', 'jpeg'],
  ['apng', 'png'],
  ['heif', 'heic'],
  ['tif', 'tiff'],
  ['x-icon', 'ico'],
  ['vnd.microsoft.icon', 'ico'],
  ['svg+xml', 'svg'],
])

const { bytesMax } = acceptedImageLimits

const schema = z.object({
  name: z.string(),
  types: z.array(z.string()).default([]),
  maxSize: sizeArgument
    .refine((size) => size >= 1 && size <= bytesMax, `must be from 1 byte to ${formatSize(bytesMax)}`)
    .optional(),
  maxPixels: wholeNumberArgument({ min: 1, max: acceptedImageLimits.pixelsMax }).optional(),
  anything: z.boolean(),
  clusterSecretFile: pathArgument.optional(),
  ...editShape,
})

export async function runBucketAccept(given: unknown, signal: AbortSignal): Promise<void> {
  const { name, types, maxSize, maxPixels, anything, ...args } = parseArguments(schema, given)
  if (anything && (types.length > 0 || (maxSize ?? maxPixels) !== undefined))
    throw usageError('anything: cannot be combined with types or limits')
  if (!anything && types.length === 0)
    throw usageError('types: list at least one, such as jpeg, or use --anything')
  const accepted = {
    types: [...new Set(types.flatMap((list) => list.split(',')).map(mediaTypeOf))],
    bytesMax: maxSize ?? imageLimits.originalBytesMax,
    pixelsMax: maxPixels ?? imageLimits.originalPixelsMax,
  }
  const settings = { acceptedImages: anything ? undefined : accepted }
  const clusterSecret = await clusterSecretOf(args)
  return runEdits(args, signal, [gatedSettingsEdit({ name, settings }, clusterSecret)])
}

function mediaTypeOf(text: string): string {
  const name = text
    .trim()
    .toLowerCase()
    .replace(/^image\//, '')
  const type = mediaTypes.get(synonyms.get(name) ?? name)
  if (type !== undefined) return type
  throw usageError(`types: ${JSON.stringify(text)} is not one of ${[...mediaTypes.keys()].join(', ')}`)
}
