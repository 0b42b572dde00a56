import { expect, test } from 'vitest'
import { defaultImageLimits, withDefaultLimits } from '../../../src/api/images/default-limits.js'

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

test('a limit on waiting that the owner has set is the only one of its kind', () => {
  const waitingOf = (given: object) => {
    const { waitingMax, clientWaitingMax, uploadsWaitingMax, waitMs, shortWaitMs } = withDefaultLimits(given)
    return [waitingMax, clientWaitingMax, uploadsWaitingMax, waitMs, shortWaitMs]
  }
  expect(waitingOf({})).toEqual([4_000, 1_000, 128, 120_000, 20_000])
  expect(waitingOf({ waitingMax: 2_000, waitMs: 60_000 })).toEqual([
    2_000,
    undefined,
    undefined,
    60_000,
    undefined,
  ])
})
