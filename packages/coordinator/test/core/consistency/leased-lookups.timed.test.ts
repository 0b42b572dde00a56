// A coordinator that holds leases queries one node of each shard.
import { batchHeadTarget } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { heldCluster } from './held-cluster.js'

/** `busy` has leases, and uploads to shard 2. */
async function leasedCluster() {
  const held = await heldCluster({ 1: ['11', '12'], 2: ['21', '22'] })
  const busy = await held.open({ draw: 0.999, limits: { knownPlaceMs: 0, nodeRecoveryMs: 0 } })
  let uploads = 0
  const keepBusy = () =>
    Promise.all(Array.from({ length: 24 }, () => busy.coordinator.bucket('photos').head('missing')))
  const lookupsOf = async (line: string, body?: string) => {
    await keepBusy()
    held.targets.length = 0
    await busy.ask(line, {}, body)
    return held.targets.filter((target) => target === batchHeadTarget).length
  }
  // One lookup for each shard before the write, and a fence for each node of the other shard after it.
  const untilLeased = () =>
    until(async () => (await lookupsOf(`PUT new-${uploads++}`, 'new')) === 4, 'uploads use leases')
  return { held, busy, keepBusy, lookupsOf, untilLeased }
}

test('lookups of uploads and first reads query one node of each shard, and a miss queries each node once', async () => {
  const { busy, lookupsOf, untilLeased } = await leasedCluster()
  await busy.ask('PUT a', {}, 'old')
  await untilLeased()
  await until(async () => (await lookupsOf('GET a')) <= 2, 'reads use leases')
  expect(await lookupsOf('GET missing')).toBe(4)
})

test.each(['11', '12'])(
  'a write that has missed node %s is read, and overwritten in its shard',
  async (id) => {
    const { held, busy, keepBusy, untilLeased } = await leasedCluster()
    for (const name of ['read', 'overwritten']) {
      const other = await held.open()
      if (name === 'read') await other.ask(`PUT ${name}`, {}, 'old')
      await untilLeased()
      void held.hold(id).then((release) => release('lose'))
      let isAcknowledged = false
      const writing = other.status(`PUT ${name}`, {}, 'new').finally(() => (isAcknowledged = true))
      await until(async () => (await keepBusy()).length > 0 && isAcknowledged, 'the write ends')
      expect(await writing).toBe(200)
      if (name === 'read') expect((await busy.ask('GET read')).text).toBe('new')
      else expect((await busy.coordinator.bucket('photos').put(name, Buffer.from('newer'))).shardId).toBe('1')
    }
  },
)
