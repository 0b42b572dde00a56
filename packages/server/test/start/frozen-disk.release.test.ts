// @module-tag linux
// @module-tag redis
// @module-tag zookeeper
import { freePorts } from '@backpack/test-cluster/servers/free-port'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { canMount, mountFreezableDisk } from '@backpack/test-cluster/small-disk'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import { clusterOn, secret } from '../member/machines.js'
import { expectServiceWhileFrozen, shortLimits, watchedServer } from './frozen-disk.js'

const servers = sharedServers({ redis: 1 })

async function memberWords(): Promise<string[]> {
  const address = ['--advertise', '127.0.0.1', '--store-port', String(await freePorts(3))]
  return [...clusterOn(servers).words, ...address, '--disk', temporaryDirectory()]
}

describe.skipIf(!canMount())('a frozen data directory stops no read, and is reported', () => {
  test('with workers and the default limits', () =>
    expectServiceWhileFrozen(mountFreezableDisk(), ['--workers', '2']))

  test('with the photos on other disks', () => {
    const disks = ['--disk', temporaryDirectory(), '--disk', temporaryDirectory()]
    return expectServiceWhileFrozen(mountFreezableDisk(), disks, shortLimits)
  })

  test('on a member', async () => {
    const env = { ...shortLimits, BACKPACK_CLUSTER_SECRET: secret }
    await expectServiceWhileFrozen(mountFreezableDisk(), await memberWords(), env)
  })
})

test.skipIf(!canMount())(
  'a member serves reads if its data directory freezes while it saves the configuration',
  async () => {
    const disk = mountFreezableDisk()
    const env = { BACKPACK_CLUSTER_SECRET: secret }
    const { signed } = await watchedServer(join(disk.path, 'data'), await memberWords(), env)
    expect(await signed.status('PUT', '/photos/cat', 'a cat')).toBe(200)
    for (let round = 0; round < 80; round++) {
      const edit = signed.status('PUT', `/bucket-${round}`).catch(String)
      // Each round freezes the disk at another step of the save.
      await sleep(round)
      await disk.freeze()
      for (let reads = 0; reads < 10; reads++) {
        const signal = AbortSignal.timeout(20_000)
        const response = await signed.request('GET', '/photos/cat', undefined, { signal })
        expect(await response.text()).toBe('a cat')
      }
      await disk.thaw()
      expect(await edit).toBe(200)
    }
  },
)
