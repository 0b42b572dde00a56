// @module-tag redis
// @module-tag zookeeper
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { TestServer } from '@backpack/test-cluster/test-server'
import { expect, test } from 'vitest'
import type { TrafficReport } from '../../../console/src/server/responses.js'

const servers = sharedServers({ redis: 2 })

test('the traffic survives a migration, and a cluster names the machines that are missing from it', async () => {
  const one = await new TestServer({ args: ['--reserve-bytes=0'] }).start()
  const expectTraffic = (requests: number, missing = 0) =>
    expect
      .poll(async () => (await (await fetch(`${one.url}/-/ui/traffic`)).json()) as TrafficReport)
      .toMatchObject({
        buckets: [{ name: 'photos', requests, storedBytes: 4 }],
        machines: { counted: { length: 2 - missing }, missing: { length: missing } },
      })
  await one.write('cat', 'meow')
  await (await one.migrate(servers)).start()
  const two = await (await one.newMember()).start()
  for (const machine of [one, two, two]) await machine.read('cat')
  await expectTraffic(4)
  await two.stop()
  await expectTraffic(2, 1)
  await two.start()
  await expectTraffic(4)
})
