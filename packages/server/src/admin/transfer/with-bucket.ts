// An import or export is a coordinator of its own while it runs, so photos go straight to and from the stores.
import {
  copyEntryOf,
  objectAclsWords,
  readCluster,
  readCopyRecord,
  programFor,
  shardCopiesOf,
} from '@backpack/cluster-model'
import {
  CliError,
  durationArgument,
  pathArgument,
  printNote,
  showName,
  wholeNumberArgument,
} from '@backpack/command-line'
import { type Core, describeLag, isMoving } from '@backpack/coordinator/core'
import * as z from 'zod'
import { BucketPhotos } from './bucket-photos.js'
import { otherSideShape } from './other-side.js'
import { type Server, type ServerArguments, withServer } from '../with-server.js'
import { coreShape } from '../cluster-options.js'
import { commandText } from '../command-text.js'

/** Small photos go to the stores in batches, so more of them must be in flight. */
const smallFactor = 16
const smallInFlightMax = 256
/** Nobody waits for a single photo, and the command itself keeps the stores busy. */
const limits = { furtherCopiesMs: 20_000 }

export const transferShape = {
  bucket: z
    .string()
    .regex(
      /^[^/]+$/,
      'must be the name of a bucket, with any folder in --prefix; the source comes first, then the destination',
    ),
  prefix: z.string().default(''),
  keep: z.boolean(),
  verify: z.boolean(),
  map: pathArgument.optional(),
  parallel: wholeNumberArgument({ min: 1, max: smallInFlightMax }),
  wait: durationArgument,
  spool: pathArgument.optional(),
  json: z.boolean(),
  yes: z.boolean(),
  quiet: z.boolean(),
  ...otherSideShape,
  ...coreShape,
}

type TransferArguments = z.output<z.ZodObject<typeof transferShape>>

/** The number of connections to a store or a service on the other side. */
export function connectionsFor({ parallel }: TransferArguments): number {
  return 4 * parallel
}

/** Only an import has `acls` and `public`. With `needsListing`, it throws CliError after the work if the listing may have lacked objects. */
export async function withBucket<Result>(
  args: ServerArguments &
    Pick<TransferArguments, 'bucket' | 'parallel' | 'wait' | 'spool'> & {
      readonly acls?: boolean | undefined
      readonly public?: boolean | undefined
      readonly needsListing?: boolean
    },
  signal: AbortSignal,
  work: (photos: BucketPhotos, core: Core) => Promise<Result>,
): Promise<Result> {
  const withPhotos = async (server: Server) => {
    const core = await server.core()
    if (!(await readCluster(core.tree)).buckets.has(args.bucket)) {
      throw new CliError(`There is no bucket ${showName(args.bucket)}.`, {
        advice: `Create one with: ${programFor(core.snapshot())} bucket add <name>`,
      })
    }
    const [model, record] = [core.snapshot(), await readCopyRecord(core.tree)]
    for (const shard of model.buckets.get(args.bucket)?.shards ?? [])
      for (const node of shardCopiesOf(record, shard)?.behind ?? [])
        if (copyEntryOf(record, shard, node)?.state === 'outdated')
          printNote(`Warning: ${showName(describeLag(model, record, { shard, node }))}.`)
    const bucket = core.bucket(args.bucket)
    const hasAcls = bucket.model().objectAcls !== undefined
    if ((args.acls === true || args.public === true) && !hasAcls)
      throw new CliError(`Bucket ${args.bucket} has no object ACLs.`, {
        advice: `Turn them on with: ${programFor(model)} ${objectAclsWords(bucket.model())}`,
      })
    if (args.acls === false && args.public !== true && hasAcls)
      printNote(
        'Warning: The imported objects will be private, also where they replace public ones. `import --public` makes them all public, and `import --acls` takes the ACLs of S3 or an export along.',
      )
    const options = {
      takesAcls: args.acls === true,
      publishes: args.public === true,
      smallInFlightMax: Math.min(smallFactor * args.parallel, smallInFlightMax),
      waitMs: args.wait,
      measures: server.measures,
      program: programFor(core.snapshot()),
      signal,
    }
    const isPartial = args.needsListing === true && isMoving(bucket.model())
    const photos = new BucketPhotos(bucket, options)
    try {
      const result = await work(photos, core)
      if (!isPartial || signal.aborted) return result
      throw new CliError(
        `Bucket ${args.bucket} is still moving in, so the objects that are only in its origin were left out.`,
        {
          advice: `Repeat the command when the copy has finished. To see its progress: ${commandText(args, ['status'])}`,
        },
      )
    } finally {
      await photos.close()
    }
  }
  return withServer(args, withPhotos, { spoolDirectory: args.spool, limits, signal })
}
