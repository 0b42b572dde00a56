// `backpack list` for a bucket.
import { parseArguments, printLines, toJson, usageError } from '@backpack/command-line'
import { type CoreBucket, isPublicObject, type PhotoPage, s3ModifiedAtMs } from '@backpack/coordinator/core'
import { detailOf } from '@backpack/protocol'
import { listLine } from '@backpack/store/internal'
import pMap from 'p-map'
import * as z from 'zod'
import { coreShape } from '../cluster-options.js'
import { withBucket } from '../transfer/with-bucket.js'

/** How long a page is retried, for example while a store restarts. */
const waitMs = 10_000
const lookupsAtOnce = 64
const onlyForStore = 'only for a single store, not for a bucket'

const schema = z.object({
  directory: z.string('give the name of a bucket, as `backpack bucket list` shows it'),
  prefix: z.string().optional(),
  delimiter: z.string().min(1, 'must not be empty').optional(),
  after: z.string().optional(),
  url: z.never(onlyForStore).optional(),
  headers: z.literal(false, onlyForStore),
  long: z.boolean(),
  json: z.boolean(),
  quiet: z.boolean(),
  ...coreShape,
})

export async function runList(given: unknown, signal: AbortSignal): Promise<void> {
  const args = parseArguments(schema, given)
  const [bucket = '', ...path] = args.directory.split('/')
  const folder = path.join('/')
  if (folder !== '' && args.prefix !== undefined)
    throw usageError('prefix: is already given after the bucket')
  const { prefix = folder, delimiter } = args
  const options = { ...args, bucket, wait: waitMs, parallel: 1, needsListing: true }
  await withBucket(options, signal, async (photos, core) => {
    for await (const page of photos.pages({ prefix, delimiter, after: args.after }, signal)) {
      const acls = args.long && args.json ? await lookUpAcls(core.bucket(bucket), page) : []
      await printLines(linesOf(page, args, acls), signal)
    }
  })
}

/** Whether each object is public, which a listing does not say. Empty in a bucket without object ACLs. */
async function lookUpAcls(bucket: CoreBucket, { photos }: PhotoPage): Promise<(boolean | null)[]> {
  if (bucket.model().objectAcls === undefined) return []
  const lookUp = async ({ name }: { name: string }) => {
    try {
      const photo = await bucket.head(name)
      return photo !== undefined && isPublicObject(bucket.model(), photo)
    } catch (error) {
      if (detailOf(error, 'damaged') !== true) throw error
      return null
    }
  }
  return pMap(photos, lookUp, { concurrency: lookupsAtOnce })
}

/** Folders stand between the objects, so that --after can resume from any line. */
function linesOf(
  { photos, prefixes }: PhotoPage,
  { long, json }: { long: boolean; json: boolean },
  acls: readonly (boolean | null)[],
): string[] {
  const folders = prefixes.map((prefix) => ({
    name: prefix,
    line: json ? toJson({ prefix }) : listLine({ prefix }, long),
  }))
  const objects = photos.map((photo, at) => {
    const { name, sizeBytes, version, checksum } = photo
    const modifiedAtMs = s3ModifiedAtMs(photo)
    const line = json
      ? toJson({
          name,
          sizeBytes,
          version,
          checksum,
          modifiedAt: new Date(modifiedAtMs).toISOString(),
          isPublic: acls[at],
        })
      : listLine({ name, sizeBytes, modifiedAtMs }, long)
    return { name, line }
  })
  return [...folders, ...objects]
    .sort((one, other) => Buffer.compare(Buffer.from(one.name), Buffer.from(other.name)))
    .map(({ line }) => line)
}
