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

test.each([
  ['knownPlaceMs', 'nodeRecoveryMs'],
  ['knownPlacesMax', 'confirmedNamesMax'],
  ['clockDifferenceMsMax', 'clockAgreementMsMax'],
  ['clockPollMs', 'versionRecordMs'],
  ['probeFailedEveryMs', 'givenUpCopyRetryMs'],
] as const)('an override of %s also sets %s, unless that is given', (former, split) => {
  const usual = coordinatorLimits[former]
  expect(resolve({})[split]).toBe(usual)
  expect(resolve({ [former]: 0, [split]: undefined })).toMatchObject({ [former]: 0, [split]: 0 })
  expect(resolve({ ...coordinatorLimits, [former]: 7 })).toMatchObject({ [former]: 7, [split]: 7 })
  expect(resolve({ [former]: 7, [split]: usual })).toMatchObject({ [former]: 7, [split]: usual })
  expect(resolve({ [split]: 7 })).toMatchObject({ [former]: usual, [split]: 7 })
})
