// Parses the head of a store's response. Anything unusual is left to a full HTTP client. Pure.
import { trimHeaderValue } from '@backpack/protocol'
import type { ResponseHead } from './transport.js'

const headEnd = Buffer.from('\r\n\r\n')
const statusLine = /^HTTP\/1\.1 ([2-5]\d\d)(?: [\t -~]*)?$/
const headerLine = /^([\w!#$%&'*+.^`|~-]+):([\t -~]*)$/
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
  const lines = bytes.toString('latin1', 0, bytes.length - headEnd.length).split('\r\n')
  const status = Number(statusLine.exec(lines[0] ?? '')?.[1] ?? 0)
  if (status === 0 || status === 304) return undefined
  const headers: Record<string, string> = {}
  for (let at = 1; at < lines.length; at++) {
    const header = readLine(lines[at] as string, at)
    if (header === undefined || headers[header.name] !== undefined) return undefined
    headers[header.name] = header.value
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

interface HeaderLine {
  readonly line: string
  readonly name: string
  readonly value: string
}

/** By their position in the head. Most lines are the same as in the previous response. */
const lastLines: HeaderLine[] = []

function readLine(line: string, at: number): HeaderLine | undefined {
  const last = lastLines[at]
  if (last?.line === line) return last
  const match = headerLine.exec(line)
  if (match === null) return undefined
  const [, name = '', value = ''] = match
  return (lastLines[at] = { line, name: name.toLowerCase(), value: trimHeaderValue(value) })
}
