import { formatVersion, versionOfTime } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { decideObject } from '../../../../src/core/history/rewind/decide-object.js'
import type { Change } from '../../../../src/core/history/rewind/rewind-source.js'

const startMs = Date.UTC(2026, 0, 1)
const versionAt = (timeMs: number) => formatVersion(versionOfTime(timeMs))
const rules = {
  deleteNewer: true,
  startVersion: versionAt(startMs),
  isAhead: (timeMs: number) => timeMs > startMs + 60_000,
}

test.each([
  ['before the rewind', -1_000, 'deleted'],
  ['during the rewind', 1_000, 'skipped'],
  ['by a clock that was ahead', 86_400_000, 'skipped'],
])('with deleteNewer, an object that was dated %s, at %i ms, is %s', (_when, offsetMs, outcome) => {
  const writtenAtMs = startMs + offsetMs
  const current = { version: versionAt(writtenAtMs), writtenAtMs, isDeletion: false }
  const change = { name: 'cat', current, earlier: 'absent', isCertain: true } as Change
  expect(decideObject(change, rules)).toBe(outcome)
})
