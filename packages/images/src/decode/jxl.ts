// Decodes the first frame of JPEG XL with jxl-oxide, compiled to WebAssembly.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { brotliDecompressSync } from 'node:zlib'
import { boxesIn } from '../containers/iso-boxes.js'
import { jxlHeaderOf } from '../containers/jxl-header.js'
import { openWithLibvips } from './libvips.js'
import { folderOf } from './optional-library.js'
import type { Source } from './source.js'
import type { Limits } from '../limits.js'

const metadataBytesMax = 1024 ** 2

export async function openJxl(original: Buffer, limits: Limits): Promise<Source> {
  return {
    header: { type: 'image/jxl', ...jxlHeaderOf(original), frames: 1 },
    metadata: metadataOf(original),
    decode: async (request) => (await openWithLibvips(await pngOf(original), limits)).decode(request),
  }
}

function metadataOf(original: Buffer): Source['metadata'] {
  const boxes = original[0] === 0xff ? [] : boxesIn(original)
  const read = (wanted: string) => {
    const compressed = boxes.find(
      ({ type, body }) => type === 'brob' && body.toString('latin1', 0, 4) === wanted,
    )
    if (compressed === undefined) return boxes.find(({ type }) => type === wanted)?.body
    try {
      return brotliDecompressSync(compressed.body.subarray(4), { maxOutputLength: metadataBytesMax })
    } catch {
      // Damaged metadata is no reason to reject an image.
      return undefined
    }
  }
  // EXIF begins with an offset, which is 0.
  const exif = read('Exif')?.subarray(4)
  const xmp = read('xml ')
  return { ...(exif && { exif }), ...(xmp && { xmp }) }
}

/** The library has no other output. It is upright and in sRGB, with HDR tone-mapped. */
async function pngOf(original: Buffer): Promise<Buffer> {
  const folder = folderOf({ library: 'jxl-oxide-wasm', format: 'JPEG XL' })
  const { initSync, JxlImage } = await import('jxl-oxide-wasm')
  initSync({ module: readFileSync(join(folder, 'jxl_oxide_wasm_bg.wasm')) })
  const image = new JxlImage()
  try {
    image.forceSrgb = true
    image.feedBytes(original)
    if (!image.tryInit() || image.numLoadedKeyframes === 0) throw new Error('its first frame is incomplete')
    const png = image.render(0).encodeToPng()
    return Buffer.from(png.buffer, png.byteOffset, png.length)
  } finally {
    image.free()
  }
}
