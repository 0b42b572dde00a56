import { CliError, parseArguments, pathArgument, printNote, showName } from '@backpack/command-line'
import {
  copyWithReport,
  DirectorySource,
  findNameClash,
  findSource,
  isInside,
  ListedSource,
  metadataArguments,
  metadataOf,
  notePrefix,
  refuseStore,
  S3Photos,
  type Source,
  sourceArguments,
  sourceOptionsOf,
  StorePhotos,
} from '@backpack/transfer'
import { stat } from 'node:fs/promises'
import * as z from 'zod'
import { clusterAddress } from '../cluster-options.js'
import { folderText } from '../command-text.js'
import { adviseGeneration } from '../measure-like-server.js'
import { announceAcls, warnOfArrival } from '../transfer/acl-warnings.js'
import type { BucketPhotos } from '../transfer/bucket-photos.js'
import { BucketReport } from '../transfer/bucket-report.js'
import { explainSide, type OtherSide, otherSideOf } from '../transfer/other-side.js'
import { connectionsFor, transferShape, withBucket } from '../transfer/with-bucket.js'

const schema = z.object({
  source: pathArgument,
  ...sourceArguments,
  ...metadataArguments,
  ...transferShape,
})

type ImportArguments = z.output<typeof schema>

export async function runImport(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  const side = await otherSideOf(args.source, args)
  const source = await openSource(side, args, signal)
  const options = { ...args, overrides: metadataOf(args), report: args.map, signal }
  const style = new BucketReport('import', args.bucket)
  notePrefix(args.prefix)
  try {
    return await withBucket({ ...args, acls: args.acls === true }, signal, async (target, { tree }) => {
      const hasKey = side.kind === 's3' && side.address.key !== undefined
      const bucket = target.model()
      if (bucket.stripsSlashes !== undefined)
        await refuseClash(source, target, { spoolDirectory: args.spool, signal })
      const arrival = { bucket, options: args, hasKey, signal }
      await announceAcls(await warnOfArrival(source, arrival), { ...args, target: { tree, bucket } }, signal)
      if (args.public === true)
        printNote(`Anybody may read what this import stores in bucket ${bucket.name}.`)
      style.advice = await adviseGeneration(tree, args, folderText(bucket.name, args.prefix))
      return copyWithReport(source, target, { ...options, style })
    })
  } catch (error) {
    throw explainSide(error, side)
  } finally {
    await source.close()
  }
}

/** Of `/a.jpg` and `a.jpg`, one would overwrite the other. */
async function refuseClash(
  source: Source,
  target: BucketPhotos,
  options: { readonly spoolDirectory: string | undefined; readonly signal: AbortSignal },
): Promise<void> {
  const names = await findNameClash(source, { ...options, nameAtTarget: (name) => target.keyOf(name) })
  if (names === undefined) return
  throw new CliError(
    `Bucket ${target.model().name} strips leading slashes, so ${names.map(showName).join(' and ')} would be one object.`,
    { advice: 'Nothing was imported. Rename one of them at the source, or import into another bucket.' },
  )
}

async function openSource(side: OtherSide, args: ImportArguments, signal: AbortSignal): Promise<Source> {
  const options = sourceOptionsOf(args, side.kind === 'store' ? 'other' : side.kind)
  if (side.kind === 'directory') {
    await checkDirectory(side.path, args)
    return new DirectorySource(side.path, options)
  }
  const { prefix = '', ignoreEtags = false, acls } = options
  const connectionsMax = connectionsFor(args)
  const service =
    side.kind === 's3'
      ? new S3Photos(side.address, { connectionsMax, waitMs: args.wait, signal })
      : new StorePhotos(side.url, { connectionsMax, secret: side.secret })
  const rename = (name: string) => prefix + name.slice(side.folder.length)
  return new ListedSource(service, { prefix: side.folder, rename, ignoreEtags, acls, signal })
}

async function checkDirectory(path: string, args: ImportArguments): Promise<void> {
  const folder = await findSource(path)
  if (!(await stat(folder)).isDirectory()) throw new CliError(`${path}: it is not a directory.`)
  await refuseStore(path, undefined)
  const cluster = clusterAddress(args)
  if ('file' in cluster && (await isInside(cluster.file, folder))) {
    throw new CliError(`The cluster lies inside ${path}, and would be imported into itself.`)
  }
  if (args.map !== undefined && (await isInside(args.map, folder))) {
    throw new CliError(`${args.map} lies inside ${path}: write the map somewhere else.`)
  }
}
