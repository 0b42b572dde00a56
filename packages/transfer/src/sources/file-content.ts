// Recognizes files by their first bytes. The store's package imports directories too, and has none of the image libraries.
import { constants, type PathLike } from 'node:fs'
import fs from 'node:fs/promises'

const startBytes = 4096

/** None of these is a type that a browser would run. */
const signatures: readonly (readonly [type: string, start: RegExp])[] = [
  ['image/jpeg', /^\xff\xd8\xff/],
  ['image/png', /^\x89PNG\r\n/],
  ['image/gif', /^GIF8[79]a/],
  ['image/webp', /^RIFF.{4}WEBP/s],
  ['image/avif', /^.{4}ftyp(?:.{4}){0,8}avi[fs]/s],
  ['image/heic', /^.{4}ftyp(?:.{4}){0,8}he[iv][cxms]/s],
  ['image/jxl', /^(?:\xff\n|\0\0\0\fJXL )/],
  ['image/tiff', /^(?:II[*+]\0|MM\0[*+])/],
  ['image/bmp', /^BM.{4}\0{4}/s],
  ['video/mp4', /^.{4}ftyp(?:iso.|mp4.|avc1|M4V )/s],
  ['video/quicktime', /^.{4}ftypqt/s],
  ['application/pdf', /^%PDF-/],
]

const otherImages = [
  // Raw photos that are not TIFF.
  /^(?:IIR[OS]|MMOR|IIU\0|FUJIFILMCCD|FOVb|\0MRM|.{6}HEAPCCDR|.{4}ftypcrx )/s,
  // Other HEIF, JPEG 2000, Photoshop and icons.
  /^(?:.{4}ftypm[is]f1|\0\0\0\fjP |8BPS|\0\0\x01\0[^\0]\0)/s,
  /^(?:\xef\xbb\xbf)?\s*(?:<(?:\?xml|!--|!DOCTYPE svg).*)?<svg[\s>]/s,
]

/** Each character of the result is one byte. */
export async function readStart(path: PathLike): Promise<string> {
  // Without this flag, a pipe in place of the file would occupy a thread of the pool forever.
  const file = await fs.open(path, constants.O_RDONLY | constants.O_NONBLOCK)
  try {
    const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(startBytes), 0, startBytes, 0)
    return buffer.toString('latin1', 0, bytesRead)
  } finally {
    await file.close()
  }
}

export function contentTypeOf(start: string): string | undefined {
  return signatures.find(([, signature]) => signature.test(start))?.[0]
}

export function isImage(start: string): boolean {
  return contentTypeOf(start)?.startsWith('image/') === true || otherImages.some((each) => each.test(start))
}
