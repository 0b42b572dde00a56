// Reads where an import comes from and where an export goes: a directory, s3://bucket/folder, or the address of a store.
import { CliError, pathArgument, readSecretFile, urlArgument, usageError } from '@backpack/command-line'
import { nameOfPath, Secret } from '@backpack/protocol'
import { connectionErrors, type S3Address, TransferError } from '@backpack/transfer'
import * as z from 'zod'

/** `folder` is empty, or ends with a slash. */
export type OtherSide =
  | { readonly kind: 'directory'; readonly path: string }
  | { readonly kind: 's3'; readonly address: S3Address; readonly folder: string }
  | {
      readonly kind: 'store'
      readonly url: URL
      readonly secret: Secret | undefined
      readonly folder: string
    }

export const otherSideShape = {
  s3Endpoint: z.string().optional(),
  s3Region: z
    .string()
    .regex(/^[\w-]+$/, 'must be a region, such as eu-central-1')
    .optional(),
  storeSecretFile: pathArgument.optional(),
}

type SideArguments = z.output<z.ZodObject<typeof otherSideShape>>

export async function otherSideOf(text: string, given: SideArguments): Promise<OtherSide> {
  const scheme = /^(\w+):\/\//.exec(text)?.[1]
  const isStore = scheme === 'http' || scheme === 'https'
  if (scheme !== 's3' && (given.s3Endpoint ?? given.s3Region) !== undefined)
    throw usageError('s3-endpoint, s3-region: only with s3://')
  if (!isStore && given.storeSecretFile !== undefined)
    throw usageError('store-secret-file: valid only with the address of a store')
  if (scheme === undefined) return { kind: 'directory', path: text }
  if (isStore) {
    const { origin, pathname } = addressOf(text, 'The address of a store')
    const file = given.storeSecretFile
    const secret = file === undefined ? undefined : await readSecretFile(file, "store's secret")
    return {
      kind: 'store',
      url: new URL(origin),
      secret,
      folder: asFolder(nameOfPath(pathname) ?? pathname.slice(1)),
    }
  }
  const [, bucket, folder = ''] = /^s3:\/\/([\w.-]+)(?:\/(.*))?$/s.exec(text) ?? []
  if (bucket === undefined)
    throw usageError('Give a directory, s3://<bucket>/<folder>, or http://<host>:<port>/ of a store.')
  return { kind: 's3', address: s3AddressOf(bucket, given), folder: asFolder(folder) }
}

/** There is no default endpoint, so that photos and keys go only to an explicitly given address. */
function s3AddressOf(bucket: string, { s3Endpoint, s3Region }: SideArguments): S3Address {
  const variable = (name: string) => process.env[`AWS_${name}`] || undefined
  const endpoint = s3Endpoint ?? variable('ENDPOINT_URL_S3') ?? variable('ENDPOINT_URL')
  if (endpoint === undefined)
    throw usageError(
      's3-endpoint: give the URL of the S3 service, such as https://s3.eu-central-1.amazonaws.com',
    )
  const [id, secret, token] = ['ACCESS_KEY_ID', 'SECRET_ACCESS_KEY', 'SESSION_TOKEN'].map(variable)
  if ((id === undefined) !== (secret === undefined))
    throw usageError('Set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither.')
  return {
    endpoint: addressOf(endpoint, 's3-endpoint:'),
    region: s3Region ?? variable('REGION') ?? variable('DEFAULT_REGION') ?? 'us-east-1',
    bucket,
    key:
      id && secret
        ? { id, secret: new Secret(secret), token: token ? new Secret(token) : undefined }
        : undefined,
  }
}

function addressOf(text: string, what: string): URL {
  const url = urlArgument.safeParse(text).data
  if (url?.username === '' && url.password === '') return url
  throw usageError(`${what} must be http://host:port or https://host, without a user or password`)
}

function asFolder(text: string): string {
  return text === '' || text.endsWith('/') ? text : `${text}/`
}

const advice = {
  s3: 'Check the bucket, --s3-endpoint, --s3-region, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.',
  store: 'Check that it is a running store. If it has a secret, give it with --store-secret-file.',
}

/** Names the remote service in the error, if the error came from there. */
export function explainSide(error: unknown, side: OtherSide): unknown {
  if (side.kind === 'directory') return error
  const { origin } = side.kind === 's3' ? side.address.endpoint : side.url
  const { code = '', message } = error as NodeJS.ErrnoException
  const options = { advice: advice[side.kind], cause: error }
  if (error instanceof TransferError)
    return new CliError(`${origin}: ${message}${message.includes(code) ? '' : ` (${code})`}`, options)
  const isUnreachable = connectionErrors.has(code) || /CERT|SSL|TLS|LEAF|^HPE_|^UND_/.test(code)
  return isUnreachable ? new CliError(`${origin} cannot be reached: ${message}`, options) : error
}
