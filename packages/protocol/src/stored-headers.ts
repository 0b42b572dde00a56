// The headers of an upload that a photo stores. Every response about the photo returns them.
import { ClusterError } from './errors.js'
import { trimHeaderValue } from './trim-header-value.js'

/** By lower-case name, such as `cache-control`. */
export type BlobHeaders = Readonly<Record<string, string>>

const stored = ['cache-control', 'content-disposition', 'content-encoding', 'content-language', 'expires']
const names: ReadonlySet<string> = new Set(stored)
const ownPrefix = 'x-amz-meta-'
const ownBytesMax = 8 * 1024
const valueBytesMax = 2 * 1024
/** The responses of a store have at most 16 KiB of headers, and a server accepts at most 100. Some are left for other headers. */
const allBytesMax = 12 * 1024
const countMax = 64

const namePattern = /^[\w!#$%&'*+.^`|~-]+$/
const valuePattern = /^[\t\u0020-\u007e\u0080-\u00ff]*$/

/** Whether this header of an upload is stored with the photo. `name` is in lower case. */
export function isStoredHeader(name: string): boolean {
  return names.has(name) || name.startsWith(ownPrefix)
}

/**
 * Returns the headers as every store keeps them, so that all copies are the same: names in lower case, and without those that have
 * no effect. Undefined if none are left. Throws HEADERS_INVALID.
 */
export function headersToStore(headers: BlobHeaders): BlobHeaders | undefined {
  const result: Record<string, string> = {}
  let [count, allBytes, ownBytes] = [0, 0, 0]
  for (const given in headers) {
    const name = given.toLowerCase()
    if (!isStoredHeader(name) || !namePattern.test(name)) {
      throw invalid(
        `A blob cannot keep the header ${JSON.stringify(given)}. It keeps ${stored.join(', ')} and ${ownPrefix}…`,
      )
    }
    const text: unknown = headers[given]
    if (text === undefined) continue
    if (typeof text !== 'string') throw invalid(`The value of ${name} is no text`)
    const value = checkedValue(name, trimHeaderValue(text))
    if (value === '' && !name.startsWith(ownPrefix)) continue
    if (Object.hasOwn(result, name)) throw invalid(`The header ${name} is there twice`)
    result[name] = value
    count++
    allBytes += name.length + value.length
    if (name.startsWith(ownPrefix)) ownBytes += name.length + value.length
  }
  if (ownBytes > ownBytesMax)
    throw tooLarge(`The ${ownPrefix}… headers have more than ${ownBytesMax} bytes together`)
  if (count > countMax || allBytes > allBytesMax)
    throw tooLarge(`A blob keeps at most ${countMax} headers and ${allBytesMax} bytes of them`)
  return count === 0 ? undefined : result
}

/** The form in which a store keeps them: `name: value`, CR and LF for each, sorted. Takes what headersToStore() returns. */
export function headerLines(stored: BlobHeaders): Buffer {
  const lines = Object.entries(stored).map(([name, value]) => `${name}: ${value}\r\n`)
  return Buffer.from(lines.sort().join(''), 'latin1')
}

/** Reads what headerLines() returns. Undefined if there are none. */
export function headersInLines(lines: Buffer): BlobHeaders | undefined {
  if (lines.length === 0) return undefined
  const headers: Record<string, string> = {}
  for (const line of lines.toString('latin1').split('\r\n')) {
    const colon = line.indexOf(': ')
    if (colon > 0) headers[line.slice(0, colon)] = line.slice(colon + 2)
  }
  return headers
}

function checkedValue(name: string, value: string): string {
  if (!valuePattern.test(value)) throw invalid(`The value of ${name} has characters that no header can have`)
  if (!name.startsWith(ownPrefix) && value.length > valueBytesMax)
    throw invalid(`The value of ${name} has more than ${valueBytesMax} bytes`)
  return name === 'content-encoding' && value !== '' ? appliedCodings(value) : value
}

/** `identity` means that nothing was done to the data, and does not belong in a response (RFC 9110, 8.4). */
function appliedCodings(value: string): string {
  const codings = value.split(',').map(trimHeaderValue)
  const applied = codings.filter((coding) => coding !== '' && coding.toLowerCase() !== 'identity')
  if (!applied.every((coding) => namePattern.test(coding)))
    throw invalid('Content-Encoding is a list of names, such as gzip')
  return applied.length === codings.length ? value : applied.join(', ')
}

function tooLarge(message: string): ClusterError {
  return new ClusterError('HEADERS_INVALID', message, { tooLarge: true })
}

function invalid(message: string): ClusterError {
  return new ClusterError('HEADERS_INVALID', message)
}
