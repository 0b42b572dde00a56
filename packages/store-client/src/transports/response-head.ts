// Parses the head of a store's response. Anything unusual is left to a full HTTP client. Pure.
import { trimHeaderValue } from '@backpack/protocol'
import type { ResponseHead } from './transport.js'

const headEnd = Buffer.from('\r\n\r\n')
const headPattern = /^HTTP\/1\.1 [2-5]\d\d(?: [\t -~]*)?\r\n(?:[\w!#$%&'*+.^`|~-]+:[\t -~]*\r\n)*$/
const knownNamesMax = 256
const length = /^\d{1,15}$/

/** The head for the client is only slightly larger, so it fits in front of the body, in the same buffer. */
const headBytesMax = 3072

export interface ParsedHead extends ResponseHead {
  readonly headers: Readonly<Record<string, string>>
  readonly bodyBytes: number
  /** Whether the store closes the connection after this response. */
  readonly closes: boolean
}

/** Where the head ends. Undefined if it is incomplete, and -1 if it is too large. */
export function endOfHead(bytes: Buffer): number | undefined {
  const found = bytes.subarray(0, headBytesMax).indexOf(headEnd)
  if (found >= 0) return found + headEnd.length
  return bytes.length < headBytesMax ? undefined : -1
}

/** `bytes` are a complete head. Returns undefined if only a full HTTP client can parse the response. */
export function readResponseHead(bytes: Buffer, isHead = false): ParsedHead | undefined {
  const text = bytes.toString('latin1', 0, bytes.length - 2)
  if (!headPattern.test(text)) return undefined
  const status = Number(text.slice(9, 12))
  if (status === 304) return undefined
  const headers: Record<string, string> = {}
  for (let at = text.indexOf('\n') + 1; at < text.length;) {
    const colon = text.indexOf(':', at)
    const end = text.indexOf('\r', colon)
    const name = lowerCaseOf(text.slice(at, colon))
    if (headers[name] !== undefined) return undefined
    headers[name] = trimHeaderValue(text.slice(text[colon + 1] === ' ' ? colon + 2 : colon + 1, end))
    at = end + 2
  }
  const sizeText = headers['content-length'] ?? (status === 204 ? '0' : '')
  if (!length.test(sizeText) || headers['transfer-encoding'] !== undefined) return undefined
  const closes = (headers['connection']?.toLowerCase() ?? 'keep-alive') !== 'keep-alive'
  return {
    status,
    headers,
    bodyBytes: isHead ? 0 : Number(sizeText),
    bytes: closes ? undefined : bytes,
    closes,
  }
}

/** A name that is a property key already costs less to store than a new string. */
const lowerCaseNames = new Map<string, string>()

function lowerCaseOf(name: string): string {
  let lowerCase = lowerCaseNames.get(name)
  if (lowerCase === undefined) {
    if (lowerCaseNames.size >= knownNamesMax) lowerCaseNames.clear()
    lowerCaseNames.set(name, (lowerCase = name.toLowerCase()))
  }
  return lowerCase
}
