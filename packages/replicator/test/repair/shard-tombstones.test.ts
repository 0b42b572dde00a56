// The combined tombstone state that the nodes of a shard report.
import { storeStats } from '@backpack/test-cluster/store-stats'
import { ClusterError } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { queryTombstones } from '../../src/repair/shard-tombstones.js'

const dayMs = 86_400_000

/** A stats response for each node, or an error. */
function query(responses: readonly object[]) {
  const nodes = responses.map((_, at) => ({ id: String(at), host: 'h', port: 1, url: 'http://h:1' }))
  const getJson = async ({ id }: { id: string }) => {
    const response = responses[Number(id)]
    if (response instanceof Error) throw response
    return storeStats(response)
  }
  const { signal } = new AbortController()
  return queryTombstones(nodes, { nodes: { getJson }, keepTombstonesMs: 10 * dayMs, signal })
}

test('the latest time and the slowest clock count', async () => {
  const nowMs = Date.now()
  const said = await query([
    { tombstonesSafeBeforeMs: 5, standalone: false, passedMs: nowMs - dayMs },
    { tombstonesSafeBeforeMs: 7, standalone: false, passedMs: nowMs + 30 * dayMs },
  ])
  expect(said).toMatchObject({ droppedBeforeMs: 7, clockMs: nowMs - dayMs })
  expect(said.obstacle).toBeUndefined()
  expect(said.outdated.size).toBe(0)
})

test('a node is outdated when it may lack deletions that others have forgotten', async () => {
  const times = [0, 20 * dayMs, 10 * dayMs, 9 * dayMs]
  const { outdated } = await query(times.map((tombstonesSafeBeforeMs) => ({ tombstonesSafeBeforeMs })))
  expect([...outdated]).toEqual(['0', '3'])
})

test.each([
  {
    what: 'was started as standalone',
    response: { tombstonesSafeBeforeMs: Date.now(), standalone: true },
  },
  { what: 'is unreachable', response: new ClusterError('NODE_AWAY', 'gone') },
])('a node that $what blocks dropping tombstones', async ({ what, response }) => {
  const said = await query([{ tombstonesSafeBeforeMs: 5 }, response])
  expect(said).toMatchObject({ droppedBeforeMs: 5 })
  expect(said.obstacle).toContain(`store 1 ${what}`)
})
