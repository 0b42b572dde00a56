// Calls the C interface of libheif, compiled to WebAssembly. Its JavaScript interface has neither colour descriptions nor 10 bits.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { folderOf } from './optional-library.js'
import { type Library, replaceTransforms } from './replace-transforms.js'
import { wasm, type WasmInstance } from './wasm-module.js'

export interface HeifSize {
  readonly width: number
  readonly height: number
}

export interface HeifPixels extends HeifSize {
  /** Per sample. Samples with more than 8 take two bytes, little-endian. */
  readonly bits: number
  readonly isPremultiplied: boolean
  /** Interleaved RGB or RGBA, followed by other bytes. */
  readonly rowAt: (y: number) => Uint8Array
}

/** The tiling of the upright image. `width` and `height` are those of a tile. */
export interface HeifTiling extends HeifSize {
  readonly columns: number
  readonly rows: number
  /** How far the first tiles reach beyond the image, if it was rotated or mirrored. */
  readonly left: number
  readonly top: number
}

/** Its rotation, mirroring and cropping are applied. Decoding blocks the thread, and the pixels are valid only during `use`. */
export interface HeifImage extends HeifSize {
  tiling(): HeifTiling
  thumbnail(id: number): HeifImage
  decode<Result>(use: (pixels: HeifPixels) => Result): Result
  decodeTile(column: number, row: number, use: (pixels: HeifPixels) => void): void
}

const rgbSpace = 1
/** RGB with 8 and 16 bits. The next value adds alpha. */
const interleaved8 = 10
const interleaved16 = 14
const interleavedChannel = 10
/** A heif_error of three words, and room for a heif_image_tiling or another result. */
const errorBytes = 12
const outputBytes = 116

let loaded: Library | undefined

/** The primary image is valid only during `use`. Throws IMAGE_UNSUPPORTED if libheif-js is not installed. */
export function withHeifImage<Result>(
  file: Buffer,
  { hasAlpha, isDeep }: { hasAlpha: boolean; isDeep: boolean },
  use: (primary: HeifImage) => Result,
): Result {
  const library = loaded ?? load()
  // After a failure its memory may be in any state, so the next image gets a new instance.
  loaded = undefined
  const call = (name: string, ...values: number[]) => (library[`_${name}`] as Library['_'])(...values) >>> 0
  const error = call('malloc', errorBytes + outputBytes + file.length)
  if (error === 0) throw new RangeError('libheif is out of memory')
  const output = error + errorBytes
  const input = error + errorBytes + outputBytes
  const wordAt = (at: number) => library.HEAPU32[at / 4] ?? 0
  const checked = (name: string, ...values: number[]) => {
    call(name, error, ...values)
    if (wordAt(error) === 0) return wordAt(output)
    const text = library.HEAPU8.subarray(wordAt(error + 8))
    throw new Error(Buffer.from(text.subarray(0, text.indexOf(0))).toString())
  }
  const chroma = (isDeep ? interleaved16 : interleaved8) + (hasAlpha ? 1 : 0)
  const handles: number[] = []

  function withPixels<Used>(image: number, usePixels: (pixels: HeifPixels) => Used): Used {
    const plane = call('heif_image_get_plane_readonly2', image, interleavedChannel, output)
    const stride = wordAt(output)
    const used = usePixels({
      width: call('heif_image_get_width', image, interleavedChannel),
      height: call('heif_image_get_height', image, interleavedChannel),
      bits: call('heif_image_get_bits_per_pixel_range', image, interleavedChannel),
      isPremultiplied: call('heif_image_is_premultiplied_alpha', image) !== 0,
      rowAt: (y) => library.HEAPU8.subarray(plane + y * stride),
    })
    call('heif_image_release', image)
    return used
  }

  function imageOf(handle: number): HeifImage {
    handles.push(handle)
    return {
      width: call('heif_image_handle_get_width', handle),
      height: call('heif_image_handle_get_height', handle),
      tiling() {
        checked('heif_image_handle_get_image_tiling', handle, 1, output)
        const field = (index: number) => wordAt(output + 4 * index)
        const columns = field(1)
        const rows = field(2)
        const width = field(3)
        const height = field(4)
        // libheif tells on which side the incomplete tiles are, but gives their visible part as the offset.
        const top = field(7) === 0 ? 0 : rows * height - field(6)
        const left = field(8) === 0 ? 0 : columns * width - field(5)
        return { columns, rows, width, height, top, left }
      },
      thumbnail: (id) => imageOf(checked('heif_image_handle_get_thumbnail', handle, id, output)),
      decode: (usePixels) =>
        withPixels(checked('heif_decode_image', handle, output, rgbSpace, chroma, 0), usePixels),
      decodeTile: (column, row, usePixels) =>
        withPixels(
          checked('heif_image_handle_decode_image_tile', handle, output, rgbSpace, chroma, 0, column, row),
          usePixels,
        ),
    }
  }

  library.HEAPU8.set(file, input)
  const context = call('heif_context_alloc')
  checked('heif_context_read_from_memory_without_copy', context, input, file.length, 0)
  const result = use(imageOf(checked('heif_context_get_primary_image_handle', context, output)))
  for (const handle of handles) call('heif_image_handle_release', handle)
  call('heif_context_free', context)
  call('free', error)
  loaded = library
  return result
}

function load(): Library {
  const { library, instance } = instantiateLibheif()
  replaceTransforms(library, instance)
  return library
}

/** As it is published. */
export function instantiateLibheif(): { library: Library; instance: WasmInstance } {
  const path = join(folderOf({ library: 'libheif-js', format: 'HEIC' }), 'libheif-wasm', 'libheif')
  const create = createRequire(import.meta.url)(`${path}.js`) as (options: object) => Library
  const module = new wasm.Module(readFileSync(`${path}.wasm`))
  let instance: WasmInstance = { exports: {} }
  // Only this hook of Emscripten reveals the instance.
  const library = create({
    instantiateWasm(imports: object, receive: (made: WasmInstance) => unknown) {
      instance = new wasm.Instance(module, imports)
      return receive(instance)
    },
  })
  return { library, instance }
}
