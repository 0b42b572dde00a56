// Reads text that people type and editors save. Notepad puts a byte order mark in front of UTF-8, and PowerShell writes UTF-16.
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'

/** Says what is wrong with the bytes without showing them. */
export class TextError extends Error {
  override readonly name = 'TextError'
}

/**
 * Returns the text without its byte order mark. The text is UTF-8, unless the mark says that it is UTF-16. Throws TextError for bytes that
 * do not decode. The message continues a sentence that names the text: `line 3 is not UTF-8 …`.
 *
 * With `replaces`, such bytes become U+FFFD instead. They then do no harm in a comment, but the caller must refuse each value that has one.
 */
export function decodeText(bytes: Buffer, { replaces = false } = {}): string {
  try {
    return new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: !replaces }).decode(bytes)
  } catch {
    const [before = ''] = decodeText(bytes, { replaces: true }).split('\ufffd', 1)
    throw new TextError(`line ${before.split('\n').length} is not UTF-8 text; save the file as UTF-8`)
  }
}
