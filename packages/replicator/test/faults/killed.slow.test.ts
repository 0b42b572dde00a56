// If a replicator is killed at any point, another one completes all its unfinished work.
// @module-tag redis
// @module-tag zookeeper
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { expect, test } from 'vitest'
import { faultCount, fullFaults } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'

const servers = sharedServers({ redis: 2 })

test('SIGKILL in the middle of copies: all tasks complete after a restart, and nothing is stored twice', async () => {
  const random = printedRandom('killed replicator')
  const rounds = faultCount('kills', { short: 2, full: 30 })
  const cluster = await LocalCluster.start({
    ...servers,
    shards: { '1': ['1', '2', '3'] },
    queueLimits: fullFaults ? {} : { laterServerMs: 500 },
  })
  const perRound = fullFaults ? 100 : 30
  const names: string[] = []
  let totalBytes = 0
  for (let round = 0; round < rounds; round++) {
    const daemon = await cluster.startDaemon('8')
    const killAfter = random.between(1, perRound - 10)
    for (let at = 0; at < perRound; at++) {
      const data = patternBytes(random.between(1, 30_000), at)
      totalBytes += data.length
      names.push(`blob-${round}-${at}`)
      await cluster.upload(`blob-${round}-${at}`, data, { to: ['2', '3'] })
      if (at === killAfter) daemon.kill('SIGKILL')
    }
    await daemon.ended()
  }
  // A pause ends the leases on a target, which otherwise last half a minute.
  if (!fullFaults) for (const id of ['2', '3']) await cluster.queue.pauseTarget(id, 1)
  await cluster.startDaemon()
  // Leases of the killed replicators expire first; a queue server's later turn may come after them.
  await cluster.drained(150_000)
  expect(await cluster.queue.figures()).toMatchObject({ parked: 0, total: 0 })
  for (const name of names) {
    const [first, ...copies] = await Promise.all(['1', '2', '3'].map((id) => cluster.read(id, name)))
    expect(first).toBeDefined()
    expect(copies, name).toEqual([first, first])
  }
  // A needle needs less than 128 bytes in addition to its data.
  expect(await cluster.usedBytes('2')).toBeLessThan(totalBytes + names.length * 128 + 64 * 1024)
}, 600_000)
