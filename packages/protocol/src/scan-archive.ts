// The tar archive of a scan: POSIX.1-2001 (pax), with what a file cannot hold in extended headers. docs/design/formats/scan.md has the
// format. Pure.
import { hash } from 'node:crypto'
import { unescape } from 'node:querystring'

export const scanArchiveType = 'application/x-tar'
export const tarBlockBytes = 512
/** The folder of all entries that are not at the path of a key. */
const ownFolder = '.backpack-scan'
const keywordPrefix = 'BACKPACK.'
/** Eleven octal digits. */
const octalMax = 8 ** 11 - 1
const segmentBytesMax = 255
const extendedType = 'x'.charCodeAt(0)
/** Separators and drives of Windows, and characters that a terminal would act on. */
const unsafeCharacter = /[\\\p{Cc}]|^[a-z]:/iu
/** A reader that splits records at line feeds, as node-tar does, would take what follows for the length of another record. */
const falseRecord = /\n[^\w\n]*\d/

export type ArchiveEntryType = 'object' | 'lost' | 'restart' | 'progress' | 'error' | 'end'

/** The extended headers of an entry, without their prefix. */
export interface ArchiveFields {
  readonly type: ArchiveEntryType
  readonly cursor?: string | undefined
  readonly key?: string | undefined
  /** The JSON of ScannedMetadata. */
  readonly metadata?: string | undefined
  readonly shard?: string | undefined
  /** For an error: its S3 code. */
  readonly code?: string | undefined
  readonly message?: string | undefined
}

export interface ScannedMetadata {
  /** As in S3, with its quotes. */
  readonly etag: string
  /** The CRC-32 of all bytes, as eight hex digits. */
  readonly checksum: string
  readonly contentType: string
  readonly modifiedAtMs: number
  readonly expiresAtMs?: number | undefined
  /** Cache-Control, `x-amz-meta-…` and others, by lower-case name. Each character of a value is one byte. */
  readonly headers: Readonly<Record<string, string>>
  readonly tags: Readonly<Record<string, string>>
}

/** The key itself if it is a safe relative path. Otherwise a path that is made from its hash. */
export function archivePathOf(key: string): string {
  const segments = key.split('/')
  const isUnsafe = (segment: string) =>
    /^[. ]*$/.test(segment) || Buffer.byteLength(segment) > segmentBytesMax
  const isOwn = segments[0]?.toLowerCase().startsWith(ownFolder) === true
  const isSafe = !isOwn && !unsafeCharacter.test(key) && !segments.some(isUnsafe)
  return isSafe ? key : escapedPathOf(key)
}

function escapedPathOf(key: string): string {
  return `${ownFolder}/escaped/${hash('sha256', key)}`
}

/** Everything before the data of an entry. After the data come paddingOf() zero bytes. */
export function encodeEntryHead(
  fields: ArchiveFields,
  {
    sizeBytes = 0,
    modifiedAtMs = 0,
    isEscaped = false,
  }: { sizeBytes?: number; modifiedAtMs?: number; isEscaped?: boolean } = {},
): Buffer {
  const { type, key = '' } = fields
  const isFolder = type === 'progress' || type === 'restart'
  const ownPath = isFolder ? '' : type === 'lost' ? `lost/${hash('sha256', key)}` : type
  const path =
    type === 'object' ? (isEscaped ? escapedPathOf : archivePathOf)(key) : `${ownFolder}/${ownPath}`
  let text = recordOf('path', path) + (sizeBytes > octalMax ? recordOf('size', String(sizeBytes)) : '')
  const encoded = falseRecord.test(key) ? { key: undefined, encodedKey: encodeURIComponent(key) } : undefined
  const message = fields.message?.replaceAll('\n', ' ')
  for (const [name, value] of Object.entries<string | undefined>({ ...fields, ...encoded, message }))
    if (value !== undefined) text += recordOf(keywordPrefix + name, value)
  const textBytes = Buffer.byteLength(text)
  const head = Buffer.alloc(2 * tarBlockBytes + textBytes + paddingOf(textBytes))
  const seconds = Math.min(octalMax, Math.max(0, Math.floor(modifiedAtMs / 1000)))
  writeHeader(head, { path: `${ownFolder}/header`, flag: 'x', sizeBytes: textBytes, seconds })
  head.write(text, tarBlockBytes)
  // A shortened path could lead elsewhere, in a reader that ignores extended headers.
  const shortPath = Buffer.byteLength(path) <= 100 ? path : escapedPathOf(key)
  writeHeader(head.subarray(-tarBlockBytes), {
    path: shortPath,
    flag: isFolder ? '5' : '0',
    sizeBytes,
    seconds,
  })
  return head
}

export function paddingOf(sizeBytes: number): number {
  return (tarBlockBytes - (sizeBytes % tarBlockBytes)) % tarBlockBytes
}

/** The length at the beginning of a record includes its own digits. */
function recordOf(keyword: string, value: string): string {
  const rest = ` ${keyword}=${value}\n`
  const restBytes = Buffer.byteLength(rest)
  return `${restBytes + String(restBytes + String(restBytes).length).length}${rest}`
}

function writeHeader(
  block: Buffer,
  { path, flag, sizeBytes, seconds }: { path: string; flag: string; sizeBytes: number; seconds: number },
): void {
  const octal = (value: number) => value.toString(8).padStart(11, '0')
  const owner = `${flag === '5' ? '0000755' : '0000644'}\0${'0000000\0'.repeat(2)}`
  block.write(path, 0, 100)
  block.write(`${owner}${octal(sizeBytes > octalMax ? 0 : sizeBytes)}\0${octal(seconds)}\0`, 100, 'latin1')
  block.write(flag, 156, 'latin1')
  block.write('ustar\u000000', 257, 'latin1')
  block.write(`${checksumOf(block).toString(8).padStart(6, '0')}\0 `, 148, 'latin1')
}

/** The field of the checksum counts as spaces. */
function checksumOf(block: Buffer): number {
  let sum = 8 * 0x20
  for (let at = 0; at < 148; at++) sum += block[at] as number
  for (let at = 156; at < tarBlockBytes; at++) sum += block[at] as number
  return sum
}

/** Undefined if the block is no valid header. */
export function parseHeader(block: Buffer): { isExtended: boolean; sizeBytes: number } | undefined {
  const [size, checksum] = [block.toString('latin1', 124, 135), block.toString('latin1', 148, 154)]
  if (!/^[0-7]{17}$/.test(size + checksum) || Number.parseInt(checksum, 8) !== checksumOf(block))
    return undefined
  return { isExtended: block[156] === extendedType, sizeBytes: Number.parseInt(size, 8) }
}

/** The values by keyword, without the prefix of our own keywords. Undefined if the records are malformed. */
export function parseRecords(bytes: Buffer): Map<string, string> | undefined {
  const records = new Map<string, string>()
  for (let at = 0; at < bytes.length;) {
    const [digits = ''] = /^\d{1,7}(?= )/.exec(bytes.toString('latin1', at, at + 8)) ?? []
    const end = at + Number(digits)
    const equals = bytes.indexOf('=', at)
    if (equals === -1 || equals >= end || bytes[end - 1] !== 10) return undefined
    const keyword = bytes.toString('utf8', at + digits.length + 1, equals)
    const name = keyword.startsWith(keywordPrefix) ? keyword.slice(keywordPrefix.length) : keyword
    records.set(name, bytes.toString('utf8', equals + 1, end - 1))
    at = end
  }
  const encodedKey = records.get('encodedKey')
  if (encodedKey !== undefined) records.set('key', unescape(encodedKey))
  return records
}
