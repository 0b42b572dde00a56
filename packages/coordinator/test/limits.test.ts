import { expect, test, vi } from 'vitest'
import { coordinatorLimits, resolveOptions } from '../src/core/index.js'

function resolve(limits: unknown, warn = vi.fn()) {
  const log = { info: vi.fn(), warn, error: vi.fn() }
  return resolveOptions({ cluster: { file: 'cluster.json' }, limits: limits as object, log }).limits
}

test('all invalid overrides are reported together', () => {
  const limits = { uploadsMax: '10', writeMs: -1, drainMs: Number.NaN, nodeRecoveryMs: null, stallMs: 1 }
  const problems = ['uploadsMax', 'writeMs', 'drainMs', 'nodeRecoveryMs'].map(
    (name) => `limits.${name}: must be a number, 0 or more`,
  )
  expect(() => resolve(limits)).toThrow(
    expect.objectContaining({ code: 'INVALID_OPTIONS', details: { problems } }),
  )
  expect(() => resolve(5)).toThrow(/limits: .*expected object/)
})

test('0, Infinity and fractions are kept, and undefined means the default', () => {
  const limits = { sameShardMs: 0, uploadsMax: Number.POSITIVE_INFINITY, spareRatio: 0.5 }
  expect(resolve({ ...limits, writeMs: undefined })).toMatchObject({ ...limits, writeMs: 30_000 })
  expect(resolve({ connectionsMax: undefined })).toEqual(resolve(undefined))
})

test('unknown names are logged and ignored', () => {
  const warn = vi.fn()
  expect(resolve({ writeMS: 1, toString: 'x', writeMs: 30_000 }, warn)).toEqual(resolve({}, warn))
  expect(warn.mock.calls).toEqual([[{ names: ['writeMS', 'toString'] }, 'unknown limits are ignored']])
})

test('an override changes only its own limit', () => {
  expect(resolve({ knownPlaceMs: 7, clockPollMs: 7 })).toEqual({
    ...coordinatorLimits,
    bodyMemoryBytesMax: resolve({}).bodyMemoryBytesMax,
    knownPlaceMs: 7,
    clockPollMs: 7,
  })
})
