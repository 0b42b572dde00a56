// Processes the headers of a request before its operation sees them. Pure.
import { faultOfWriteHeader } from '@backpack/http-server'
import { crc32Header } from './body/checksums.js'
import { asHeaderValue, type ApiRequest } from '../common/messages.js'
import { ApiError } from '../common/api-error.js'
import type { Target } from '../common/target.js'

const movedHeader =
  /^x-amz-(?!(?:algorithm|credential|date|expires|signedheaders|signature|content-sha256)$)/i
const lockHeader = /^x-amz-(?:bucket-)?object-lock-/i
const noLock = /^(?:off|false|)$/i
/** The SDK for JavaScript puts the checksum of an empty body into every link for an upload. */
const checksumOfNothing = 'AAAAAA=='

/** SDKs move `x-amz-…` headers into the query of a link. Returns the request with these among its headers. */
export function withHeadersOfLink(request: ApiRequest, { query }: Target): ApiRequest {
  let headers: Map<string, string> | undefined
  for (const [parameter, value] of query) {
    if (!movedHeader.test(parameter)) continue
    const name = parameter.toLowerCase()
    if (name === crc32Header && value === checksumOfNothing) continue
    headers ??= new Map(request.headers)
    headers.set(name, asHeaderValue(value))
  }
  return headers === undefined ? request : { ...request, headers }
}

/** To ignore one of these would lose data, or leave it without a protection that its owner relies on. */
const unimplemented: ReadonlySet<string> = new Set([
  'if-unmodified-since',
  'x-amz-if-match-initiated-time',
  'x-amz-if-match-last-modified-time',
  'x-amz-if-match-size',
  'x-amz-server-side-encryption-customer-key',
  'x-amz-write-offset-bytes',
])

/** S3 has rules of its own for these. */
const checkedLater: ReadonlySet<string> = new Set(['content-encoding', 'content-md5'])

/** Throws ApiError if a write requests an unsupported feature. */
export function checkWriteHeaders({ method, headers }: ApiRequest): void {
  for (const [name, value] of headers) {
    if (unimplemented.has(name))
      throw new ApiError('NotImplemented', `Backpack does not implement the header ${name}`, { Header: name })
    // The content type of a POST also becomes that of an object, and stores reject the form content type.
    const fault = checkedLater.has(name)
      ? undefined
      : faultOfWriteHeader(name === 'content-type' ? 'PUT' : method, name, value)
    if (fault !== undefined) throw new ApiError('InvalidRequest', fault.error)
  }
}

/** Throws NotImplemented if a header or a parameter requests an object lock. */
export function refuseObjectLock({ headers }: ApiRequest, { parameters }: Target): void {
  for (const [name, value] of headers) refuseLock(name, value)
  for (const [name, value] of parameters) refuseLock(name, value)
}

function refuseLock(name: string, value: string): void {
  if (!lockHeader.test(name) || noLock.test(value)) return
  const message = `Backpack has no object lock, so ${name} would protect nothing: leave it out`
  throw new ApiError('NotImplemented', message, { Header: name })
}
