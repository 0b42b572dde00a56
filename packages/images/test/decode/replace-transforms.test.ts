import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { instantiateLibheif } from '../../src/decode/libheif.js'
import { replaceTransforms } from '../../src/decode/replace-transforms.js'
import { wasm } from '../../src/decode/wasm-module.js'

type Transform = (...values: number[]) => void

function published() {
  const { library, instance } = instantiateLibheif()
  const table = Object.values(instance.exports).find((each) => each instanceof wasm.Table)!
  const functions = () =>
    Array.from({ length: Reflect.get(table, 'length') as number }, (_, slot) => table.get(slot) as Transform)
  const before = functions()
  const changes = () =>
    functions().flatMap((now, slot) => (now === before[slot] ? [] : { slot, now, old: before[slot]! }))
  return { library, instance, table, changes }
}

const replaced = published()
const isReplaced = replaceTransforms(replaced.library, replaced.instance)

// After an update of libheif-js, this may need the new version and offsets in replace-transforms.ts.
test('the transforms of the installed libde265 are replaced', () => {
  expect(isReplaced).toBe(true)
  expect(replaced.changes()).toHaveLength(10)
})

test('each transform gives the samples of the one that it replaces, and writes nothing else', async () => {
  const { library } = replaced
  const [stride, blockBytes] = [40, 4_096]
  const address = library['_malloc']!(2 * blockBytes)
  const level = fc.oneof(fc.integer({ min: -300, max: 300 }), fc.constantFrom(-32_768, 32_767))
  const place = fc.oneof(fc.nat(15), fc.nat(63), fc.nat(255), fc.nat(1_023))
  const levels = fc.oneof(
    fc.array(fc.tuple(place, level), { maxLength: 4 }),
    fc.array(fc.tuple(place, level), { maxLength: 400, size: 'max' }),
  )
  const property = fc.property(levels, fc.constantFrom(9, 10, 12), fc.nat(), (entries, bits, seed) => {
    const result = (transform: Transform) => {
      const memory = new Int16Array(library.HEAPU8.buffer, address, blockBytes).fill(0)
      // Only the functions for more than 8 bits have a fourth parameter.
      const mask = transform.length === 4 ? 2 ** bits - 1 : 0xffff
      for (let at = 0; at < blockBytes / 2; at++) memory[at] = Math.imul(at, seed) & mask
      for (const [at, value] of entries) memory[blockBytes / 2 + at] = value
      transform(address + 2, address + blockBytes, stride, bits)
      return Buffer.from(library.HEAPU8.subarray(address, address + 2 * blockBytes))
    }
    expect(changes.filter(({ old, now }) => !result(old).equals(result(now)))).toEqual([])
  })
  const changes = replaced.changes()
  expect(changes).not.toEqual([])
  await fc.assert(property, { seed: 1, numRuns: 200 })
})

test('another version of libde265 is left alone', () => {
  const { library, instance, changes } = published()
  library.HEAPU8[library['_de265_get_version']!()] = '2'.charCodeAt(0)
  expect(replaceTransforms(library, instance)).toBe(false)
  expect(changes()).toEqual([])
})
