// @module-tag redis
import { until } from '@backpack/test-cluster/until'
import { describe, test } from 'vitest'
import type { Claim } from '../../../src/queue/replication-queue.js'
import { copyTasks } from '../some-tasks.js'
import { testQueueContract } from '../queue-contract.js'
import { TestServers } from '../test-servers.js'

describe.each([1, 3])('with %i servers', (count) => {
  const servers = new TestServers(count)

  testQueueContract('queue on Redis', {
    async open(limits) {
      const key = servers.newKey()
      return [servers.open({ key, limits }), servers.open({ key, limits })]
    },
  })

  test('with many tasks, listeners are notified until all are claimed', async () => {
    const key = servers.newKey()
    const [queue, ...others] = [1, 2, 3].map(() => servers.open({ key }))
    const claims: Claim[] = []
    const calls: Promise<unknown>[] = []
    const ends = others.map((other) =>
      other.onTask(() => {
        calls.push(other.claim({ limit: 2, leaseMs: 60_000 }).then((some) => claims.push(...some)))
      }),
    )
    await queue?.push(copyTasks(20))
    await until(() => claims.length === 20, 'all are claimed')
    // The last full claim sends one more wake-up signal. The call that follows must finish before the servers stop.
    for (const end of ends) end()
    await Promise.all(calls)
  })
})
