// Finds the bucket that the argument of a command means. It may have been removed, and its name may be in use again.
import {
  type ClusterTree,
  type NamedBucket,
  readCluster,
  readRemovedBuckets,
  refuseLeadingSlash,
  type RemovedBucket,
} from '@backpack/cluster-model'
import { CliError, showName } from '@backpack/command-line'
import * as z from 'zod'

export interface FoundBucket {
  readonly name: string
  readonly namespace: string
  readonly createdAtMs: number
  /** Undefined if the bucket exists. */
  readonly removed: RemovedBucket | undefined
  /** The other removed buckets of that name. */
  readonly namesakes: readonly RemovedBucket[]
}

const namedMax = 20

/** `BUCKET` or `BUCKET/PREFIX`, also as an s3:// URL. */
export const folderArgument = z
  .string()
  .transform((text) => text.replace(/^s3:\/\//, '').split('/'))
  .transform(([bucket = '', ...rest]) => ({ bucket, prefix: rest.join('/') }))
  .refine(({ bucket }) => bucket !== '', 'must be BUCKET or BUCKET/PREFIX, such as photos/2026/')

export const objectArgument = folderArgument.refine(
  ({ prefix }) => prefix !== '',
  'must be BUCKET/KEY, such as photos/cat.jpg',
)

/**
 * `bucket` is a name or a namespace. Of several buckets with that name, the result is the latest one that was created by `atMs`, or else
 * the latest of all. A recovered bucket is found under its former name, too, so that an interrupted rewind can be repeated. Throws CliError and NAME_INVALID.
 */
export async function findBucket(
  tree: ClusterTree,
  { bucket: text, prefix }: z.output<typeof folderArgument>,
  atMs = Infinity,
): Promise<FoundBucket> {
  const existing = [...(await readCluster(tree)).buckets.values()]
  const isMeant = ({ name, namespace }: NamedBucket | RemovedBucket) => name === text || namespace === text
  const records = (await readRemovedBuckets(tree)).filter(isMeant)
  const current = (record: RemovedBucket) =>
    existing.find(({ namespace }) => namespace === record.namespace) ?? record
  const candidates = [
    ...existing.filter(({ name }) => name === text),
    ...existing.filter(({ namespace }) => namespace === text),
    ...records.map(current),
  ]
  const found = candidates.find(({ createdAtMs }) => createdAtMs <= atMs) ?? candidates[0]
  if (found === undefined) throw unknownBucket(text, existing)
  refuseLeadingSlash(found, prefix)
  const { name, namespace, createdAtMs } = found
  const namesakes = records.filter((record) => record !== found && current(record) === record)
  return { name, namespace, createdAtMs, removed: 'removedAtMs' in found ? found : undefined, namesakes }
}

function unknownBucket(text: string, existing: readonly NamedBucket[]): CliError {
  const names = existing.map(({ name }) => name).sort()
  const shown = names.length > namedMax ? [...names.slice(0, namedMax), '…'] : names
  return new CliError(`There is no bucket ${showName(text)}; there are ${shown.join(', ') || '(none)'}.`, {
    advice: 'If it was removed without a record, `audit` shows its namespace, for `bucket add --namespace`.',
  })
}
