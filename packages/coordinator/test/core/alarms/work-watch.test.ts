import { expect, onTestFinished, test, vi } from 'vitest'
import { judgeCluster } from '../../../src/core/alarms/judge-cluster.js'
import { WorkWatch } from '../../../src/core/alarms/work-watch.js'
import { atMs, copying, someFacts } from './some-facts.js'

type Changes = NonNullable<Parameters<typeof someFacts>[0]>

const minuteMs = 60_000
const dayMs = 86_400_000
const periodMs = 30 * dayMs

/** Shows the watch one round each `stepMs`. Returns the last result, and the codes of the alarms of all rounds. */
function watchFor(rounds: number, changesAt: (elapsedMs: number) => Changes, stepMs = minuteMs) {
  const clock = vi.spyOn(performance, 'now')
  onTestFinished(() => clock.mockRestore())
  const watch = new WorkWatch()
  const results = Array.from({ length: rounds + 1 }, (_, round) => {
    clock.mockReturnValue(round * stepMs)
    return watch.note(someFacts({ atMs: atMs + round * stepMs, ...changesAt(round * stepMs) }))
  })
  const { work, alarms: workAlarms } = results.at(-1)!
  const codes = [...new Set(results.flatMap(({ alarms }) => alarms.map(({ code }) => code)))]
  return { work, codes, alarms: judgeCluster(someFacts({ workAlarms })).alarms }
}

/** Each has 1,000 to do. */
const kinds: Record<string, (done: number, elapsedMs: number) => Changes> = {
  repair: (done, ms) => ({
    repairs: new Map([['1', { ...copying, done, restMs: undefined, updatedAtMs: atMs + ms }]]),
  }),
  'name-index': (done) => ({
    nodes: { 1: { indexBuilds: [{ kind: 'name-index', progress: done / 1_000 }] } },
  }),
  backup: (doneBytes, ms) => ({
    backups: [{ target: '/backup', progress: { doneBytes, totalBytes: 1_000, atMs: atMs + ms } }],
  }),
}

test.each(Object.entries(kinds))(
  '%s shows its end, and raises an alarm only while it stands still',
  (kind, at) => {
    expect(watchFor(100, (ms) => at(ms / minuteMs, ms))).toMatchObject({
      work: [{ kind, progress: 0.1, endsAtMs: atMs + 1_000 * minuteMs }],
      codes: [],
    })
    expect(watchFor(100, (ms) => at(Math.floor(ms / minuteMs / 29), ms)).codes).toEqual([])
    expect(watchFor(100, (ms) => at(1_000, ms))).toMatchObject({ work: [], codes: [] })
    // This process was paused twice, for a day.
    expect(watchFor(2, (ms) => at(7, ms), dayMs).codes).toEqual([])

    const stalled = watchFor(30, (ms) => at(7, ms))
    expect(stalled.work[0]?.endsAtMs).toBeUndefined()
    expect(stalled.alarms).toMatchObject([
      { code: 'JOB_FAILING', job: kind, remedy: expect.stringContaining('dmesg') as unknown },
    ])
    expect(watchFor(40, (ms) => at(ms < 40 * minuteMs ? 7 : 8, ms)).alarms).toEqual([])
  },
)

test.each(['repair', 'backup'])('the record of a %s whose process has ended is not shown as work', (kind) => {
  expect(watchFor(60, () => kinds[kind]!(7, 0))).toMatchObject({ work: [], codes: [] })
})

/** A pass that has covered a tenth, and continues at a speed at which a whole pass takes `passDays`. */
function scrubbing({ ageDays = 0, passDays = 0, totalBytes = 1e13 }) {
  return (elapsedMs: number): Changes => {
    const progress = 0.1 + elapsedMs / (passDays * dayMs)
    const startedAtMs = atMs - ageDays * dayMs
    return {
      nodes: {
        1: { scrub: { startedAtMs, progress, readBytes: progress * totalBytes, periodMs, totalBytes } },
      },
    }
  }
}

test('a scrub that is too slow for its period raises an alarm after six hours, and shows its real end', () => {
  const slow = scrubbing({ ageDays: 8, passDays: 80 })
  expect(watchFor(359, slow).codes).toEqual([])
  const { work, alarms } = watchFor(360, slow)
  expect(alarms).toMatchObject([
    { code: 'SCRUB_LATE', node: '1', remedy: expect.stringContaining('--scrub-days') as unknown },
  ])
  expect(alarms[0]?.message).toMatch(/period of 30 days: .* takes 80 days/)
  expect((work[0]!.endsAtMs! - atMs) / dayMs).toBeCloseTo(72, 0)
})

test.each([
  ['is on schedule', { ageDays: 3, passDays: 30 }, 27],
  ['is slow for a few hours', { ageDays: 3, passDays: 300 }, 27],
  ['catches up after a downtime or a jump of the clock', { ageDays: 400, passDays: 10 }, 9],
  ['rests because its store is small', { ageDays: 20, passDays: Infinity, totalBytes: 1e7 }, 10],
])('a scrub that %s raises no alarm', (_, scrub, daysLeft) => {
  const { work, codes } = watchFor(500, scrubbing(scrub))
  expect(codes).toEqual([])
  expect((work[0]!.endsAtMs! - atMs) / dayMs).toBeCloseTo(daysLeft, 0)
})
