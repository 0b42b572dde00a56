import {
  aclFlags,
  type ClusterSnapshot,
  idTextSchema,
  type NamedBucket,
  readCluster,
  type Shard,
} from '@backpack/cluster-model'
import {
  CliError,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  showName,
  urlArgument,
  usageError,
} from '@backpack/command-line'
import {
  bucketNameRule,
  isBucketName,
  linkSecondsMax,
  percentEncode,
  presignedUrl,
  type Secret,
} from '@backpack/protocol'
import { keysOf, type LinkRequest, signLink, variantArgument } from '@backpack/coordinator/internal'
import * as z from 'zod'
import { type ClusterArguments, clusterShape } from '../cluster-options.js'
import { parseStartOptions, readStartOptions, urlOf } from '../../options/start-options.js'
import { objectArgument } from '../history/find-bucket.js'
import { readToken } from '../read-input.js'
import { readConfiguration, withServer } from '../with-server.js'

const secondsOf: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 }
const expiresDaysMax = 3650
const expiresMessage = `must be a time from now such as 30s, 15m, 1h or 7d, at most ${expiresDaysMax}d`

const expiresArgument = z
  .string(expiresMessage)
  .regex(/^[1-9]\d{0,8}[smhd]$/, expiresMessage)
  .transform((text) => Number(text.slice(0, -1)) * (secondsOf[text.slice(-1)] ?? 0))
  .refine((seconds) => seconds <= expiresDaysMax * 86_400, expiresMessage)

const schema = z.object({
  method: z
    .string()
    .toUpperCase()
    .pipe(z.enum(['GET', 'HEAD', 'PUT', 'POST']))
    .optional(),
  upload: z.boolean(),
  shard: idTextSchema.optional(),
  bucket: z.string().refine(isBucketName, `must have ${bucketNameRule}`).optional(),
  variant: variantArgument.optional(),
  name: z.string('is missing').min(1, 'must not be empty'),
  user: z.string('is missing').min(1, 'must not be empty'),
  expires: expiresArgument,
  base: urlArgument.optional(),
  tokenFile: pathArgument.optional(),
  json: z.boolean(),
  ...clusterShape,
})

type SignArguments = z.output<typeof schema>

export async function runSign(given: unknown): Promise<number | void> {
  const args = parseArguments(schema, await withObject(given))
  if (args.bucket !== undefined && args.variant === undefined) return signOriginal(args.bucket, args)
  const { method, path, query } = variantTargetOf(args) ?? targetOf(args)
  const token = await tokenFor(args, { writes: method !== 'GET' })
  const expiresAtSeconds = Math.floor(Date.now() / 1000) + args.expires
  const target = signLink({ method, path, query, user: args.user, expiresAtSeconds, token })
  printLink(args, { method, link: `${baseOf(args.base)}${target}`, expiresAtMs: expiresAtSeconds * 1000 })
}

function printLink(
  { json }: SignArguments,
  { method, link, expiresAtMs }: { method: string; link: string; expiresAtMs: number },
): void {
  if (json) printJson({ method, link, expiresAt: new Date(expiresAtMs).toISOString() })
  else printLine(link)
}

/** Turns BUCKET/KEY into options, and fills in the key and the address if the server has only one. */
async function withObject(given: unknown): Promise<unknown> {
  const { object, ...args } = parseArguments(
    z.looseObject({ object: objectArgument.optional(), ...clusterShape }),
    given,
  )
  if (object === undefined) return given
  if ((args['bucket'] ?? args['name'] ?? args['shard']) !== undefined)
    throw usageError('Give BUCKET/KEY, or --bucket, --shard and --name, but not both.')
  const named = { ...args, bucket: object.bucket, name: object.prefix }
  if (args['tokenFile'] !== undefined) return named
  return withServer(args, async ({ tree }) => {
    const users = keysOf(bucketIn(await readCluster(tree), object.bucket).access).map(({ user }) => user)
    if (args['user'] === undefined && users.length !== 1)
      throw usageError(
        users.length === 0
          ? `Bucket ${object.bucket} has no key that can sign a link. \`key create\` adds one.`
          : `user: choose the key that signs the link: ${showName(users.join(', '))}`,
      )
    const options = parseStartOptions(await readStartOptions(tree))
    return { ...named, user: args['user'] ?? users[0], base: args['base'] ?? (options && urlOf(options)) }
  })
}

/** A presigned S3 URL. Its signature covers the host. */
async function signOriginal(bucket: string, args: SignArguments): Promise<void> {
  const { name, user, expires, base, method = 'GET' } = args
  if (args.shard !== undefined || args.upload || method !== 'GET')
    throw usageError('For a bucket, this command signs only GET. Presign other requests with an S3 client.')
  if (expires > linkSecondsMax) throw usageError('expires: a link to an original lasts at most 7d')
  if (base === undefined || baseOf(base) !== base.origin)
    throw usageError(
      'base: give the address at which the link will be used, without a path, such as https://photos.example.com',
    )
  const signedAtMs = Math.floor(Date.now() / 1000) * 1000
  const secretKey = await tokenFor(args, { writes: false })
  const link = presignedUrl(
    { endpoint: base, path: `/${bucket}/${name.split('/').map(percentEncode).join('/')}`, parameters: [] },
    { accessKey: user, secretKey, region: 'us-east-1', signedAtMs, validSeconds: expires },
  )
  printLink(args, { method, link, expiresAtMs: signedAtMs + expires * 1000 })
}

