// Every task completes, whatever the network does to its connections.
import { hashOf, LocalCluster } from '@backpack/test-cluster/local-cluster'
import type { NetworkFaults } from '@backpack/test-cluster/fault-proxy'
import { expect, test } from 'vitest'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom, type SeededRandom } from '@backpack/test-cluster/seeded-random'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'

const ids = ['1', '2', '3']

/** Every connection is cut sooner or later: a third at its beginning, a third late enough for the largest blob. */
function storm(random: SeededRandom): NetworkFaults {
  const ranges = [
    { least: 1, most: 2_000 },
    { least: 2_000, most: 200_000 },
    { least: 2_000_000, most: 6_000_000 },
  ]
  return {
    cutAfterBytes: () => {
      const { least, most } = random.pick(ranges)
      return random.between(least, most)
    },
  }
}

test('all tasks succeed over a network that cuts connections at random', async () => {
  const random = printedRandom('flaky network')
  const count = faultCount('tasks over a flaky network', { short: 200, full: 10_000 })
  const cluster = await LocalCluster.start({
    shards: { '1': ids },
    proxied: ids,
    store: { durability: 'os' },
    // A large blob may need dozens of attempts before a connection lasts long enough.
    queueLimits: { backoffMostMs: 200 },
  })
  const blobs = Array.from({ length: count / 2 }, (_, at) => ({
    name: `blob ${at}`,
    data: patternBytes(at % 100 === 0 ? random.between(1_000_000, 1_500_000) : random.between(1, 20_000), at),
  }))
  const waiting = [...blobs]
  const upload = async () => {
    for (let blob = waiting.pop(); blob !== undefined; blob = waiting.pop()) {
      await cluster.upload(blob.name, blob.data, { to: ['2', '3'] })
    }
  }
  await Promise.all(Array.from({ length: 16 }, upload))
  for (const id of ids) cluster.proxy(id).faults = storm(random)
  const replicator = await cluster.replicate({
    // Cuts alone may fail a large blob more often than a task is tried by default.
    limits: { probeEveryMs: 100, pauseMsMin: 100, pauseMsMax: 400, pollMsMax: 100, attemptsMax: 1_000 },
  })
  await cluster.drained()
  const stats = await replicator.stats()
  console.log(`copied ${stats.copied}, failed attempts ${stats.failed}, closed ${stats.closed}`)
  expect(stats).toMatchObject({ parked: 0, queue: { parked: 0 } })
  expect(stats.failed).toBeGreaterThan(count / 100)
  for (const { name, data } of blobs) {
    for (const id of ['2', '3']) {
      const copy = await cluster.read(id, name)
      if (copy === undefined || copy === 'deleted' || copy.hash !== hashOf(data)) {
        throw new Error(`${name} at ${id} is not what was uploaded`)
      }
    }
  }
})
