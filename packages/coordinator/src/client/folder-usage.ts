// The objects and bytes of each subfolder, from an S3 listing.
import { type FolderUsage, type ListedSizes, sumFolders } from '@backpack/console/folder-usage'
import { childrenOf, ClusterError, parseXmlDocument, type XmlElement } from '@backpack/protocol'
import { parseOptions } from '@backpack/system'
import * as z from 'zod'
import { accessSchema, type BucketAccess, requestBucket, type ParsedAccess } from './s3-connection.js'

/** A page has 1,000 keys of up to 1,024 bytes, and encoding can triple them. */
const pageBytesMax = 4 * 1024 * 1024

export interface FolderUsageOptions extends BucketAccess {
  /** The folder, such as `users/`. Default: the whole bucket. */
  readonly prefix?: string | undefined
  /** Gets the number of objects so far, after each thousand. */
  readonly onProgress?: ((objects: number) => void) | undefined
}

const optionsSchema = accessSchema.extend({
  prefix: z
    .string()
    .refine((text) => text.isWellFormed() && /(?:^|\/)$/.test(text), 'must be a folder, such as users/')
    .default(''),
  onProgress: z.custom<(objects: number) => void>((given) => typeof given === 'function').optional(),
})

/** Throws INVALID_OPTIONS, GATEWAY_AWAY, REQUEST_REFUSED with the code of S3 in `details.code`, and the reason of `signal`. */
export async function folderUsage(given: FolderUsageOptions): Promise<FolderUsage> {
  const { prefix, onProgress, ...access } = parseOptions(optionsSchema, given, ClusterError)
  return sumFolders(prefix, listSizes(access, prefix), onProgress)
}

async function* listSizes(
  access: ParsedAccess,
  prefix: string,
): AsyncGenerator<ListedSizes, void, undefined> {
  const textOf = (parent: XmlElement, name: string) => childrenOf(parent, name)[0]?.text
  const noListing = (why: string) =>
    new ClusterError('GATEWAY_AWAY', `The response of ${access.endpoint.origin} is no S3 listing: ${why}`)
  let token: string | undefined
  do {
    const query = { 'continuation-token': token, 'encoding-type': 'url', 'list-type': '2', prefix }
    const text = await (await requestBucket(access, { query })).text(pageBytesMax)
    const page = await parseXmlDocument(Buffer.from(text), 'ListBucketResult', noListing)
    yield childrenOf(page, 'Contents').map((each) => ({
      key: decodeURIComponent(textOf(each, 'Key')?.replaceAll('+', ' ') ?? ''),
      sizeBytes: Number(textOf(each, 'Size')),
    }))
    token = textOf(page, 'NextContinuationToken')
  } while (token !== undefined)
}
