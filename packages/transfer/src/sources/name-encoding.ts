// Reads file names from before UTF-8, as old cameras, ZIP files and Windows shares leave them.
import { isUtf8 } from 'node:buffer'
import { TextDecoder } from 'node:util'

/** Returns undefined if the bytes are not valid text in the encoding. */
export type NameDecoder = (bytes: Buffer) => string | undefined

/**
 * The characters from 128 on. ZIP files have their names in the code pages of DOS, which TextDecoder does not know. It also
 * accepts the five bytes that Windows-1252 leaves undefined.
 */
const pages = new Map([
  [
    'cp437',
    'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00a0',
  ],
  [
    'cp850',
    'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u00ad±‗¾¶§÷¸°¨·¹³²■\u00a0',
  ],
  ['windows-1252', `€\ufffd‚ƒ„…†‡ˆ‰Š‹Œ\ufffdŽ\ufffd\ufffd‘’“”•–—˜™š›œ\ufffdžŸ${charactersBetween(160, 255)}`],
])
const undefinedCharacter = '\ufffd'

/** `label` is cp437, cp850 or an encoding of the WHATWG standard. Returns undefined if it is unknown, or a form of Unicode. */
export function nameDecoder(label: string): NameDecoder | undefined {
  const decoder = textDecoder(label)
  const page = pages.get(decoder?.encoding ?? label.toLowerCase())
  if (page === undefined && (decoder === undefined || decoder.encoding.startsWith('utf-'))) return undefined
  return (bytes) => {
    const text =
      page === undefined
        ? decoder?.decode(bytes)
        : bytes
            .toString('latin1')
            .replace(/[\u0080-\u00ff]/g, (byte) => page.charAt(byte.charCodeAt(0) - 128))
    return text?.includes(undefinedCharacter) === true ? undefined : text
  }
}

function textDecoder(label: string): TextDecoder | undefined {
  try {
    return new TextDecoder(label)
  } catch {
    return undefined
  }
}

function charactersBetween(first: number, last: number): string {
  return String.fromCharCode(...Array.from({ length: last - first + 1 }, (_, index) => first + index))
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
