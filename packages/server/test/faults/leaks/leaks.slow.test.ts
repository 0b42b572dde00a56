// @module-tag linux
import { expect, test } from 'vitest'
import { findLeaks } from './find-leaks.js'
import { background, requests } from './requests.js'

test('requests and background work leave nothing behind, even if peers fail', async () => {
  const stage = { kinds: { ...requests, ...background }, repetitions: 5 }
  expect(await findLeaks({ isShort: true }, [stage])).toEqual({})
})
