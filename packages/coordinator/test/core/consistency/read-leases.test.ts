import type { ClusterWatch, ServerNode, Shard } from '@backpack/cluster-model'
import { leaseGroupCount } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import { expect, test, vi } from 'vitest'
import { ReadLeases } from '../../../src/core/consistency/read-leases.js'
import { NodeHealth } from '../../../src/core/nodes/node-health.js'

test.each(['a newer model', 'another URL'])('a lease spares no query of a node with %s', async (change) => {
  let nowMs = 1_000
  using _ = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  const nodes = ['11', '12'].map((id) => ({ id, url: `http://${id}.test` }) as ServerNode)
  const shards = [{ id: '1', nodes } as unknown as Shard]
  const sums = Array.from({ length: leaseGroupCount }, () => 0)
  const model = { current: 7 }
  const leases = new ReadLeases({
    health: new NodeHealth(),
    watch: { snapshot: { shards: new Map() } } as unknown as ClusterWatch,
    nodes: {
      post: () => Promise.resolve({ disk: { waitMs: 0, stalledMs: 0 }, cursor: 1, sums, model: 7 }),
      getJson: vi.fn(),
    },
    limits: { confirmedNamesMax: 10 },
    model,
  })
  const confirmedVersion = () => leases.confirmedVersion('a', shards, nodes[0] as ServerNode)
  await until(() => {
    nowMs += 2
    leases.confirm('a', 'version', nowMs)
    return leases.areInSync('a', shards, 'renew') && confirmedVersion() === 'version'
  }, 'the leases are held')

  if (change === 'a newer model') model.current = 6
  else nodes[1] = { id: '12', url: 'http://replacement.test' } as ServerNode
  expect(leases.areInSync('a', shards, 'keep')).toBe(false)
  expect(confirmedVersion()).toBeUndefined()
})
