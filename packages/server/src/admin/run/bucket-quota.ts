// `bucket quota`: shows, sets or removes the quota of a bucket.
import { readCluster, setBucketSettings } from '@backpack/cluster-model'
import {
  capacityArgument,
  CliError,
  parseArguments,
  printJson,
  printLine,
  showName,
  usageError,
} from '@backpack/command-line'
import { formatBytes } from '@backpack/system'
import * as z from 'zod'
import { describeSize, querySizes, sizeOptions } from '../bucket-sizes.js'
import { runEdits } from '../run-edit.js'
import { withServer } from '../with-server.js'
import { bucketSchema } from './bucket-edits.js'

const quotaSchema = bucketSchema.extend({ size: capacityArgument.optional(), off: z.boolean() })

export async function runBucketQuota(given: unknown, signal: AbortSignal): Promise<void> {
  const { name, size: quotaBytes, off, ...args } = parseArguments(quotaSchema, given)
  if (off && quotaBytes !== undefined) throw usageError('Give a size or --off, but not both.')
  if (quotaBytes === 0) throw usageError('A quota must be more than 0. To remove the quota, use --off.')
  const { bucket, size } = await withServer(
    args,
    async (server) => ({
      bucket: (await readCluster(server.tree)).buckets.get(name),
      size: off ? undefined : (await querySizes(server, [name])).get(name),
    }),
    sizeOptions,
  )
  if (!off && quotaBytes === undefined) {
    if (bucket === undefined) throw new CliError(`There is no bucket ${showName(name)}.`)
    if (args.json)
      return printJson({ bucket: name, quotaBytes: bucket.quotaBytes ?? null, estimate: size ?? null })
    const quota =
      bucket.quotaBytes === undefined ? 'no quota' : `a quota of ${formatBytes(bucket.quotaBytes)}`
    return printLine(`Bucket ${name} has ${quota}. ${describeSize(size)}.`)
  }
  const isExceeded = size !== undefined && size.bytes >= (quotaBytes ?? Number.POSITIVE_INFINITY)
  const warning = isExceeded
    ? `Bucket ${name} is full, so uploads are refused from now on. ${describeSize(size)}`
    : describeSize(size)
  const warnings = isExceeded || (size === undefined && !off) ? [warning] : []
  return runEdits(args, signal, [
    async (tree, options) => {
      const report = await setBucketSettings(tree, { name, settings: { quotaBytes } }, options)
      return { ...report, warnings: [...report.warnings, ...warnings] }
    },
  ])
}
