// Turns the arguments of `bucket origin` into the address of an origin, and tries that before a bucket depends on it.
import { type ClusterSnapshot, hasKeptOrigin, type NamedBucket } from '@backpack/cluster-model'
import { CliError, showName, usageError } from '@backpack/command-line'
import { messageOf } from '@backpack/protocol'
import { anySignal } from '@backpack/system'
import {
  checkLocalPath,
  DirectorySource,
  findWitness,
  notePrefix,
  type OriginAddress,
  openOrigin,
  s3Arguments,
  s3FolderOf,
  sourceArguments,
  type SourceOptions,
  sourceOptionsOf,
} from '@backpack/transfer'
import { realpathSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import type * as z from 'zod'
import { localStoresIn } from '../../disks/local-stores.js'
import { type AclWarning, warnOfArrival } from './acl-warnings.js'

export interface CheckedOrigin extends OriginAddress {
  readonly isMinio?: boolean | undefined
}

const responseMs = 20_000

/** The options that say how the source is read. The command spreads them into its schema. */
export const originShape = { ...s3Arguments, ...sourceArguments }

type OriginArguments = z.output<z.ZodObject<typeof originShape>>

export function hasSourceOptions(args: OriginArguments): boolean {
  return Object.keys(originShape).some((option) => args[option as keyof OriginArguments] !== undefined)
}

/** `name` is the bucket. The result suits openOrigin(), and without `key` and `isMinio` it is part of the bucket's setting. Changes nothing. */
export async function checkOrigin(
  args: OriginArguments & { readonly name: string; readonly source: string },
  snapshot: ClusterSnapshot,
  signal: AbortSignal,
): Promise<CheckedOrigin> {
  const options = optionsOf(args, snapshot.buckets.get(args.name)?.origin?.options)
  if (
    options?.prefix?.startsWith('/') === true &&
    snapshot.buckets.get(args.name)?.stripsSlashes !== undefined
  )
    throw usageError(`prefix: bucket ${args.name} strips leading slashes, so leave them out`)
  const address = await addressOf({ source: args.source, options }, args, signal)
  const own = [
    snapshot.dataDirectory ?? [],
    localStoresIn({ snapshot }).map(({ directory }) => directory),
  ].flat()
  if (address.endpoint === undefined)
    refuseOwnFiles(
      address.source,
      own.map((path) => resolve(snapshot.dataDirectory ?? '', path)),
    )
  notePrefix(args.prefix)
  return address
}

/** `address` is the result of checkOrigin(). */
export async function warnOfOrigin(
  address: OriginAddress,
  { bucket, args }: { readonly bucket: NamedBucket; readonly args: OriginArguments },
  signal: AbortSignal,
): Promise<AclWarning[]> {
  const { source, endpoint, key, options = {} } = address
  // The edit refuses these.
  if (bucket.objectAcls === undefined && (options.acls ?? options.public) === true) return []
  const isOther = bucket.origin?.source !== source || bucket.origin.endpoint !== endpoint
  const text = `Every object of ${source} will become readable, because --public stays set. --no-public ends that`
  if (isOther && options.public === true && args.public !== true) return [{ text, opens: true }]
  const arrival = { bucket, options, hasKey: key !== undefined, isKept: hasKeptOrigin(bucket), signal }
  if (endpoint === undefined)
    return warnOfArrival(new DirectorySource(source, { excludeHidden: true, ...options }), arrival)
  const origin = await openOrigin(address)
  try {
    return await warnOfArrival({ entries: () => origin.entries(signal) }, arrival)
  } finally {
    await origin.close()
  }
}

/** Only those that differ from the defaults of an origin. An option that is not given stays as it is. */
function optionsOf(
  args: OriginArguments & { readonly source: string },
  present: SourceOptions = {},
): SourceOptions | undefined {
  const kind = isRemote(args.source) ? 's3' : 'directory'
  const chosen = sourceOptionsOf(args, kind, { excludeHidden: true, ...present })
  const excludeHidden = kind === 'directory' && !chosen.excludeHidden ? false : undefined
  const entries = Object.entries({ ...chosen, excludeHidden }).filter(([, value]) => value !== undefined)
  return entries.length === 0 ? undefined : Object.fromEntries(entries)
}

function isRemote(source: string): boolean {
  return /^\w+:\/\//.test(source)
}

async function addressOf(
  { source, options }: OriginAddress,
  args: OriginArguments,
  signal: AbortSignal,
): Promise<CheckedOrigin> {
  const unusable = (error: unknown, advice = '') =>
    new CliError(`${showName(source)} cannot be an origin. ${messageOf(error)}`, {
      advice: `Nothing was changed.${advice}`,
      cause: error,
    })
  if (!isRemote(source)) {
    checkLocalPath(source)
    if ((args.s3Endpoint ?? args.s3Region) !== undefined)
      throw usageError('s3-endpoint, s3-region: only with s3://')
    const witness = await findWitness(source, options ?? {}).catch((error: unknown) =>
      Promise.reject(unusable(error)),
    )
    return { source: resolve(source), witness, options }
  }
  const { address, folder, endpoint } = await s3FolderOf(source, args)
  if (address.key?.token !== undefined)
    throw usageError('AWS_SESSION_TOKEN: it would expire during the move, so use a permanent key')
  const key = address.key && { id: address.key.id, secret: address.key.secret.reveal() }
  const checked = {
    source: `s3://${address.bucket}/${folder}`,
    endpoint,
    region: address.region,
    key,
    options,
  }
  const origin = await openOrigin(checked)
  try {
    await origin.requireAvailable(anySignal([signal, AbortSignal.timeout(responseMs)]))
    return { ...checked, isMinio: origin.isMinio }
  } catch (error) {
    throw unusable(
      error,
      key === undefined
        ? ' If it needs a key, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, also when you repeat the command.'
        : '',
    )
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
