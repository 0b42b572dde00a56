// Fixtures, and copies of them that describe their colours differently.
import { readFileSync } from 'node:fs'
import { crc32 } from 'node:zlib'

export function picture(name: string): Buffer {
  return readFileSync(new URL(`../fixtures/pictures/${name}`, import.meta.url))
}

/** With the code points of ITU-T H.273. */
export function avifIn(codes: { primaries: number; transfer: number }): Buffer {
  const file = picture('wide-gamut.avif')
  file.set([0, codes.primaries, 0, codes.transfer], file.indexOf('nclx') + 4)
  return file
}

/** Only the AV1 data describes its colours. */
export function withoutNclx(name: string): Buffer {
  const file = picture(name)
  file.write('free', file.indexOf('colrnclx'))
  // The last of the image's four properties.
  file[file.indexOf('ipma') + 18] = 0
  return file
}

export function words(...values: number[]): Buffer {
  return Buffer.from(values.map((value) => value.toString(16).padStart(8, '0')).join(''), 'hex')
}

/** `linear-gamma.png` with these chunks instead of its gAMA. */
export function pngWith(chunks: Record<string, Buffer>): Buffer {
  const file = picture('linear-gamma.png')
  const added = Object.entries(chunks).flatMap(([type, data]) => {
    const body = Buffer.concat([Buffer.from(type), data])
    return [words(data.length), body, words(crc32(body))]
  })
  return Buffer.concat([file.subarray(0, 33), ...added, file.subarray(49)])
}

export const proPhotoChrm = words(34_570, 35_850, 73_470, 26_530, 15_960, 84_040, 3_660, 10)
export const srgbChrm = words(31_270, 32_900, 64_000, 33_000, 30_000, 60_000, 15_000, 6_000)
