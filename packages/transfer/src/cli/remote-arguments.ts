// Reads the address and the credentials of a remote service from the arguments and the environment of a command.
import { CliError, printNote, readSecretOf, urlArgument, usageError } from '@backpack/command-line'
import { Secret } from '@backpack/protocol'
import { loadProxy, type OpenProxied, proxyRule, proxyUrlOf, proxyVariableFor } from '@backpack/store-client'
import { existsSync } from 'node:fs'
import * as z from 'zod'
import type { S3Address } from '../s3/s3-address.js'
import { connectionErrors, TransferError } from '../transfer-error.js'
import { listsAddress } from './lists-address.js'

const regionPattern = /^[\w-]+$/
const bucketPlaceholder = '{bucket}'
/** How Huawei OBS, Alibaba OSS and Tencent COS refuse a bucket in the path. */
const hostCodes = new Set([
  'VirtualHostDomainRequired',
  'SecondLevelDomainForbidden',
  'PathStyleDomainForbidden',
])

/** To be spread into the schema of a command with `s3Options`. */
export const s3Arguments = {
  s3Endpoint: z.string().optional(),
  s3Region: z.string().regex(regionPattern, 'must be a region, such as eu-central-1').optional(),
}

export interface S3Folder {
  readonly address: S3Address
  /** Empty, or ends with a slash. */
  readonly folder: string
  /** As it was given. */
  readonly endpoint?: string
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
  const region = s3Region ?? variable('REGION') ?? variable('DEFAULT_REGION') ?? 'us-east-1'
  if (!regionPattern.test(region))
    throw usageError('AWS_REGION, AWS_DEFAULT_REGION: must be a region, such as eu-central-1')
  const url = addressOf(endpoint.replace(bucketPlaceholder, bucket), 's3-endpoint:')
  const address = {
    endpoint: url,
    region,
    bucket,
    isBucketInHost: endpoint.includes(bucketPlaceholder),
    proxy: await proxyFor(url),
    key: id && secret && { id: id.reveal(), secret, token },
  }
  return { address, folder: asFolder(folder), endpoint }
}

export function addressOf(text: string, what: string): URL {
  const url = urlArgument.safeParse(text).data
  if (url?.username === '' && url.password === '') return url
  throw usageError(`${what} must be http://host:port or https://host, without a user or password`)
}

/**
 * Refuses a path such as `user@nas:photos` or `s3:backups`, which other programs take for a remote address. If it exists, this
 * only warns.
 */
export function checkLocalPath(path: string): void {
  const isOfWindows = /^(?:[a-z]:|\\\\)/i.test(path)
  // The colon of a time, as in backup-2026-03-09T12:00, does not count.
  const hasHost = /^[^/\\\s]+:/.test(path) && !/^[^:]*\d\d:\d\d(?!\d)/.test(path)
  if (isOfWindows ? process.platform === 'win32' : !hasHost) return
  const remote = /^s3:(?!\/\/)/i.test(path)
    ? 'Write a bucket as s3://<bucket>/<folder>'
    : 'Mount the remote disk, and give its path'
  const advice = `${remote}. If you mean a local directory, write ./${path}`
  if (!existsSync(path)) throw usageError(`${path} looks like a remote address.\n${advice}`)
  printNote(`Warning: ${path} looks like a remote address, but is a directory on this machine. ${advice}`)
}

export function asFolder(text: string): string {
  return text === '' || text.endsWith('/') ? text : `${text}/`
}

/** Names the remote service in the error, if the error came from there. */
export function explainRemote(error: unknown, url: URL, advice?: string): unknown {
  const { origin } = url
  const { code = '', message } = error as NodeJS.ErrnoException
  const options = { advice: advice ?? adviceOnS3(code, url), cause: error }
  if (error instanceof TransferError)
    return new CliError(`${origin}: ${message}${message.includes(code) ? '' : ` (${code})`}`, options)
  const isUnreachable = connectionErrors.has(code) || /CERT|SSL|TLS|LEAF|^HPE_|^UND_/.test(code)
  return isUnreachable ? new CliError(`${origin} cannot be reached: ${message}`, options) : error
}

function adviceOnS3(code: string, endpoint: URL): string {
  if (code === 'RequestTimeTooSkewed') return "Check this machine's clock."
  if (hostCodes.has(code))
    return `The service wants the bucket in the host name: --s3-endpoint ${endpoint.protocol}//${bucketPlaceholder}.${endpoint.host}`
  const name = proxyVariableFor(endpoint)
  return name === undefined
    ? s3Advice
    : `${s3Advice} Requests go through ${name}, unless NO_PROXY lists the host.`
}

/** The value may contain a password, so no message shows it. */
export async function proxyFor(endpoint: URL): Promise<OpenProxied | undefined> {
  const name = proxyVariableFor(endpoint)
  const noProxy = process.env['no_proxy'] ?? process.env['NO_PROXY'] ?? ''
  if (name === undefined || listsAddress(noProxy, endpoint)) return undefined
  const url = proxyUrlOf(name)
  if (url === undefined) throw usageError(`${name}: must be ${proxyRule}`)
  return loadProxy(url)
}

/** An environment file from Windows leaves a carriage return at the end of each value. */
function variable(name: string): string | undefined {
  return process.env[`AWS_${name}`]?.trim() || undefined
}

/** From the variable, or else from the file that the variable with the suffix _FILE names. */
async function credential(name: string): Promise<Secret | undefined> {
  const value = variable(name)
  if (/\p{Cc}/u.test(value ?? ''))
    throw usageError(`AWS_${name}: must be one line, without control characters`)
  if (value !== undefined) return new Secret(value)
  const file = variable(`${name}_FILE`)
  return readSecretOf({ file, environment: undefined, noun: `value of AWS_${name}`, bytesMin: 1 })
}
