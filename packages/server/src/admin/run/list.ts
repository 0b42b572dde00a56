// `backpack list` for a bucket.
import { parseArguments, printLines, toJson, usageError } from '@backpack/command-line'
import { type PhotoPage, s3ModifiedAtMs } from '@backpack/coordinator/core'
import { listLine } from '@backpack/store/internal'
import * as z from 'zod'
import { coreShape } from '../cluster-options.js'
import { withBucket } from '../transfer/with-bucket.js'

/** How long a page is retried, for example while a store restarts. */
const waitMs = 10_000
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
  await withBucket(options, signal, async (photos) => {
    for await (const page of photos.pages({ prefix, delimiter, after: args.after }, signal))
      await printLines(linesOf(page, args), signal)
  })
}

/** Folders stand between the objects, so that --after can resume from any line. */
function linesOf(
  { photos, prefixes }: PhotoPage,
  { long, json }: { long: boolean; json: boolean },
): string[] {
  const folders = prefixes.map((prefix) => ({
    name: prefix,
    line: json ? toJson({ prefix }) : listLine({ prefix }, long),
  }))
  const objects = photos.map((photo) => {
    const { name, sizeBytes, version, checksum } = photo
    const modifiedAtMs = s3ModifiedAtMs(photo)
    const line = json
      ? toJson({ name, sizeBytes, version, checksum, modifiedAt: new Date(modifiedAtMs).toISOString() })
      : listLine({ name, sizeBytes, modifiedAtMs }, long)
    return { name, line }
  })
  return [...folders, ...objects]
    .sort((one, other) => Buffer.compare(Buffer.from(one.name), Buffer.from(other.name)))
    .map(({ line }) => line)
}
