// @module-tag redis
// @module-tag zookeeper
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { expect, test } from 'vitest'
import { createKeys, findDifferences, newServer } from './play-limits.js'

const cluster = sharedServers({ redis: 2 })

test('the limits of keys hold with workers, and after a restore and a takeover', async () => {
  const random = printedRandom('the requests')
  const server = await newServer('--workers=2').start()
  const keys = await createKeys(server)
  expect(await findDifferences([server], keys, random)).toEqual([])
  for (const recover of [() => server.restore(), () => server.takeOver()]) {
    const successor = await (await recover()).start()
    await successor.untilReady()
    expect(await findDifferences([successor], keys, random, 0.25)).toEqual([])
    await successor.stop()
  }
})

test('the limits of keys hold on two machines, after a migration', async () => {
  const server = await newServer().start()
  const keys = await createKeys(server)
  const machines = [await (await server.migrate(cluster)).start(), await (await server.newMember()).start()]
  for (const machine of machines) {
    await machine.untilReady()
    const unhealed = async () =>
      (await machine.status()).alarms.filter(({ code }) => /^(COPY_OUTDATED|NODE_)/.test(code))
    await expect.poll(unhealed, { interval: 1_000, timeout: 180_000 }).toEqual([])
  }
  expect(await findDifferences(machines, keys, printedRandom('the requests'))).toEqual([])
})
