import { refuseLeadingSlash } from '@backpack/cluster-model'
import { CliError, parseArguments, pathArgument, usageError } from '@backpack/command-line'
import {
  type BlobTarget,
  copyWithReport,
  DirectoryTarget,
  HttpTarget,
  inDiskOrder,
  isInside,
  isStore,
  ListedSource,
  realPathOf,
  S3Photos,
  S3Target,
} from '@backpack/transfer'
import { existsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { resolve } from 'node:path'
import * as z from 'zod'
import { clusterAddress } from '../cluster-options.js'
import { announceAcls, warnOfExport } from '../transfer/acl-warnings.js'
import { BucketReport } from '../transfer/bucket-report.js'
import { explainSide, type OtherSide, otherSideOf } from '../transfer/other-side.js'
import { connectionsFor, transferShape, withBucket } from '../transfer/with-bucket.js'

const schema = z.object({ target: pathArgument, replace: z.boolean(), ...transferShape })

type ExportArguments = z.output<typeof schema>

export async function runExport(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  if (args.keep && args.replace) throw usageError('keep: cannot be combined with --replace')
  const side = await otherSideOf(args.target, args)
  const rename = (name: string) => (side.kind === 'directory' ? name : side.folder + name)
  const style = new BucketReport('export', args.bucket)
  return withBucket({ ...args, needsListing: true }, signal, async (photos) => {
    refuseLeadingSlash(photos.model(), args.prefix)
    await announceAcls(warnOfExport(photos.model(), side), { json: args.json, yes: args.yes }, signal)
    const source = new ListedSource(photos, { prefix: args.prefix, rename, signal })
    const target = await openTarget(side, args, signal)
    const scan = () => photos.scan(args.prefix, signal)
    const spoolDirectory = args.spool ?? (existsSync('/var/tmp') ? '/var/tmp' : tmpdir())
    const shortcut = inDiskOrder({ source, scan, rename, target, spoolDirectory })
    try {
      return await copyWithReport(source, target, { ...args, shortcut, style, report: args.map, signal })
    } finally {
      await target.close()
    }
  }).catch((error: unknown) => {
    throw explainSide(error, side)
  })
}

async function openTarget(
  side: OtherSide,
  args: ExportArguments,
  signal: AbortSignal,
): Promise<BlobTarget | DirectoryTarget> {
  const connectionsMax = connectionsFor(args)
  if (side.kind === 'store') return new HttpTarget(side.url, { connectionsMax, secret: side.secret })
  if (side.kind === 'directory') {
    await checkDirectory(side.path, args)
    const replace = args.keep ? 'keep' : args.replace ? 'all' : 'older'
    return DirectoryTarget.open(side.path, { replace, smallInFlightMax: connectionsMax })
  }
  const photos = new S3Photos(side.address, { connectionsMax, waitMs: args.wait, signal })
  try {
    // The response to a HEAD would not show what is wrong with the bucket or the key.
    await photos.page({ prefix: side.folder, 'max-keys': '1' }, signal)
  } catch (error) {
    await photos.close()
    throw error
  }
  return new S3Target(photos, connectionsMax)
}

/** Whoever uploads chooses the names, so a photo can have the path of any file below the target. */
async function checkDirectory(path: string, args: ExportArguments): Promise<void> {
  const folder = await realPathOf(resolve(path))
  const cluster = clusterAddress(args)
  if ((await isStore(folder)) || ('file' in cluster && (await isInside(cluster.file, folder)))) {
    throw new CliError(
      `${path} contains the data of a store or of the cluster: export to a separate directory.`,
    )
  }
  if (args.map !== undefined && (await isInside(args.map, folder))) {
    throw new CliError(`${args.map} lies inside ${path}: write the map somewhere else.`)
  }
}
