// The options that make `backpack start` a member of a cluster, and the form in which machines compare their options.
import {
  addressListSchema,
  type RetentionChange,
  type SharedOption,
  sharedOptionKeys,
} from '@backpack/cluster-model'
import { readRedisAccess, redisAccessArguments, usageError } from '@backpack/command-line'
import { type HostAndPort, type Secret, showAddress } from '@backpack/protocol'
import type { RedisAccess } from '@backpack/system'
import { hash } from 'node:crypto'
import { isIP } from 'node:net'
import * as z from 'zod'

export const defaultRoot = '/backpack'
export const defaultFirstPort = 12_011

export const advertiseArgument = z
  .string()
  .refine(
    (host) => (isIP(host) === 0 ? /^[a-z\d][\w.-]{0,252}$/i.test(host) : host !== '0.0.0.0' && host !== '::'),
    'must be the name or address by which the other machines reach this one, without a port',
  )
  .transform((host) => host.toLowerCase())

/** To be spread into the schema of `backpack start`. */
export const memberShape = {
  zookeeper: z.string().optional(),
  root: z.string().regex(/^\/./, 'must be a path such as /backpack').optional(),
  redis: z.string().pipe(addressListSchema).optional(),
  advertise: advertiseArgument.optional(),
  ...redisAccessArguments,
}

export interface MemberOptions {
  readonly zookeeper: string
  readonly root: string
  readonly redis: readonly HostAndPort[]
  readonly redisAccess: RedisAccess
  readonly advertise: string
}

/** Undefined for a server. Throws a usage error. */
export async function memberOptionsOf(
  given: z.output<z.ZodObject<typeof memberShape>> & {
    readonly replica: readonly string[]
    readonly grow: readonly string[]
  },
): Promise<MemberOptions | undefined> {
  const { zookeeper, root = defaultRoot, redis, advertise } = given
  if (Object.keys(memberShape).every((name) => given[name as keyof typeof memberShape] === undefined))
    return undefined
  if (zookeeper === undefined || redis === undefined || advertise === undefined)
    throw usageError('A machine of a cluster needs all of --zookeeper, --redis and --advertise.')
  const problem = addressListSchema.safeParse(zookeeper).error?.issues[0]?.message
  if (problem !== undefined) throw usageError(`zookeeper: ${problem}`)
  if (given.replica.length > 0 || given.grow.some((group) => group.includes('://')))
    throw usageError(
      'A cluster has no replicas. Run `backpack start` with --zookeeper on that machine instead.',
    )
  return { zookeeper, root, redis, advertise, redisAccess: await readRedisAccess(given) }
}

/** The options that change the cluster, or must be equal on all machines. */
export interface SharedOptions {
  readonly key?: { readonly accessKey: string; readonly secretKey: Secret } | undefined
  readonly bucket?: string | undefined
  readonly publicRead?: boolean | undefined
  readonly retention?: RetentionChange | undefined
  readonly redis: readonly HostAndPort[]
  readonly images: unknown
  readonly s3Domains?: readonly string[] | undefined
}

/** By the keys in `sharedOptionKeys`. An option that leaves the cluster as it is when it is missing has no entry then. */
export function describeShared(options: SharedOptions): Record<string, string> {
  const { key, bucket, publicRead = false, retention, redis, images, s3Domains = [] } = options
  const values: Record<SharedOption, string | number | boolean | undefined> = {
    key: key && digestOf([key.accessKey, key.secretKey.reveal()]),
    bucket,
    publicRead,
    keepDeletedMs: retention?.keepDeletedMs,
    eraseAfterMs: retention?.eraseAfterMs,
    redis: describeServers(redis),
    images: digestOf(images),
    s3Domains: s3Domains.toSorted().join(),
  }
  return Object.fromEntries(
    Object.entries(values).flatMap(([name, value]) =>
      value === undefined ? [] : [[sharedOptionKeys[name as SharedOption], String(value)]],
    ),
  )
}

export function describeServers(servers: readonly HostAndPort[]): string {
  return servers.map(showAddress).sort().join().toLowerCase()
}

/** The order of the fields in a configuration file does not count. */
function digestOf(value: unknown): string {
  const sorted = (_name: string, each: unknown) =>
    typeof each === 'object' && each !== null && !Array.isArray(each)
      ? Object.fromEntries(Object.entries(each).sort(([one], [other]) => (one < other ? -1 : 1)))
      : each
  return hash('sha256', JSON.stringify([value], sorted), 'base64url')
}
