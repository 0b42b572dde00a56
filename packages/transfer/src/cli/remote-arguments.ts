// Reads the address and the credentials of a remote service from the arguments and the environment of a command.
import { CliError, readSecretOf, urlArgument, usageError } from '@backpack/command-line'
import { Secret } from '@backpack/protocol'
import * as z from 'zod'
import type { S3Address } from '../s3/sign-request.js'
import { connectionErrors, TransferError } from '../transfer-error.js'

/** To be spread into the schema of a command with `s3Options`. */
export const s3Arguments = {
  s3Endpoint: z.string().optional(),
  s3Region: z
    .string()
    .regex(/^[\w-]+$/, 'must be a region, such as eu-central-1')
    .optional(),
}

export interface S3Folder {
  readonly address: S3Address
  /** Empty, or ends with a slash. */
  readonly folder: string
}

const s3Advice = 'Check the bucket, --s3-endpoint, --s3-region, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.'

/** There is no default endpoint, so that photos and keys go only to an explicitly given address. */
export async function s3FolderOf(
  text: string,
  { s3Endpoint, s3Region }: z.output<z.ZodObject<typeof s3Arguments>>,
): Promise<S3Folder> {
  const [, bucket, folder = ''] = /^s3:\/\/([\w.-]+)(?:\/(.*))?$/s.exec(text) ?? []
  if (bucket === undefined) throw usageError('Give a directory, or s3://<bucket>/<folder>.')
  const endpoint = s3Endpoint ?? variable('ENDPOINT_URL_S3') ?? variable('ENDPOINT_URL')
  if (endpoint === undefined)
    throw usageError(
      's3-endpoint: give the URL of the S3 service, such as https://s3.eu-central-1.amazonaws.com',
    )
  const [id, secret, token] = await Promise.all(
    ['ACCESS_KEY_ID', 'SECRET_ACCESS_KEY', 'SESSION_TOKEN'].map(credential),
  )
  if ((id === undefined) !== (secret === undefined))
    throw usageError('Set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither.')
  const address = {
    endpoint: addressOf(endpoint, 's3-endpoint:'),
    region: s3Region ?? variable('REGION') ?? variable('DEFAULT_REGION') ?? 'us-east-1',
    bucket,
    key: id && secret && { id: id.reveal(), secret, token },
  }
  return { address, folder: asFolder(folder) }
}

export function addressOf(text: string, what: string): URL {
  const url = urlArgument.safeParse(text).data
  if (url?.username === '' && url.password === '') return url
  throw usageError(`${what} must be http://host:port or https://host, without a user or password`)
}

export function asFolder(text: string): string {
  return text === '' || text.endsWith('/') ? text : `${text}/`
}

/** Names the remote service in the error, if the error came from there. */
export function explainRemote(error: unknown, { origin }: URL, advice = s3Advice): unknown {
  const { code = '', message } = error as NodeJS.ErrnoException
  const options = { advice, cause: error }
  if (error instanceof TransferError)
    return new CliError(`${origin}: ${message}${message.includes(code) ? '' : ` (${code})`}`, options)
  const isUnreachable = connectionErrors.has(code) || /CERT|SSL|TLS|LEAF|^HPE_|^UND_/.test(code)
  return isUnreachable ? new CliError(`${origin} cannot be reached: ${message}`, options) : error
}

function variable(name: string): string | undefined {
  return process.env[`AWS_${name}`] || undefined
}

/** From the variable, or else from the file that the variable with the suffix _FILE names. */
async function credential(name: string): Promise<Secret | undefined> {
  const value = variable(name)
  if (value !== undefined) return new Secret(value)
  const file = variable(`${name}_FILE`)
  return readSecretOf({ file, environment: undefined, noun: `value of AWS_${name}`, bytesMin: 1 })
}