type LinkTarget = Pick<LinkRequest, 'method' | 'path' | 'query'>

/** Undefined if the link is not for a variant. */
function variantTargetOf({
  bucket,
  variant,
  name,
  shard,
  upload,
  method,
}: SignArguments): LinkTarget | undefined {
  if (variant === undefined) return undefined
  if (bucket === undefined) throw usageError('bucket: is required for a variant')
  if (shard !== undefined || upload || method === 'PUT' || method === 'POST')
    throw usageError('variant: cannot be combined with a shard or an upload')
  const parameters = variant.includes('=')
    ? [...new URLSearchParams(variant)].filter(([, value]) => value !== '')
    : [['size', variant] as const]
  const query = Object.fromEntries(parameters)
  if (Object.keys(query).length < parameters.length) throw usageError('variant: must not repeat a parameter')
  return { method: 'GET', path: `/${bucket}/${name}`, query }
}

/** The method and path that the link allows. A link for HEAD is signed as one for GET. */
function targetOf({ method, upload, shard, name }: SignArguments): LinkTarget {
  const given = method ?? (upload ? 'PUT' : 'GET')
  const writes = given === 'PUT' || given === 'POST'
  if (upload && !writes) throw usageError(`method: an upload needs PUT or POST, not ${given}`)
  if (writes) {
    return {
      method: given,
      path: shard === undefined ? `/nobucket_upload/${name}` : `/upload/${shard}/${name}`,
    }
  }
  if (shard === undefined) throw usageError('shard: is required, except for an upload')
  return { method: 'GET', path: `/get/${shard}/${name}` }
}

function baseOf(base: URL | undefined): string {
  if (base === undefined) return ''
  if (base.search !== '' || base.hash !== '') throw usageError('base: must end before ? and #')
  return base.href.replace(/\/$/, '')
}

async function tokenFor(args: SignArguments, right: { readonly writes: boolean }): Promise<Secret> {
  if (args.tokenFile !== undefined) return readToken(args.tokenFile)
  const cluster: ClusterArguments = args
  const snapshot = await readConfiguration(cluster)
  if (args.bucket !== undefined) return tokenOfBucket(snapshot, args.bucket, args)
  return args.shard === undefined
    ? tokenOfAll(snapshot, args.user)
    : tokenOf(shardOf(snapshot, args.shard), args.user, right)
}

/** Throws CliError if the link would be refused. */
function tokenOfBucket(snapshot: ClusterSnapshot, name: string, { user }: SignArguments): Secret {
  const bucket = bucketIn(snapshot, name)
  const entry = typeof bucket.access === 'string' ? undefined : bucket.access.users.get(user)
  if (entry === undefined)
    throw new CliError(
      `Bucket ${name} has no key ${showName(user)}${bucket.limitedKeys?.has(user) === true ? ' without limits' : ''}.`,
    )
  return entry.token
}

function bucketIn({ buckets }: ClusterSnapshot, name: string): NamedBucket {
  const bucket = buckets.get(name)
  if (bucket !== undefined) return bucket
  throw new CliError(
    `There is no bucket ${showName(name)}; there are ${[...buckets.keys()].join(',') || '(none)'}.`,
  )
}

function shardOf({ shards }: ClusterSnapshot, id: string): Shard {
  const shard = shards.get(id)
  if (shard !== undefined) return shard
  const known = [...shards.keys()].join(',') || '(none)'
  throw new CliError(`There is no shard ${showName(id)}; there are ${known}.`)
}

/** Throws CliError if the gateway would refuse the link. */
function tokenOf({ id, access }: Shard, user: string, { writes }: { readonly writes: boolean }): Secret {
  if (access === 'open') {
    throw new CliError(`Shard ${id} has no ACL: everybody may use it, without a signature.`)
  }
  if (access === 'closed') {
    throw new CliError(`The ACL of shard ${id} cannot be parsed, so all access is denied.`, {
      advice: 'The command `bucket show` names the problem.',
    })
  }
  const entry = access.users.get(user)
  if (entry === undefined) throw new CliError(`The ACL of shard ${id} has no user ${showName(user)}.`)
  if (writes && (entry.flags & aclFlags.write) === 0) {
    throw new CliError(`User ${showName(user)} may not write to shard ${id}.`)
  }
  return entry.token
}

/** The upload may go to any shard that the user may write to, so the token must be the same in all of them. */
function tokenOfAll({ shards }: ClusterSnapshot, user: string): Secret {
  const tokens = [...shards.values()].flatMap(({ access }) => {
    const entry = typeof access === 'string' ? undefined : access.users.get(user)
    return entry === undefined || (entry.flags & aclFlags.write) === 0 ? [] : [entry.token]
  })
  const [first] = tokens
  if (first === undefined) throw new CliError(`There is no shard whose ACL lets ${showName(user)} write.`)
  if (tokens.some((token) => token.reveal() !== first.reveal())) {
    throw new CliError(`User ${showName(user)} has different tokens in different shards.`, {
      advice: 'Give the shard with --shard, or the token with --token-file.',
    })
  }
  return first
}
