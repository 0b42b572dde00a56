import { expect, test } from 'vitest'
import { LocalCluster } from '../../src/helpers/local-cluster.js'
import { coordinate, patientLimits } from '../../src/helpers/small-cluster.js'
import { untilSettled } from '../../src/helpers/until-settled.js'

test('after the wait, a wiped store has its photos again, and the coordinator knows its new UUID', async () => {
  const cluster = await LocalCluster.start()
  const coordinator = await coordinate(cluster, { limits: { ...patientLimits, sizesEveryMs: 100 } })
  await cluster.replicate({ repairEveryMs: 86_400_000 })
  const running = { tree: cluster.tree, queue: cluster.queue, coordinator }
  const wiped = cluster.store('2')
  await cluster.upload('cat', Buffer.from('meow'))
  await untilSettled(running)
  expect(String(await wiped.read('cat'))).toBe('meow')

  await wiped.restartEmpty()
  await untilSettled(running)
  expect(String(await wiped.read('cat'))).toBe('meow')
  expect(coordinator.snapshot.servers.get('2')?.storeUuid).toBe(wiped.store.uuid)
})
