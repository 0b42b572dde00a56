// `backpack bucket origin`. It tries the origin before the bucket depends on it.
import {
  type ClusterTree,
  type EditOptions,
  type EditReport,
  readCluster,
  removeOrigin,
  setOrigin,
} from '@backpack/cluster-model'
import {
  CliError,
  parseArguments,
  pathArgument,
  rateArgument,
  showName,
  usageError,
} from '@backpack/command-line'
import { describeOrigin, readOriginReports } from '@backpack/coordinator/core'
import { HttpNodeClient, queryStoreFeatures } from '@backpack/store-client'
import * as z from 'zod'
import { clusterSecretOf } from '../cluster-options.js'
import { editShape, runEdits } from '../run-edit.js'
import { checkOrigin, hasSourceOptions, originShape } from '../transfer/check-origin.js'

const defaultBytesPerSecond = 20 * 1024 ** 2

const schema = z.object({
  name: z.string(),
  source: pathArgument.optional(),
  off: z.boolean(),
  force: z.boolean(),
  partialListings: z.boolean(),
  rate: rateArgument.refine((rate) => rate > 0, 'must be more than 0').optional(),
  clusterSecretFile: pathArgument.optional(),
  ...originShape,
  ...editShape,
})

type Arguments = z.output<typeof schema>

export async function runBucketOrigin(given: unknown, signal: AbortSignal): Promise<void> {
  const args = parseArguments(schema, given)
  const { name, source, force } = args
  if (args.off === (source !== undefined))
    throw usageError('Give a directory, s3://<bucket>/<folder>, or --off.')
  if (source === undefined) {
    if (args.partialListings || args.rate !== undefined || hasSourceOptions(args))
      throw usageError('off: it removes the origin, so leave out the options for one')
    return runEdits(args, signal, [(tree, options) => switchOff(tree, args, options)])
  }
  const settings = {
    bytesPerSecond: args.rate ?? defaultBytesPerSecond,
    allowsPartialListings: args.partialListings,
  }
  const clusterSecret = await clusterSecretOf(args)
  const edit = async (tree: ClusterTree, options: EditOptions) => {
    const snapshot = await readCluster(tree)
    const { key, ...address } = await checkOrigin({ ...args, source }, snapshot, signal)
    await using client = new HttpNodeClient({ clusterSecret })
    const storeFeatures = await queryStoreFeatures(client, snapshot.servers.values())
    const origin = { ...address, ...settings, changedAtMs: Date.now() }
    return await setOrigin(tree, { name, origin, key, force, storeFeatures }, options)
  }
  return runEdits(args, signal, [edit])
}

async function switchOff(
  tree: ClusterTree,
  { name, force }: Arguments,
  options: EditOptions,
): Promise<EditReport> {
  const report = (await readOriginReports(tree, await readCluster(tree))).find(
    ({ bucket }) => bucket === name,
  )
  const isLosing = report !== undefined && (!report.isCopied || report.refused.count > 0)
  if (isLosing && !force)
    throw new CliError(
      [
        report.isCopied
          ? 'The objects that the bucket did not accept are only in the origin.'
          : 'Some objects are only in the origin.',
        ...describeOrigin(report).map((line) => `${showName(line)}.`),
      ].join('\n'),
      {
        advice:
          'Nothing was changed. `backpack status` shows the progress. To give them up, repeat this with --force.',
      },
    )
  const result = await removeOrigin(tree, { name, nowMs: Date.now() }, options)
  return isLosing
    ? { ...result, warnings: [`The objects that are only in ${report.source} are no longer served`] }
    : result
}
