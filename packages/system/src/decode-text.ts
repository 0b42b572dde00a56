// Reads text that people type and editors save. Notepad puts a byte-order mark in front of UTF-8, PowerShell writes UTF-16, and old
// files are in a code page, which cannot be distinguished from another one.
import { isUtf8 } from 'node:buffer'

const byteOrderMark = 0xfeff

/** Says what is wrong with the bytes without showing them. */
export class TextError extends Error {
  override readonly name = 'TextError'
}

/**
 * Returns the text without a byte-order mark. Understands UTF-8 and UTF-16. Throws TextError for everything else, with the line. The message continues a sentence that names the text: `line 3 is not UTF-8 …`.
 */
export function decodeText(bytes: Buffer): string {
  const text = utf16Of(bytes) ?? utf8Of(bytes)
  return text.charCodeAt(0) === byteOrderMark ? text.slice(1) : text
}

/** Returns undefined if the bytes are not UTF-16. Without a mark, UTF-16 is recognized by the zero byte in its first character. */
function utf16Of(bytes: Buffer): string | undefined {
  const [first, second] = bytes
  if (first === undefined || second === undefined || bytes.length % 2 !== 0) return undefined
  const isLittle = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0)
  const isBig = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0)
  if (!isLittle && !isBig) return undefined
  const text = (isLittle ? bytes : Buffer.from(bytes).swap16()).toString('utf16le')
  return text.isWellFormed() && !text.includes('\0') ? text : undefined
}

function utf8Of(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString('utf8')
  let line = 1
  for (let start = 0; start < bytes.length; line++) {
    const end = bytes.indexOf(0x0a, start)
    if (end === -1 || !isUtf8(bytes.subarray(start, end))) break
    start = end + 1
  }
  throw new TextError(`line ${line} is not UTF-8 text; save the file as UTF-8`)
}
