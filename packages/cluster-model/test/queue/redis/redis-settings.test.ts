// A queue Redis server whose settings can lose tasks is still used, but the recommended settings are logged.
// @module-tag redis
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import { expect, onTestFinished, test } from 'vitest'
import { RedisQueue } from '../../../src/queue/redis/redis-queue.js'
import { copyTask } from '../some-tasks.js'
import { patientMs } from '../test-servers.js'

/** The warnings of a queue on a server with these arguments, after its first task. */
async function warningsWith(...args: string[]): Promise<string[]> {
  const redis = await RedisProcess.start({ args })
  onTestFinished(() => redis.close())
  const warnings: string[] = []
  const log = { info: () => undefined, warn: (_: object, message: string) => void warnings.push(message) }
  const servers = [{ host: '127.0.0.1', port: redis.port }]
  const queue = RedisQueue.open({ key: 'queue', servers, log, commandTimeoutMs: patientMs })
  onTestFinished(() => queue.close())
  // The settings are requested on connect, and responses on a connection arrive in order.
  for (let count = 0; count < 5; count++) await queue.push([copyTask(count)])
  return warnings
}

test('eviction and an unsynced file each cause a warning with the recommended setting', async () => {
  const evicting = ['--maxmemory', '100mb', '--maxmemory-policy', 'allkeys-lru']
  const [warning, ...more] = await warningsWith(
    ...evicting,
    '--appendonly',
    'no',
    '--appendfsync',
    'everysec',
  )
  expect(warning).toContain(
    'set maxmemory-policy noeviction, appendonly yes, appendfsync always with CONFIG SET',
  )
  expect(more).toEqual([])
})

test('a server that does not reveal its settings is used without a warning', async () => {
  const silent = ['--rename-command', 'CONFIG', '']
  expect(await warningsWith(...silent, '--appendfsync', 'everysec')).toEqual([])
})

test('the documented settings, and eviction of expiring keys only, are accepted', async () => {
  expect(await warningsWith()).toEqual([])
  expect(await warningsWith('--maxmemory', '100mb', '--maxmemory-policy', 'volatile-lru')).toEqual([])
})

test.each([
  ['no', 'purged'],
  ['yes', 'has disabled BGREWRITEAOF'],
])('a purge without BGREWRITEAOF, and with appendonly %s: %s', async (appendonly, outcome) => {
  const redis = await RedisProcess.start({
    args: ['--rename-command', 'BGREWRITEAOF', '', '--appendonly', appendonly],
  })
  onTestFinished(() => redis.close())
  const servers = [{ host: '127.0.0.1', port: redis.port }]
  const queue = RedisQueue.open({ key: 'queue', servers, commandTimeoutMs: patientMs })
  onTestFinished(() => queue.close())
  expect(await queue.purge().then(() => 'purged', String)).toContain(outcome)
})
