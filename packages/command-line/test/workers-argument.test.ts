import { expect, test } from 'vitest'
import { workerCountOf, workersArgument } from '../src/workers-argument.js'

test('auto leaves a core to the parent, and three quarters of the memory to the rest', () => {
  const auto = (cores: number, gibibytes: number) =>
    workerCountOf('auto', { cores, memoryBytes: gibibytes * 2 ** 30 })
  expect([auto(1, 16), auto(2, 16), auto(8, 16), auto(32, 2), auto(8, 0.25), auto(192, 512)]).toEqual([
    1, 1, 7, 2, 1, 64,
  ])
})

test('a number is taken as it is, within its limits', () => {
  expect([workerCountOf(undefined), workerCountOf('8')]).toEqual([1, 8])
  for (const text of ['0', '65', '1.5', '', 'all'])
    expect(workersArgument.safeParse(text).success).toBe(false)
})
