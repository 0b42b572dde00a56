// The headers with which an object is served.
import {
  accelExpiresHeader,
  accelExpiresOf,
  cacheControlOf,
  documentPolicyFor,
  documentPolicyHeader,
  expiresAtHeader,
  cachedUntil,
  uncached,
} from '@backpack/protocol'
import type { Photo } from '../../../core/bucket/bucket.js'
import { verifiedIn } from '../../auth/bucket-rights.js'
import { type ResponseHeaders, asHeaderValue } from '../../common/messages.js'
import { ApiError } from '../../common/api-error.js'
import { allowedBucket, type Call } from './call.js'

const standard = [
  'Cache-Control',
  'Content-Disposition',
  'Content-Encoding',
  'Content-Language',
  'Content-Type',
  'Expires',
]
const spellings = new Map(standard.map((name) => [name.toLowerCase(), name]))
const overriding = new Map(standard.map((name) => [`response-${name.toLowerCase()}`, name]))

/** The headers that the `response-…` parameters request. Throws ApiError. */
export function overridesOf(call: Call): ResponseHeaders | undefined {
  let overrides: ResponseHeaders | undefined
  for (const [parameter, value] of call.target.query) {
    const name = overriding.get(parameter)
    if (name === undefined) continue
    if (!isSigned(call)) throw new ApiError('InvalidRequest', `Only a signed request may have ${parameter}`)
    if (/[\0-\x08\n-\x1f\x7f]/.test(value))
      throw new ApiError('InvalidArgument', `${parameter} has characters that no header can have`)
    overrides = { ...overrides, [name]: asHeaderValue(value) }
  }
  return overrides
}

/** A public bucket can be read with a signature that proves nothing. */
function isSigned(call: Call): boolean {
  const { access } = allowedBucket(call)
  return (access === 'open' ? call.signature : verifiedIn(access, call.signature)) !== undefined
}

export function objectHeaders(
  call: Call,
  photo: Photo,
  overrides: ResponseHeaders | undefined,
): ResponseHeaders {
  const headers: ResponseHeaders = {
    'Content-Type': photo.contentType,
    ETag: photo.etag,
    'Last-Modified': new Date(photo.modifiedAtMs).toUTCString(),
    'Accept-Ranges': 'bytes',
  }
  for (const name in photo.headers) headers[spellings.get(name) ?? name] = photo.headers[name] ?? ''
  addCaching(headers, call, photo)
  if (overrides !== undefined) Object.assign(headers, overrides)
  const policy = documentPolicyFor(headers['Content-Type'] ?? '')
  if (policy !== undefined) headers[documentPolicyHeader] = policy
  return headers
}

function addCaching(
  headers: ResponseHeaders,
  { signature, context: parts, target }: Call,
  photo: Photo,
): void {
  const { expiresAtMs } = photo
  const own = headers['Cache-Control']
  let control: string | undefined = uncached
  if (signature === undefined) {
    const maxAgeSeconds = parts.watch.snapshot.shards.get(photo.shardId)?.maxAgeSeconds
    const lifetime = { version: target.query.get('v'), maxAgeSeconds }
    control = cacheControlOf(200, photo.etag, lifetime, { own, ownExpires: headers['Expires'], expiresAtMs })
  } else if (!signature.claim.isLink) {
    // Clients treat Cache-Control as a property of the object, and apply it to their copies. So a different header prevents caching.
    control = own && cachedUntil(own, expiresAtMs)
    headers['Vary'] = 'Authorization'
  }
  if (control !== undefined) headers['Cache-Control'] = control
  if (expiresAtMs === undefined) return
  headers[expiresAtHeader] = new Date(expiresAtMs).toUTCString()
  headers[accelExpiresHeader] = accelExpiresOf(control ?? '')
}

/** The headers that a 304 also has (RFC 9110, 15.4.5). */
export function withoutContentHeaders(headers: ResponseHeaders): ResponseHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !name.startsWith('Content-')))
}
