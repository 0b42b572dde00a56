// @module-tag linux
import { closeSync, openSync } from 'node:fs'
import { devNull } from 'node:os'
import { expect, test } from 'vitest'
import { countDescriptors, descriptorLimit } from '../src/descriptors.js'
import { lazily } from '../src/lazily.js'

test('the limit is also found without /proc, and Windows has none', () => {
  expect(descriptorLimit()).toBeGreaterThan(100)
  expect(descriptorLimit('darwin')).toBe(descriptorLimit('linux'))
  expect(descriptorLimit('win32')).toBe(Number.POSITIVE_INFINITY)
})

test('open descriptors are counted', () => {
  const opened = Array.from({ length: 100 }, () => openSync(devNull, 'r'))
  const count = countDescriptors()
  for (const descriptor of opened) closeSync(descriptor)
  expect(count).toBeGreaterThan(100)
})

test('lazily() shares a success, and forgets a failure', async () => {
  let calls = 0
  const load = lazily(() => (++calls === 1 ? Promise.reject(new Error('not now')) : Promise.resolve(calls)))
  await expect(load()).rejects.toThrow('not now')
  expect([...(await Promise.all([load(), load()])), await load()]).toEqual([2, 2, 2])
})
