// @module-tag linux
import { expect, test } from 'vitest'
import { findLeaks } from './find-leaks.js'

test('requests and background work leave nothing behind, even if peers fail', async () => {
  expect(await findLeaks({ isShort: true }, 5)).toEqual({})
})
