// Placement under steady uploads: shards whose node is slow or fails are avoided, and regain their share when it
// recovers; soft and hard limits of free space, with stores that really fill up. The long form uploads in real
// time. The short form has a simulated clock, so that the speed of the machine does not matter.
import { StoreNode } from '@backpack/test-cluster/store-node'
import { codeOf } from '@backpack/protocol'
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { randomBytes, randomUUID } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { fullFaults } from '@backpack/test-cluster/fault-count'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { until } from '@backpack/test-cluster/until'
import type { Coordinator } from '../../src/coordinator.js'
import { delayingProxy, refusingProxy, type SickProxy } from '../helpers/sick-proxies.js'

const photoBytes = 8_000
/** The maximum overhead of a blob in a store. */
const needleBytesMax = 512
const delayMs = 200
/** The guarantee on an otherwise idle machine; the long form checks it. */
const leftWithinMs = 15_000
const backWithinMs = 60_000
/** A share is measured over this many first copies on a healthy shard, within a limited time. */
const countedMin = fullFaults ? 150 : 40
/** The same while shards are faulty: enough to span all probes of whether they have recovered. */
const sickMin = fullFaults ? 5_000 : 100
/** The simulated time between two uploads. */
const stepMs = 200
const rounds = fullFaults ? 3 : 1
const limitMs = rounds * 600_000

/** Uploads steadily until the healthy shard has `healthyMin` first copies. Returns the first copies by shard. */
async function countUploads(coordinator: Coordinator, healthyMin: number): Promise<Map<string, number>> {
  const counts = new Map<string, number>()
  const upload = async () => {
    while ((counts.get('1') ?? 0) < healthyMin) {
      const { shardId } = await coordinator.put(`steady/${randomUUID()}`, randomBytes(photoBytes))
      counts.set(shardId, (counts.get(shardId) ?? 0) + 1)
      if (fullFaults) await setTimeout(20)
      else vi.advanceTimersByTime(stepMs)
    }
  }
  await Promise.all(Array.from({ length: fullFaults ? 4 : 1 }, upload))
  return counts
}

/** The first copies of each shard, relative to the healthy shard. */
async function parts(
  coordinator: Coordinator,
  healthyMin = countedMin,
): Promise<{ slow: number; failing: number; shown: string }> {
  const counts = await countUploads(coordinator, healthyMin)
  const [healthy, slow, failing] = ['1', '2', '3'].map((id) => counts.get(id) ?? 0) as [
    number,
    number,
    number,
  ]
  const shown = `healthy ${healthy}, slow ${slow}, failing ${failing}`
  return { slow: slow / healthy, failing: failing / healthy, shown }
}

test.each([1, 2])(
  'shards with %i node(s), one slow and one failing, are avoided and regain their share',
  { timeout: limitMs },
  async (nodesPerShard) => {
    const { coordinator, slow, failing } = await sickCluster(nodesPerShard)
    await untilParts(coordinator, ({ slow, failing }) => slow > 0.5 && failing > 0.5, 'all are well at first')
    for (let round = 1; round <= rounds; round++) {
      for (const proxy of [slow, failing]) proxy.setSick(true)
      const left = await untilParts(
        coordinator,
        ({ slow, failing }) => slow < 0.1 && failing < 0.1,
        'both are left',
      )
      // The median: a stall of this process makes the healthy shard look slow for a moment.
      const samples = [
        await parts(coordinator, sickMin),
        await parts(coordinator, sickMin),
        await parts(coordinator, sickMin),
      ]
      const stillLeft = samples.sort(
        (one, other) => Math.max(one.slow, one.failing) - Math.max(other.slow, other.failing),
      )[1]!
      for (const proxy of [slow, failing]) proxy.setSick(false)
      const back = await untilParts(
        coordinator,
        ({ slow, failing }) => slow > 0.5 && failing > 0.5,
        'both are back',
      )
      console.log(
        `${nodesPerShard} node(s) a shard, round ${round}: left after ${show(left.tookMs)} (${left.shown}; then ${stillLeft.shown}), ` +
          `back after ${show(back.tookMs)} (${back.shown})`,
      )
      expect(Math.max(stillLeft.slow, stillLeft.failing)).toBeLessThan(0.1)
      if (!fullFaults) continue
      expect(left.tookMs).toBeLessThanOrEqual(leftWithinMs)
      expect(back.tookMs).toBeLessThanOrEqual(backWithinMs)
    }
  },
)

