// Reads the head of a request for the fast path. If in doubt, it is left to node:http. Pure.
import type { ApiRequest } from '../../common/messages.js'

export interface FastPathHead extends Pick<ApiRequest, 'method' | 'target' | 'headers'> {
  readonly bodyStart: number
  readonly bodyBytes: number
}

export interface HeadLimits {
  readonly headerBytesMax: number
  readonly headersCountMax: number
}

const headEnd = Buffer.from('\r\n\r\n')
const headPattern =
  /^(GET|HEAD|PUT|POST|DELETE) (\/[!"$-~]*) HTTP\/1\.1\r\n(?:[\w-]+: (?:[!-~][ -~]*(?<! ))?\r\n)+$/
/** These headers affect the connection, or how the body is read. */
const forNodeHttp = [
  'content-digest',
  'digest',
  'expect',
  'proxy-connection',
  'repr-digest',
  'transfer-encoding',
  'upgrade',
]

/** Undefined unless the bytes are a complete, ordinary head, followed by nothing but its body or the beginning of it. */
export function readFastPathHead(bytes: Buffer, limits: HeadLimits): FastPathHead | undefined {
  const end = bytes.indexOf(headEnd)
  const bodyStart = end + headEnd.length
  if (end < 0 || bodyStart > limits.headerBytesMax) return undefined
  const text = bytes.toString('latin1', 0, end + 2)
  const match = headPattern.exec(text)
  if (match === null) return undefined
  const headers = new Map<string, string>()
  let count = 0
  for (let at = text.indexOf('\n') + 1; at < text.length; count++) {
    const colon = text.indexOf(':', at)
    const lineEnd = text.indexOf('\r', colon)
    headers.set(text.slice(at, colon).toLowerCase(), text.slice(colon + 2, lineEnd))
    at = lineEnd + 2
  }
  if (count > headers.size || count > limits.headersCountMax || !headers.has('host')) return undefined
  if (forNodeHttp.some((name) => headers.has(name))) return undefined
  if ((headers.get('connection')?.toLowerCase() ?? 'keep-alive') !== 'keep-alive') return undefined
  const length = headers.get('content-length') ?? '0'
  const bodyBytes = Number(length)
  if (!/^\d{1,8}$/.test(length) || bytes.length > bodyStart + bodyBytes) return undefined
  return { method: match[1] as string, target: match[2] as string, headers, bodyStart, bodyBytes }
}
