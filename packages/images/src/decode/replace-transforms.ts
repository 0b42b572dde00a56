// Replaces the inverse transforms of libde265, the HEVC decoder in libheif-js. Its portable ones take over half of the decoding time.
// It calls them through function pointers, which in WebAssembly are indexes into an exported table.
import { inverseTransform, transformMatrices, transformSizes, workspaceBytes } from './hevc-transforms.js'
import { assemble, wasm, type WasmInstance } from './wasm-module.js'

/** An Emscripten module. The two views are replaced whenever the memory grows. */
export type Library = { readonly HEAPU8: Uint8Array; readonly HEAPU32: Uint32Array } & Record<
  `_${string}`,
  (...values: number[]) => number
>

/** In this version, a decoder has the pointers to its transforms at these words: one list for 8 bits, and one for more. */
const knownVersion = '1.0.15'
const lists = [
  { firstWord: 97, bits: 8 },
  { firstWord: 103, bits: 10 },
]

/**
 * Returns whether it has replaced them. It changes nothing in another version of libde265, or on a processor without SIMD. Decoding then
 * only takes longer.
 */
export function replaceTransforms(library: Library, instance: WasmInstance): boolean {
  const call = (name: string, ...values: number[]) => (library[`_${name}`] as Library['_'])(...values)
  const exported = Object.values(instance.exports)
  const table = exported.find((each) => each instanceof wasm.Table)
  const memory = exported.find((each) => each instanceof wasm.Memory)
  const version = library['_de265_get_version'] && library.HEAPU8.subarray(call('de265_get_version'))
  if (
    !table ||
    !memory ||
    !version ||
    !Buffer.from(`${knownVersion}\0`).every((byte, at) => byte === version[at])
  )
    return false

  const workspace = call('malloc', workspaceBytes)
  const decoder = call('de265_new_decoder')
  const places = lists.flatMap(({ firstWord, bits }) =>
    transformSizes.map((_, index) => ({
      index,
      bits,
      slot: library.HEAPU32[decoder / 4 + firstWord + index] ?? 0,
    })),
  )
  call('de265_free_decoder', decoder)
  new Int16Array(memory.buffer, workspace).set(transformMatrices())
  const bytes = assemble(places.map(({ index, bits }) => inverseTransform(index, bits > 8, workspace)))
  try {
    const { exports } = new wasm.Instance(new wasm.Module(bytes), { host: { memory } })
    for (const [at, { slot }] of places.entries()) table.set(slot, exports[at])
    return true
  } catch {
    return false
  }
}
