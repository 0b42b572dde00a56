import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { pathOf } from '../../src/server/signing.js'

test('a browser sends the path of any key unchanged', async () => {
  const part = fc.oneof(fc.constantFrom('', '.', '..', '%2e', '\\', '?', '#'), fc.string({ unit: 'binary' }))
  const property = fc.property(fc.array(part, { minLength: 1 }), (parts) => {
    const key = parts.join('/')
    const path = pathOf('photos', key)
    expect(new URL(path, 'http://localhost').pathname).toBe(path)
    expect(decodeURIComponent(path)).toBe(`/photos/${key}`)
  })
  await fc.assert(property, { seed: Number(process.env['BACKPACK_TEST_SEED']) })
})
