// @module-tag redis
// @module-tag zookeeper
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { schedulesOf } from '../../src/backup/schedule-arguments.js'
import { clusterOn } from './machines.js'

const servers = sharedServers({ redis: 2 })

test('removing the only machine with backups or alerts warns that they end', async () => {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  const withUrls = (...secrets: string[]) => ({ format: 1, options: [], secrets }) as const
  const backupTo = join(two.root, 'backup')
  await one.start({ startOptions: withUrls('BACKPACK_HEARTBEAT_URL') })
  await two.start({
    startOptions: withUrls('BACKPACK_HEARTBEAT_URL', 'BACKPACK_ALERT_URL'),
    backups: await schedulesOf({ backupTo }, two.directory, new AbortController().signal),
  })
  await two.stop()
  for (const more of [['--dry-run'], []]) {
    const { code, stderr } = await one.run('machine', 'remove', 'localhost', '--force', ...more)
    expect(stderr).toContain(`The backups of localhost to ${backupTo} end. No other machine`)
    expect(stderr).toContain('Only localhost has --alert-url')
    expect(stderr).not.toContain('--heartbeat-url')
    expect(code).toBe(0)
  }
})
