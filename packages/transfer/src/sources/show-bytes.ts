import { isUtf8 } from 'node:buffer'

/** Formats bytes as human-readable text. If they are not UTF-8, all bytes beyond ASCII are shown as \xNN. */
export function showBytes(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString('utf8')
  return bytes
    .toString('latin1')
    .replace(/[\u0080-\u00ff]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16)}`)
}
