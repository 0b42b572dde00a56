import type { ClusterSnapshot, Setup } from '@backpack/cluster-model'
import { formatVersion, msOfVersion } from '@backpack/protocol'
import { silentLog } from '@backpack/system'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { expect, onTestFinished, test } from 'vitest'
import { ClusterClock } from '../../../src/core/clock/cluster-clock.js'
import { VersionClock } from '../../../src/core/clock/version-clock.js'
import { resolveLimits } from '../../../src/core/limits.js'
import { advanceClock } from '../../helpers/advance-clock.js'

const limits = resolveLimits({})
const hourMs = 3_600_000
const versionAt = (ms: number) => formatVersion((BigInt(ms) << 16n) | 0xffffn)

/** One shard whose stores' clocks are this far ahead. Undefined: the store is unreachable. */
function clockWith(
  aheadMs: readonly (number | undefined)[],
  setup: Setup = 'daemons',
  own: readonly object[] = [],
) {
  const nodes = aheadMs.map((_, at) => ({ id: String(at), ...own[at] }))
  const model = {
    setup,
    servers: new Map(nodes.map((node) => [node.id, node])),
    shards: new Map([['1', { nodes }]]),
  }
  const watch = { snapshot: model as unknown as ClusterSnapshot }
  const poll = () => {
    for (const [at, ms] of aheadMs.entries()) {
      const fromMs = performance.now()
      if (ms !== undefined)
        clock.note(String(at), { fromMs, clockMs: Date.now() + ms, toMs: performance.now() })
    }
    return Promise.resolve()
  }
  const clock = new ClusterClock({ watch, limits, poll })
  return { clock, watch }
}

/** Returns a function that starts the version clock of one more coordinator. Its time is `time.nowMs` plus `aheadMs`. */
async function versionClocks(time: { nowMs: number }) {
  const { tree } = await LocalCluster.start({ shards: { 1: ['1'] } })
  return (aheadMs = 0) => {
    const clock = { nowMs: () => time.nowMs + aheadMs, settle: () => undefined }
    const { watch } = clockWith([0])
    const versions = new VersionClock({
      clock,
      tree,
      watch,
      health: { isUp: () => true },
      limits,
      log: silentLog,
    })
    onTestFinished(() => versions.close())
    return versions
  }
}

test.each([
  [[0], true, 0],
  [[0, hourMs], true, 0],
  [[0, undefined], true, 0],
  [[undefined], false, 0],
  [[0, undefined, undefined], false, 0],
  [[hourMs, hourMs], false, 1],
  [[-hourMs, -hourMs, 0, -hourMs], false, -1],
  [[hourMs], false, 0],
  [[-hourMs], false, -1],
  [[-10_000 * hourMs], false, 0],
])(
  'with stores that are %j ms ahead, agreement is %s and the time is %i h ahead',
  async (ms, agrees, hours) => {
    const { clock } = clockWith(ms)
    expect(await clock.confirm()).toBe(agrees)
    expect(Math.round((clock.nowMs() - Date.now()) / hourMs) + 0).toBe(hours)
  },
)

test('a jump ends the agreement until the stores confirm it, which those of a one-process server cannot', async () => {
  const clocks = [clockWith([0]).clock, clockWith([0], 'server', [{ localDirectory: 'store-1' }]).clock]
  for (const clock of clocks) expect(await clock.confirm()).toBe(true)
  advanceClock(hourMs)
  expect(clocks.map(({ agrees }) => agrees)).toEqual([false, false])
  expect(await Promise.all(clocks.map((clock) => clock.confirm()))).toEqual([true, false])
})

test('versions are sixteen hex digits of the time, and hundreds of ascending ones fit into a millisecond', async () => {
  const nowMs = Date.now()
  const versions = (await versionClocks({ nowMs }))()
  let last = ''
  for (let count = 0; count < 500; count++) {
    const version = await versions.next()
    expect(version).toMatch(/^[0-9a-f]{16}$/)
    expect([version > last, msOfVersion(version)]).toEqual([true, nowMs])
    last = version
  }
})

test.each([0, 30_000, 10_000 * hourMs])('a version exceeds a present one that is %i ms ahead', async (ms) => {
  const nowMs = Date.now()
  const versions = (await versionClocks({ nowMs }))()
  const present = versionAt(nowMs + ms)
  expect((await versions.next(present)) > present).toBe(true)
  expect(msOfVersion(await versions.next())).toBeLessThan(nowMs + hourMs)
})

test('coordinators that are ahead of the time still order their writes by it, until it has caught up', async () => {
  const time = { nowMs: Date.now() }
  const start = await versionClocks(time)
  const one = start()
  let last = await one.next(versionAt(time.nowMs + 60_000))
  const other = start()
  for (const versions of [other, one, one, one, other]) {
    time.nowMs += 4
    const version = await versions.next()
    expect(version > last).toBe(true)
    last = version
  }
  time.nowMs += 121_000
  expect(msOfVersion(await one.next())).toBe(time.nowMs)
})

test('coordinators whose times differ do not keep raising each other', async () => {
  const time = { nowMs: Date.now() }
  const start = await versionClocks(time)
  const [right, ahead] = [start(), start(60_000)]
  for (let round = 0; round < 5; round++) {
    time.nowMs += 3_000
    const version = await ahead.next()
    expect(msOfVersion(version)).toBeLessThan(time.nowMs + 61_000)
    right.observe([msOfVersion(version)])
    expect((await right.next()) > version).toBe(true)
    // Time for the watch of the other one.
    await start().next()
  }
})

test('a member has one vote, so its own disks do not confirm a wrong clock', async () => {
  const own = { localDirectory: '/mnt/a', machine: { id: 'one' } }
  const withOther = (aheadMs: number | undefined) =>
    clockWith([0, 0, aheadMs], 'member', [own, own, { machine: { id: 'two' } }]).clock
  const [wrong, alone, right] = [withOther(-hourMs), withOther(undefined), withOther(0)]
  expect([await wrong.confirm(), await alone.confirm(), await right.confirm()]).toEqual([false, false, true])
  expect(Date.now() - wrong.nowMs()).toBeGreaterThan(hourMs - 1_000)
})
