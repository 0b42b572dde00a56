// Decides which headers a fast path accepts: those that do not change how a blob is served or stored. Pure.
import { trimHeaderValue } from '@backpack/protocol'

const carriageReturn = 0x0d
const lineFeed = 0x0a
const colon = 0x3a
/** Requests with more headers than this go to node:http. */
const headersMax = 64
const fieldValue = /^[\t\u0020-\u007e\u0080-\u00ff]*$/
const hostValue = /^[\w.:[\]-]*$/
const lengthValue = /^[1-9]\d{0,7}$/
const bodyHeaders = new Set(['content-length', 'content-type'])

/** `connection` is accepted only with the value keep-alive. The headers in `bodyHeaders` are accepted only with a body. */
const harmless = new Set([
  'accept',
  'accept-encoding',
  'accept-language',
  'cache-control',
  'cookie',
  'dnt',
  'forwarded',
  'origin',
  'pragma',
  'priority',
  'referer',
  'user-agent',
  'via',
  'x-forwarded-for',
  'x-forwarded-host',
  'x-forwarded-port',
  'x-forwarded-proto',
  'x-real-ip',
  'x-request-id',
])

/** With a body, node:http decides whether a page of this origin may write, and the blob keeps its Cache-Control. */
const withoutBodyOnly = new Set(['cache-control', 'origin'])

/** The headers that only one daemon knows. Their names are in lower case. */
export interface OwnHeaders<Own> {
  /** Those that are accepted with a body. */
  readonly withBody: ReadonlySet<string>
  /** Those that change nothing without a body. */
  readonly ignored: ReadonlySet<string>
  /** Receives those of a request with a body. Returns undefined if node:http must validate them. */
  readonly read: (values: ReadonlyMap<string, string>) => Own | undefined
}

export interface FastPathHeaders<Own> {
  /** 0 without a body. */
  readonly bodyBytes: number
  /** As the client sent it; '' if it sent none. */
  readonly contentType: string
  readonly own: Own
}

export interface HeaderLines {
  readonly start: number
  readonly end: number
  readonly withBody: boolean
}

/**
 * Reads the header lines in `bytes[start..end)`, each with its line end. Returns undefined if the fast path does not accept one of
 * them. A body must be announced if `withBody` is set, and must not be announced otherwise.
 */
export function readFastPathHeaders<Own>(
  bytes: Buffer,
  { start, end, withBody }: HeaderLines,
  own: OwnHeaders<Own>,
): FastPathHeaders<Own> | undefined {
  const body = new Map<string, string>()
  let hosts = 0
  let at = start
  for (let header = 0; at < end; header++) {
    if (header === headersMax) return undefined
    const lineEnd = bytes.indexOf(carriageReturn, at)
    if (bytes[lineEnd + 1] !== lineFeed) return undefined
    const nameEnd = bytes.indexOf(colon, at)
    if (nameEnd <= at || nameEnd > lineEnd) return undefined
    const name = bytes.toString('latin1', at, nameEnd).toLowerCase()
    const given = bytes.toString('latin1', nameEnd + 1, lineEnd)
    if (!fieldValue.test(given)) return undefined
    const value = trimHeaderValue(given)
    if (name === 'host') {
      if (++hosts > 1 || !hostValue.test(value)) return undefined
    } else if (name === 'connection') {
      if (value.toLowerCase() !== 'keep-alive') return undefined
    } else if (bodyHeaders.has(name) || (withBody && own.withBody.has(name))) {
      if (!withBody || body.has(name)) return undefined
      body.set(name, value)
    } else if (
      withBody
        ? !harmless.has(name) || withoutBodyOnly.has(name)
        : !harmless.has(name) && !own.ignored.has(name)
    ) {
      return undefined
    }
    at = lineEnd + 2
  }
  if (hosts !== 1) return undefined
  const length = body.get('content-length') ?? ''
  if (withBody && !lengthValue.test(length)) return undefined
  // For a form upload, the response from node:http explains how to send a file.
  const contentType = body.get('content-type') ?? ''
  if (contentType.toLowerCase().startsWith('multipart/')) return undefined
  const read = own.read(body)
  return read === undefined ? undefined : { bodyBytes: withBody ? Number(length) : 0, contentType, own: read }
}
