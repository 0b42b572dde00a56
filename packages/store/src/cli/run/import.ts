import {
  CliError,
  parseArguments,
  pathArgument,
  printNote,
  readClusterSecret,
  readRedisAccess,
  redisAccessArguments,
  requireConsent,
  urlArgument,
  usageError,
} from '@backpack/command-line'
import { shellWord } from '@backpack/system'
import { existsSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { StoreError } from '../../errors.js'
import { encodeNewName } from '../../engine/volume/blob-name.js'
import {
  adviceForTwoFolders,
  type BlobTarget,
  copyConcurrency,
  copyWithReport,
  DirectorySource,
  findSource,
  HttpTarget,
  isInside,
  isUselessTarget,
  metadataArguments,
  metadataOf,
  NdjsonSource,
  notAFolder,
  notePrefix,
  refuseStore,
  type Source,
  sourceArguments,
  sourceOptionsOf,
} from '@backpack/transfer'
import { DataFiles2013 } from '../../transfer/from-2013/data-files.js'
import { LogSource2013 } from '../../transfer/from-2013/log-source.js'
import { StoreTarget } from '../../transfer/store-target.js'
import { explainUrl } from '../explain-url.js'
import { redisAddressArgument, refuseAccessAlone } from '../key-map-arguments.js'
import { lockedBy, openWritable } from '../open-store.js'

const schema = z.object({
  source: pathArgument.optional(),
  directory: pathArgument.optional(),
  url: urlArgument.optional(),
  ...sourceArguments,
  from2013: pathArgument.optional(),
  redis: redisAddressArgument.optional(),
  ...redisAccessArguments,
  keep: z.boolean(),
  yes: z.boolean(),
  ...metadataArguments,
  verify: z.boolean(),
  report: pathArgument.optional(),
  clusterSecretFile: pathArgument.optional(),
  json: z.boolean(),
  quiet: z.boolean(),
})

export async function runImportCommand(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  refuseAccessAlone(args.redis, args)
  const places = placesOf(args)
  await refuseNesting(places, args.report)
  if (!places.is2013) await refuseStore(places.from, places.directory)
  notePrefix(args.prefix)
  const source = await openSource(places, args)
  try {
    const hasAcls = source instanceof DirectorySource && (await source.hasAcls())
    const risk = 'A single store ignores the ACLs of this export, so it also serves the private objects'
    for (const unseen of await requireConsent(hasAcls ? [risk] : [], args, signal))
      printNote(`Warning: ${unseen}.`)
    const target = await openTarget(places, args)
    try {
      return await copyWithReport(source, target, { ...args, overrides: metadataOf(args), signal })
    } catch (error) {
      if (places.url === undefined) throw error
      throw isUselessTarget(error)
        ? new CliError(error.message, { cause: error })
        : explainUrl(error, places.url)
    } finally {
      await target.close()
    }
  } finally {
    await source.close()
  }
}

type ImportArguments = z.output<typeof schema>

/** The source and the target of an import. The target is `directory`, or `url` if it is given. */
interface Places {
  readonly from: string
  readonly is2013: boolean
  readonly directory: string | undefined
  readonly url: URL | undefined
}

/** With --from-2013, the only positional argument is the data directory to write to. */
function placesOf({
  source,
  directory,
  from2013,
  url,
  redis,
  prefix,
  nameEncoding,
  clusterSecretFile,
}: ImportArguments): Places {
  const is2013 = from2013 !== undefined
  const from = from2013 ?? source
  const to = is2013 ? source : directory
  if (from === undefined) throw usageError('source: a path is missing')
  if (is2013 && directory !== undefined)
    throw usageError('with --from-2013 there is one path: the data directory')
  if (is2013 && prefix !== undefined) throw usageError('prefix: not with --from-2013')
  if (is2013 && nameEncoding !== undefined) throw usageError('name-encoding: not with --from-2013')
  if (!is2013 && redis !== undefined) throw usageError('redis: only with --from-2013')
  if (to === undefined && url === undefined) throw usageError('directory: give a data directory or --url')
  if (to !== undefined && url !== undefined)
    throw usageError('give one folder, and a data directory or --url, not both')
  if (url === undefined && clusterSecretFile !== undefined)
    throw usageError('cluster-secret-file: only with --url')
  return { from, is2013, directory: to, url }
}

/** Refuses a store or a report inside the source. Such a store would be imported into itself endlessly. */
async function refuseNesting({ from, directory }: Places, report: string | undefined): Promise<void> {
  const folder = await findSource(from)
  if (directory !== undefined && (await isInside(directory, folder))) {
    throw new CliError(`${directory} lies inside ${from}, and would be imported into itself.`)
  }
  if (report !== undefined && (await isInside(report, folder))) {
    throw new CliError(`${report} lies inside ${from}: write the report somewhere else.`)
  }
}

async function openSource({ from, is2013 }: Places, args: ImportArguments): Promise<Source> {
  const { prefix, excludeHidden, hiddenImages, layout, redis } = args
  const isTree = !is2013 && (await stat(from)).isDirectory()
  if (excludeHidden && !isTree) throw usageError('exclude-hidden: only with a directory of files')
  if ((hiddenImages || layout) && !isTree)
    throw usageError('hidden-images, layout: only with a directory of files')
  if (!is2013) {
    if (isTree) return new DirectorySource(from, sourceOptionsOf(args, 'directory'))
    const exported = await NdjsonSource.open(from, { prefix, checkName: encodeNewName })
    if (exported === undefined) throw notAFolder(from)
    return exported
  }
  const files = await DataFiles2013.open(from)
  if (redis === undefined) return new LogSource2013(files)
  try {
    // This is loaded only here, because loading the Redis client takes a tenth of a second.
    const { RedisIndex2013, RedisSource2013 } = await import('../../transfer/from-2013/redis-source.js')
    return new RedisSource2013(files, await RedisIndex2013.open(redis, await readRedisAccess(args)))
  } catch (error) {
    await files.close()
    throw error
  }
}

async function openTarget(
  { from, is2013, directory = '', url }: Places,
  { quiet, json, clusterSecretFile }: ImportArguments,
): Promise<BlobTarget> {
  if (url !== undefined) {
    const secret = await readClusterSecret(clusterSecretFile)
    return new HttpTarget(url, { connectionsMax: copyConcurrency, secret, checkName: encodeNewName })
  }
  try {
    return new StoreTarget(await openWritable(directory, { quiet: quiet || json }))
  } catch (error) {
    if (!(error instanceof StoreError)) throw error
    if (error.code === 'DIRECTORY_NOT_EMPTY' && !is2013) {
      throw new CliError(`${error.message}.`, {
        advice: existsSync(join(directory, 'cluster.json'))
          ? `To fill a bucket of this server: backpack import ${shellWord(from)} BUCKET --file ${shellWord(directory)}`
          : adviceForTwoFolders([from, directory]),
        cause: error,
      })
    }
    if (error.code !== 'DIRECTORY_LOCKED') throw error
    throw lockedBy(error, 'import')
  }
}
