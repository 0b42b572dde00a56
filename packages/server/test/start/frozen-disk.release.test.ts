// @module-tag linux
// @module-tag redis
// @module-tag zookeeper
import { freePorts } from '@backpack/test-cluster/servers/free-port'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { canMount, mountFreezableDisk } from '@backpack/test-cluster/small-disk'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { describe, test } from 'vitest'
import { clusterOn, secret } from '../member/machines.js'
import { expectServiceWhileFrozen, shortLimits } from './frozen-disk.js'

const servers = sharedServers({ redis: 1 })

describe.skipIf(!canMount())('a frozen data directory stops no read, and is reported', () => {
  test('with workers and the default limits', () =>
    expectServiceWhileFrozen(mountFreezableDisk(), ['--workers', '2']))

  test('with the photos on other disks', () => {
    const disks = ['--disk', temporaryDirectory(), '--disk', temporaryDirectory()]
    return expectServiceWhileFrozen(mountFreezableDisk(), disks, shortLimits)
  })

  test('on a member', async () => {
    const own = [
      '--advertise',
      '127.0.0.1',
      '--store-port',
      String(await freePorts(3)),
      '--disk',
      temporaryDirectory(),
    ]
    const env = { ...shortLimits, BACKPACK_CLUSTER_SECRET: secret }
    await expectServiceWhileFrozen(mountFreezableDisk(), [...clusterOn(servers).words, ...own], env)
  })
})
