// Erases an object or a folder for good.
import { ClusterError } from '@backpack/protocol'
import { parseJson, parseOptions } from '@backpack/system'
import * as z from 'zod'
import { accessSchema, type BucketAccess, requestBucket } from './s3-connection.js'

const receiptBytesMax = 4_096

export interface EraseOptions extends BucketAccess {
  /** The key of one object, or a folder with its final slash, such as `users/42/`. */
  readonly key: string
}

export interface ErasureReceipt {
  /** The objects that existed. */
  readonly objects: number
  /** Their deleted and overwritten versions. */
  readonly versions: number
  readonly sizeBytes: number
  readonly erasedAtMs: number
  readonly goneFromDisksByMs: number
  /** When the last generation with these bytes ends, if every backup runs daily. Null without a backup. */
  readonly goneFromBackupsByMs: number | null
}

const optionsSchema = accessSchema.extend({
  // A proxy may resolve such segments, and would then name another folder.
  key: z
    .string()
    .refine(
      (key) => key.isWellFormed() && !/^$|(?:^|\/)\.\.?(?:\/|$)/.test(key),
      'must be an object or a folder, without . or .. between its slashes',
    ),
})
const receiptSchema = z.object({
  objects: z.number(),
  versions: z.number(),
  sizeBytes: z.number(),
  erasedAtMs: z.number(),
  goneFromDisksByMs: z.number(),
  goneFromBackupsByMs: z.number().nullable(),
})

/**
 * After an error, some of the objects may still exist: call it again. Throws INVALID_OPTIONS, GATEWAY_AWAY, REQUEST_REFUSED with the code
 * of S3 in `details.code`, and the reason of `signal`.
 */
export async function erase(given: EraseOptions): Promise<ErasureReceipt> {
  const { key, ...access } = parseOptions(optionsSchema, given, ClusterError)
  const reader = await requestBucket(access, { method: 'POST', key, query: { erase: '' } })
  const { data } = receiptSchema.safeParse(parseJson(await reader.text(receiptBytesMax)))
  if (data !== undefined) return data
  throw new ClusterError('REQUEST_REFUSED', `${access.endpoint.origin} has not responded with a receipt`, {
    status: 200,
  })
}
