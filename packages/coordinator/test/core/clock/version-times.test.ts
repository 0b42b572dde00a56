import { expect, test } from 'vitest'
import { VersionTimes } from '../../../src/core/clock/version-times.js'

const minuteMs = 60_000
const correctedAtMs = Date.parse('2026-01-31T12:00:00Z')
const after = (minutes: number) => correctedAtMs + minutes * minuteMs
/** The clock was 50 minutes ahead. Versions advance at half its speed until it has caught up with them. */
const times = new VersionTimes({
  lead: { versionMs: after(50), atMs: correctedAtMs },
  leadMsMax: 60 * minuteMs,
  latestMs: after(100),
})

test.each([
  [-1, -1],
  [0, 50],
  [10, 55],
  [100, 100],
  [101, 101],
])('%i minutes after a fast clock was corrected, versions show minute %i', (clock, version) => {
  expect(times.versionMsAt(after(clock))).toBe(after(version))
})

test('the time that is shown for a version leads back to that version, and is not in the future', () => {
  for (const clockMs of [after(-1), after(0), after(10), after(10) + 1, after(99), after(101)]) {
    const versionMs = times.versionMsAt(clockMs)
    expect(times.clockMsOf(versionMs)).toBeLessThanOrEqual(clockMs)
    expect(times.versionMsAt(times.clockMsOf(versionMs))).toBe(versionMs)
  }
})

test('only a time that a setback of the clock affects is reported', () => {
  const lead = { versionMs: 1_600_000, atMs: 1_000_000 }
  const setBack = new VersionTimes({ lead, leadMsMax: 3_600_000, latestMs: 0 })
  const found = [999_999, 1_300_000, 2_200_000].map((clockMs) => setBack.setbackBefore(clockMs))
  expect(found).toEqual([undefined, 1_000_000, undefined])
})
