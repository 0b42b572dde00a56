// Validates a request before it is routed. A fault is a code and a human-readable message.
import type { IncomingMessage, ServerResponse } from 'node:http'

export const faultStatuses = {
  /**
   * The request is not valid HTTP (bad framing, a missing or repeated `Host`, or unencoded bytes in the target), or an upload has
   * an unsupported header. See docs/reference/store-api.md#upload-headers.
   * Remedy: Correct the client.
   */
  BAD_REQUEST: 400,
  /** The request has a body, but the route does not accept one. Remedy: Check the method and the path, or remove the body. */
  BODY_UNEXPECTED: 400,
  /**
   * An S3 client connected to a port that does not serve S3. This error is returned as XML.
   * Remedy: Set the client's endpoint to the S3 port. See docs/reference/plain-api.md#combined-port.
   */
  NOT_S3_ENDPOINT: 400,
  /**
   * A browser sent a write from an origin that is not allowed.
   * Remedy: Allow the origin. See docs/server/access.md#cross-origin-requests.
   */
  ORIGIN_FOREIGN: 403,
  /** The headers, or a body that the route does not read, did not arrive within 10 s. Remedy: Send the request without pauses. */
  REQUEST_TOO_SLOW: 408,
  /**
   * The upload uses `Content-Transfer-Encoding` or `aws-chunked`, or is a PUT of a form.
   * Remedy: Send the raw file as the body.
   */
  MEDIA_TYPE_REFUSED: 415,
  /** `Expect` has a value other than `100-continue`. Remedy: Remove the header. */
  EXPECTATION_UNKNOWN: 417,
  /** The request line and headers exceed 16 KiB, or there are more than 100 headers. Remedy: Send fewer headers or cookies. */
  HEADERS_TOO_LARGE: 431,
  /** `Transfer-Encoding` has a value other than `chunked`. Remedy: Remove the header. */
  TRANSFER_CODING_UNKNOWN: 501,
  /** The request does not use HTTP/1.x. Remedy: Use HTTP/1.1. */
  HTTP_VERSION_UNKNOWN: 505,
} as const

export type FaultCode = keyof typeof faultStatuses

export interface Fault {
  readonly code: FaultCode
  readonly error: string
}

export const tooLarge: Fault = {
  code: 'HEADERS_TOO_LARGE',
  error: 'The request line and headers are too large, or too many',
}

/** The same pattern as in node:http. */
const continuePattern = /(?:^|\W)100-continue(?:$|\W)/i

/** An error response must not be stored by an intermediate cache, which would serve it to other clients. */
export const uncached = 'no-store'

/** A larger body has content. */
export const placeholderBytesMax = 16
const placeholders: ReadonlySet<string> = new Set(['', '{}', 'null'])

/** Checks the body of a request whose route does not read one. A 2xx response would tell the client that its content was used. */
export const unexpectedBody: Fault = {
  code: 'BODY_UNEXPECTED',
  error: 'This operation does not accept a request body. Check the method and the path, or remove the body',
}

/** Whether the client waits for 100 Continue. Versions before 1.1 do not support Expect (RFC 9110, 10.1.1). */
export function expectsContinue({ headers, httpVersion }: IncomingMessage): boolean {
  return httpVersion === '1.1' && headers.expect !== undefined
}

/**
 * The fault of a request that node:http could read. node:http silently drops headers beyond its maximum. So makeServer() allows
 * one more than `headersCountMax`.
 */
export function faultOfRequest(request: IncomingMessage, headersCountMax: number): Fault | undefined {
  const { headers, rawHeaders, httpVersion, httpVersionMajor } = request
  if (httpVersionMajor !== 1)
    return { code: 'HTTP_VERSION_UNKNOWN', error: 'This server supports only HTTP/1.1' }
  if (rawHeaders.length / 2 > headersCountMax) return tooLarge
  if (expectsContinue(request) && !continuePattern.test(headers.expect ?? '')) {
    return { code: 'EXPECTATION_UNKNOWN', error: 'The only supported Expect header is 100-continue' }
  }
  let hosts = 0
  for (let at = 0; at < rawHeaders.length; at += 2) if (rawHeaders[at]?.toLowerCase() === 'host') hosts++
  // Versions before 1.1 do not require Host either.
  const isRight = hosts === 1 || (hosts === 0 && httpVersion !== '1.1')
  return isRight
    ? undefined
    : { code: 'BAD_REQUEST', error: 'A request must have exactly one Host header (RFC 9112, 3.2)' }
}

/**
 * The fault of a request that node:http could not read, from the error of its `clientError`. Undefined when the connection
 * failed.
 */
export function faultOfError({ code = '' }: NodeJS.ErrnoException): Fault | undefined {
  if (code === 'HPE_HEADER_OVERFLOW') return tooLarge
  if (code === 'ERR_HTTP_REQUEST_TIMEOUT')
    return { code: 'REQUEST_TOO_SLOW', error: 'The headers did not arrive in time' }
  if (!code.startsWith('HPE_')) return undefined
  const error = 'This is not a valid HTTP request. Non-ASCII characters in the URL must be percent-encoded'
  return { code: 'BAD_REQUEST', error }
}

/** The headers common to all responses, adapted for an error response. */
export function errorResponseHeaders(
  everywhere: readonly (readonly [string, string])[],
): readonly (readonly [string, string])[] {
  const others = everywhere.filter(([name]) => name.toLowerCase() !== 'cache-control')
  return [...others, ['Cache-Control', uncached]]
}

/** Whether a body has no content. HTTP libraries send such bodies with requests that have no data. */
export function isPlaceholderBody(body: Buffer): boolean {
  return placeholders.has(body.toString('latin1').trim())
}

export function announcesBody({ headers }: IncomingMessage): boolean {
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0
}

/** Calls `done` once, without a fault if the body is a placeholder. Does not call it if the client disconnects. */
export function checkUnexpectedBody(
  response: ServerResponse,
  timeoutMs: number,
  done: (fault: Fault | undefined) => void,
): void {
  const request = response.req
  if (Number(request.headers['content-length'] ?? 0) > placeholderBytesMax) {
    done(unexpectedBody)
    return
  }
  let body = Buffer.alloc(0)
  const stop = () => {
    clearTimeout(timer)
    request.off('data', onData).off('end', onEnd).off('close', stop)
  }
  const finish = (fault: Fault | undefined) => {
    stop()
    done(fault)
  }
  const onData = (chunk: Buffer) => {
    if (body.length + chunk.length > placeholderBytesMax) finish(unexpectedBody)
    else body = Buffer.concat([body, chunk])
  }
  const onEnd = () => finish(isPlaceholderBody(body) ? undefined : unexpectedBody)
  const timer = setTimeout(finish, timeoutMs, {
    code: 'REQUEST_TOO_SLOW',
    error: 'The announced request body did not arrive in time',
  } as const).unref()
  request.on('data', onData).on('end', onEnd).on('close', stop)
  if (expectsContinue(request)) response.writeContinue()
}
