// Reads file names from before UTF-8, as old cameras, ZIP files and Windows shares leave them.
import type Iconv from 'iconv-lite'
import { isUtf8 } from 'node:buffer'
import { createRequire } from 'node:module'
import { TextDecoder } from 'node:util'

/** Returns undefined if the bytes are not valid text in the encoding. */
export type NameDecoder = (bytes: Buffer) => string | undefined

/** ZIP files have their names in these code pages of DOS, which TextDecoder does not know. */
const dosPages = new Set(['cp437', 'cp850'])
/** A byte that an encoding leaves undefined becomes U+FFFD, or in the code pages of Windows a control character. */
const undefinedCharacter = /[\u0080-\u009f\ufffd]/

/** `label` is cp437, cp850 or an encoding of the WHATWG standard. Returns undefined if it is unknown, or a form of Unicode. */
export function nameDecoder(label: string): NameDecoder | undefined {
  const decoder = dosPages.has(label.toLowerCase()) ? dosDecoder(label) : textDecoder(label)
  if (decoder === undefined || decoder.encoding.startsWith('utf-')) return undefined
  return (bytes) => {
    const text = decoder.decode(bytes)
    return undefinedCharacter.test(text) ? undefined : text
  }
}

function dosDecoder(encoding: string) {
  // Loaded only here, because every command imports this file.
  const iconv = createRequire(import.meta.url)('iconv-lite') as typeof Iconv
  return { encoding, decode: (bytes: Buffer) => iconv.decode(bytes, encoding) }
}

function textDecoder(label: string): TextDecoder | undefined {
  try {
    return new TextDecoder(label)
  } catch {
    return undefined
  }
}

/** Each segment of a path may come from another system, so segments in UTF-8 stay as they are. */
export function decodePath(path: Buffer, decode: NameDecoder): string | undefined {
  const segments = segmentsOf(path).map((segment) =>
    isUtf8(segment) ? segment.toString('utf8') : decode(segment),
  )
  return segments.includes(undefined) ? undefined : segments.join('/')
}

/** Shows how the first segment of the path that is not UTF-8 reads in the most common encodings. Only people can tell which is right. */
export function suggestEncodings(path: Buffer): string {
  const segment = segmentsOf(path).find((each) => !isUtf8(each)) ?? path
  const readings = ['latin1', 'cp850'].flatMap((label) => {
    const name = nameDecoder(label)?.(segment)
    return name === undefined ? [] : [`${label} reads ${name}`]
  })
  return readings.join(', ')
}

function segmentsOf(path: Buffer): Buffer[] {
  const segments = path.toString('latin1').split('/')
  return segments.map((segment) => Buffer.from(segment, 'latin1'))
}

/** Formats bytes as human-readable text. If they are not UTF-8, all bytes beyond ASCII are shown as \xNN. */
export function showBytes(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString('utf8')
  return bytes
    .toString('latin1')
    .replace(/[\u0080-\u00ff]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16)}`)
}
