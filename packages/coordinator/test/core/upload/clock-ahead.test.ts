// Photos that were stored while all clocks ran ahead, after the clocks were corrected.
import { dueTasks, smallCluster } from '@backpack/test-cluster/small-cluster'
import { expect, onTestFinished, test, vi } from 'vitest'
import { send } from '@backpack/test-cluster/http-request'

const dayMs = 24 * 3_600_000

/** Runs `work` with all clocks of this process ahead. Timers are not affected. */
async function withClocksAhead<T>(work: () => Promise<T>): Promise<T> {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 30 * dayMs })
  onTestFinished(() => void vi.useRealTimers())
  try {
    return await work()
  } finally {
    vi.useRealTimers()
  }
}

test('a photo from a clock that ran ahead can be overwritten and deleted', async () => {
  const cluster = await smallCluster({ nodesPerShard: [2] })
  const { coordinator, port } = cluster
  await withClocksAhead(() => coordinator.put('cat.jpg', Buffer.from('old'), { copies: 2 }))
  const overwrite = await send(port, 'PUT', '/cat.jpg', {
    body: 'new',
    headers: { 'X-Backpack-Shard': '1', 'X-Backpack-Copies': '2' },
  })
  expect(overwrite.status).toBe(200)
  for (const { store } of cluster.nodes.values())
    expect((await store.get('cat.jpg'))?.data.toString()).toBe('new')
  expect((await send(port, 'DELETE', '/1:cat.jpg')).status).toBe(204)
  expect((await send(port, 'GET', '/1:cat.jpg')).status).toBe(410)
  expect((await dueTasks(cluster.queue)).filter(({ task }) => task.op === 'delete')).toEqual([])
})
