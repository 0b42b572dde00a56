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
import { messageOf } from '@backpack/protocol'
import { HttpNodeClient, queryStoreFeatures } from '@backpack/store-client'
import { anySignal } from '@backpack/system'
import {
  checkLocalPath,
  DirectoryOrigin,
  type OriginAddress,
  openOrigin,
  s3Arguments,
  s3FolderOf,
} from '@backpack/transfer'
import { realpathSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import * as z from 'zod'
import { localStoresIn } from '../../disks/local-stores.js'
import { clusterSecretOf } from '../cluster-options.js'
import { editShape, runEdits } from '../run-edit.js'

const defaultBytesPerSecond = 20 * 1024 ** 2
const responseMs = 20_000

const schema = z.object({
  name: z.string(),
  source: pathArgument.optional(),
  off: z.boolean(),
  force: z.boolean(),
  partialListings: z.boolean(),
  rate: rateArgument.refine((rate) => rate > 0, 'must be more than 0').optional(),
  clusterSecretFile: pathArgument.optional(),
  ...s3Arguments,
  ...editShape,
})

type Arguments = z.output<typeof schema>

export async function runBucketOrigin(given: unknown, signal: AbortSignal): Promise<void> {
  const args = parseArguments(schema, given)
  const { name, source, force } = args
  if (args.off === (source !== undefined))
    throw usageError('Give a directory, s3://<bucket>/<folder>, or --off.')
  if (source === undefined) {
    if (args.partialListings || (args.rate ?? args.s3Endpoint ?? args.s3Region) !== undefined)
      throw usageError('off: it removes the origin, so leave out the options for one')
    return runEdits(args, signal, [(tree, options) => switchOff(tree, args, options)])
  }
  const { key, ...address } = await checkOrigin(source, args, signal)
  const settings = {
    bytesPerSecond: args.rate ?? defaultBytesPerSecond,
    allowsPartialListings: args.partialListings,
  }
  const clusterSecret = await clusterSecretOf(args)
  const edit = async (tree: ClusterTree, options: EditOptions) => {
    const snapshot = await readCluster(tree)
    const own = [
      snapshot.dataDirectory ?? [],
      localStoresIn({ snapshot }).map(({ directory }) => directory),
    ].flat()
    if (address.endpoint === undefined)
      refuseOwnFiles(
        address.source,
        own.map((path) => resolve(snapshot.dataDirectory ?? '', path)),
      )
    await using client = new HttpNodeClient({ clusterSecret })
    const storeFeatures = await queryStoreFeatures(client, snapshot.servers.values())
    const origin = { ...address, ...settings, changedAtMs: Date.now() }
    return await setOrigin(tree, { name, origin, key, force, storeFeatures }, options)
  }
  return runEdits(args, signal, [edit])
}

async function checkOrigin(source: string, args: Arguments, signal: AbortSignal): Promise<OriginAddress> {
  const unusable = (error: unknown) =>
    new CliError(`${showName(source)} cannot be an origin. ${messageOf(error)}`, {
      advice: 'Nothing was changed.',
      cause: error,
    })
  if (!/^\w+:\/\//.test(source)) {
    checkLocalPath(source)
    if ((args.s3Endpoint ?? args.s3Region) !== undefined)
      throw usageError('s3-endpoint, s3-region: only with s3://')
    const witness = await DirectoryOrigin.findWitness(source).catch((error: unknown) =>
      Promise.reject(unusable(error)),
    )
    return { source: resolve(source), witness }
  }
  const { address, folder, endpoint } = await s3FolderOf(source, args)
  if (address.key?.token !== undefined)
    throw usageError('AWS_SESSION_TOKEN: it would expire during the move, so use a permanent key')
  const key = address.key && { id: address.key.id, secret: address.key.secret.reveal() }
  const checked = { source: `s3://${address.bucket}/${folder}`, endpoint, region: address.region, key }
  const origin = await openOrigin(checked)
  try {
    await origin.requireAvailable(anySignal([signal, AbortSignal.timeout(responseMs)]))
    return checked
  } catch (error) {
    throw unusable(error)
  } finally {
    await origin.close()
  }
}

/** The bucket would serve the keys and the volumes of the server. */
function refuseOwnFiles(source: string, own: readonly string[]): void {
  const real = (path: string) => {
    try {
      return join(realpathSync(path), sep)
    } catch {
      return join(path, sep)
    }
  }
  const overlapping = own.find(
    (path) => real(path).startsWith(real(source)) || real(source).startsWith(real(path)),
  )
  if (overlapping !== undefined)
    throw new CliError(
      `${showName(source)} overlaps ${showName(overlapping)}, which belongs to this server.`,
      {
        advice: 'Give the directory that has only the old photos.',
      },
    )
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
