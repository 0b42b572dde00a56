import { expect, test } from 'vitest'
import { defaultImageLimits } from '../../../src/api/images/default-limits.js'

test.each([
  [16, 200, 1, 200],
  [16, 512, 1, 512],
  [16, 1_950, 4, 1_024],
  [2, 65_536, 2, 1_024],
])('%i cores and %i MiB get %i image processes of at most %i MiB', (cores, mebibytes, workers, each) => {
  expect(defaultImageLimits({ cores, memoryBytes: mebibytes * 2 ** 20 })).toMatchObject({
    workers,
    memoryBytesMax: each * 2 ** 20,
  })
})
