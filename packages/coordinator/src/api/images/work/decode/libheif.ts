// Calls the C interface of libheif, compiled to WebAssembly. Its JavaScript interface has neither colour descriptions nor 10 bits.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { folderOf } from './optional-library.js'

/** The two views are replaced whenever the memory grows. */
type Library = { readonly HEAPU8: Uint8Array; readonly HEAPU32: Uint32Array } & Record<
  `_${string}`,
  (...values: number[]) => number
>

export interface HeifPixels {
  readonly width: number
  readonly height: number
  /** Per sample. Samples with more than 8 take two bytes, little-endian. */
  readonly bits: number
  readonly isPremultiplied: boolean
  /** Interleaved RGB or RGBA, followed by other bytes. */
  readonly rowAt: (y: number) => Uint8Array
}

const rgbSpace = 1
/** RGB with 8 and 16 bits. The next value adds alpha. */
const [interleaved8, interleaved16] = [10, 14]
const interleavedChannel = 10

let loaded: Library | undefined

/**
 * Decodes the primary image, with its rotation, mirroring and cropping applied. The pixels are valid only during `use`. Blocks the
 * thread. Throws IMAGE_UNSUPPORTED if libheif-js is not installed.
 */
export function withHeifPixels<Result>(
  file: Buffer,
  { hasAlpha, isDeep }: { hasAlpha: boolean; isDeep: boolean },
  use: (pixels: HeifPixels) => Result,
): Result {
  const library = loaded ?? load()
  // After a failure its memory may be in any state, so the next image gets a new instance.
  loaded = undefined
  const call = (name: string, ...values: number[]) => (library[`_${name}`] as Library['_'])(...values) >>> 0
  // A heif_error of three words, one word for results, and the file.
  const error = call('malloc', 16 + file.length)
  if (error === 0) throw new RangeError('libheif is out of memory')
  const [output, input] = [error + 12, error + 16]
  const wordAt = (at: number) => library.HEAPU32[at / 4] ?? 0
  const checked = (name: string, ...values: number[]) => {
    call(name, error, ...values)
    if (wordAt(error) === 0) return wordAt(output)
    const text = library.HEAPU8.subarray(wordAt(error + 8))
    throw new Error(Buffer.from(text.subarray(0, text.indexOf(0))).toString())
  }
  library.HEAPU8.set(file, input)
  const context = call('heif_context_alloc')
  checked('heif_context_read_from_memory_without_copy', context, input, file.length, 0)
  const handle = checked('heif_context_get_primary_image_handle', context, output)
  const chroma = (isDeep ? interleaved16 : interleaved8) + (hasAlpha ? 1 : 0)
  const image = checked('heif_decode_image', handle, output, rgbSpace, chroma, 0)
  const plane = call('heif_image_get_plane_readonly2', image, interleavedChannel, output)
  const stride = wordAt(output)
  const result = use({
    width: call('heif_image_get_width', image, interleavedChannel),
    height: call('heif_image_get_height', image, interleavedChannel),
    bits: call('heif_image_get_bits_per_pixel_range', image, interleavedChannel),
    isPremultiplied: call('heif_image_is_premultiplied_alpha', image) !== 0,
    rowAt: (y) => library.HEAPU8.subarray(plane + y * stride),
  })
  call('heif_image_release', image)
  call('heif_image_handle_release', handle)
  call('heif_context_free', context)
  call('free', error)
  loaded = library
  return result
}

function load(): Library {
  const path = join(folderOf({ library: 'libheif-js', format: 'HEIC' }), 'libheif-wasm', 'libheif')
  const create = createRequire(import.meta.url)(`${path}.js`) as (options: { wasmBinary: Buffer }) => Library
  return create({ wasmBinary: readFileSync(`${path}.wasm`) })
}
