// Reads the bucket, the key and the query from a request target. A key is not a path: dots and slashes stay as they are. Pure.
import { hostNameOf, percentEncode } from '@backpack/protocol'
import type { Core } from '../../core/index.js'
import { ApiError } from './api-error.js'

export interface Target {
  /** As it was sent. */
  readonly rawPath: string
  readonly path: string
  /** Empty for the list of buckets. */
  readonly bucket: string
  /** Empty for the bucket itself. */
  readonly key: string
  /** The key that signatures cover, if normalTarget() may have changed it. */
  readonly sentKey?: string
  /** All parameters, for the signature. */
  readonly parameters: readonly (readonly [string, string])[]
  /** The first value of each. */
  readonly query: ReadonlyMap<string, string>
  /** Whether parameters were left out because they cannot be decoded. */
  readonly isQueryMalformed: boolean
}

/** What decides whether a host name names a bucket. */
export type HostRules = Pick<Core, 'snapshot' | 's3Domains'>

/**
 * Undefined if the path names the bucket. SDKs turn the endpoint `localhost` into `photos.localhost`, so that works without a
 * configured domain, but only for a bucket that exists.
 */
export function bucketOfHost({ snapshot, s3Domains }: HostRules, host = ''): string | undefined {
  const subdomain = subdomainOf(s3Domains, host)
  if (subdomain !== undefined) return subdomain || undefined
  if (!/\.localhost/i.test(host)) return undefined
  const name = /^(.+)\.localhost\.?(?::\d*)?$/i.exec(host)?.[1]?.toLowerCase()
  return name !== undefined && snapshot().buckets.has(name) ? name : undefined
}

/** What precedes the first of `domains` that the host is in: empty for the domain itself, undefined if it is in none. */
export function subdomainOf(domains: readonly string[], host = ''): string | undefined {
  if (domains.length === 0) return undefined
  const name = hostNameOf(host)
  const domain = domains.find((each) => name === each || name.endsWith(`.${each}`))
  return domain === undefined ? undefined : name.slice(0, -domain.length - 1)
}

/** `hostBucket` is given if the path has only the key. Throws InvalidURI. */
export function parseTarget(target: string, hostBucket?: string): Target {
  const mark = target.indexOf('?')
  const rawPath = mark < 0 ? target : target.slice(0, mark)
  const path = decode(rawPath)
  if (path === undefined || !rawPath.startsWith('/')) throw invalidUri()
  const slash = hostBucket === undefined ? path.indexOf('/', 1) : 0
  const bucket = hostBucket ?? path.slice(1, slash < 0 ? undefined : slash)
  const key = slash < 0 ? '' : path.slice(slash + 1)
  if (bucket === '' && key !== '') throw invalidUri()
  const parameters: [string, string][] = []
  const query = new Map<string, string>()
  let isQueryMalformed = false
  // split() and replaceAll() would cost more than all the rest.
  const text = mark >= 0 && target.includes('+', mark) ? target.replaceAll('+', ' ') : target
  for (let end = mark; end >= 0;) {
    const start = end + 1
    end = text.indexOf('&', start)
    const parameter = text.slice(start, end < 0 ? undefined : end)
    if (parameter === '') continue
    const equals = parameter.indexOf('=')
    const name = decode(equals < 0 ? parameter : parameter.slice(0, equals))
    const value = equals < 0 ? '' : decode(parameter.slice(equals + 1))
    if (name === undefined || value === undefined) {
      isQueryMalformed = true
      continue
    }
    parameters.push([name, value])
    if (!query.has(name)) query.set(name, value)
  }
  return { rawPath, path, bucket, key, parameters, query, isQueryMalformed }
}

/** For a log: without the query, which may have a signature. Undefined for an absolute URL, which may have a password. */
export function pathOf(target: string): string | undefined {
  return target.startsWith('/') ? target.split('?', 1)[0] : undefined
}

export function invalidUri(): ApiError {
  return new ApiError('InvalidURI', "Couldn't parse the specified URI.")
}

function decode(text: string): string | undefined {
  if (!text.includes('%')) return text
  try {
    return decodeURIComponent(text)
  } catch {
    return undefined
  }
}

/** Like percentEncode(), but slashes stay. */
export function encodePath(text: string): string {
  return /^[\w.~/-]*$/.test(text) ? text : percentEncode(text).replaceAll('%2F', '/')
}

/** Undefined if it is not given. Throws InvalidArgument. */
export function wholeNumberIn(values: ReadonlyMap<string, string>, name: string): number | undefined {
  const text = values.get(name)
  if (text === undefined) return undefined
  if (/^\d{1,15}$/.test(text)) return Number(text)
  throw new ApiError('InvalidArgument', `${name} must be a whole number`, { ArgumentName: name })
}