/** Counts repeatedly; returns the time from the call to the end of the first count that meets the condition. */
async function untilParts(
  coordinator: Coordinator,
  holds: (parts: { slow: number; failing: number }) => boolean,
  what: string,
): Promise<{ tookMs: number; shown: string }> {
  const startedAtMs = performance.now()
  for (;;) {
    const counted = await parts(coordinator)
    const tookMs = performance.now() - startedAtMs
    if (holds(counted)) return { tookMs, shown: counted.shown }
    if (tookMs > limitMs) throw new Error(`Waited in vain until ${what} (last: ${counted.shown})`)
  }
}

function show(tookMs: number): string {
  return `${(tookMs / 1000).toFixed(1)} s`
}

/** Shard 1 is healthy; the first node of shard 2 can be made slow, that of shard 3 made to fail. */
async function sickCluster(nodesPerShard: number) {
  if (!fullFaults) {
    vi.useFakeTimers({ toFake: ['performance'] })
    onTestFinished(() => void vi.useRealTimers())
  }
  const slowNode = await StoreNode.start({ id: '21' })
  const slow = await (fullFaults ? delayingProxy(slowNode.url, delayMs) : clockAdvancingProxy(slowNode))
  const random = new SeededRandom(1)
  const failing = await refusingProxy((await StoreNode.start({ id: '31' })).url)
  const { coordinator } = await smallCluster({
    nodesPerShard: [nodesPerShard, nodesPerShard, nodesPerShard],
    otherNodes: { 21: slow.url, 31: failing.url },
    limits: fullFaults ? { probeFailedEveryMs: 1_000 } : {},
    options: { random: () => random.next() },
  })
  return { coordinator, slow, failing }
}

/** While it is slow, each upload through it takes `delayMs` of simulated time. */
async function clockAdvancingProxy({ port }: StoreNode): Promise<SickProxy> {
  let isSick = false
  const { url } = await TcpProxy.start(
    () => port,
    (client, store) => {
      client.on('data', (data: Buffer) => {
        if (isSick && /^(?:PUT|POST) \//.test(data.toString('latin1', 0, 6))) vi.advanceTimersByTime(delayMs)
      })
      client.pipe(store).pipe(client)
    },
  )
  return { url, setSick: (value) => (isSick = value) }
}

test('a shard below the soft limit is written only when nothing better exists, one below the hard limit never', {
  timeout: limitMs,
}, async () => {
  const capacityBytes = 4 * 1024 * 1024
  const freeSpaceLimits = { soft: 0.2, hard: 0.15 }
  const cluster = await smallCluster({
    nodesPerShard: [1, 2, 1],
    capacityBytes,
    options: { freeSpaceLimits: () => freeSpaceLimits },
  })
  const usedOf = async (id: string) => (await cluster.node(id).store.stats()).usedBytes
  // 40 % free, 18 %, and 14 %.
  for (const [id, free] of Object.entries({ 11: 0.4, 22: 0.18, 31: 0.14 })) {
    const body = randomBytes((1 - free) * capacityBytes - (await usedOf(id)) - needleBytesMax)
    await cluster.node(id).store.put('filling', body)
  }
  await until(
    () =>
      ['1', '2', '3'].every(
        (id) => cluster.coordinator.snapshot.shards.get(id)!.currentBytes > capacityBytes / 2,
      ),
    'the sizes are published',
  )
  const before = await Promise.all(['11', '21', '22', '31'].map(usedOf))
  const got: string[] = []
  let refused: unknown
  let number = 0
  const worker = async () => {
    while (refused === undefined) {
      try {
        got.push(
          (await cluster.coordinator.put(`fill/${number++}`, randomBytes(photoBytes), { copies: 1 })).shardId,
        )
      } catch (error) {
        refused = error
      }
    }
  }
  await Promise.all(Array.from({ length: 4 }, worker))
  const used = await Promise.all(['11', '21', '22', '31'].map(usedOf))
  const free = used.map((bytes) => `${((1 - bytes / capacityBytes) * 100).toFixed(2)} %`)
  const first = got.indexOf('2')
  console.log(
    `${got.length} uploads until nothing fits; shard 2, below soft, got ${got.filter((id) => id === '2').length}, the first as number ${first}; ` +
      `free at the end: ${free.join(', ')}`,
  )
  expect(codeOf(refused)).toBe('OUT_OF_SPACE')
  expect(used[3]).toBe(before[3])
  const softBytes = (0.4 - freeSpaceLimits.soft) * capacityBytes
  expect(first).toBeGreaterThanOrEqual(Math.floor(softBytes / (photoBytes + 2 * needleBytesMax)) - 4)
  for (const bytes of used.slice(0, 3)) {
    expect(1 - bytes / capacityBytes).toBeGreaterThan(freeSpaceLimits.hard - needleBytesMax / capacityBytes)
  }
})
