// A Redis server of the queue whose settings can cost tasks is used, but it is logged what to set.
// @module-tag redis
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import { expect, onTestFinished, test } from 'vitest'
import { RedisQueue } from '../../src/queue/redis-queue.js'
import { copyTask } from './some-tasks.js'
import { patientMs } from './test-servers.js'

/** The warnings of a queue on a server with these arguments, after its first task. */
async function warningsWith(...args: string[]): Promise<string[]> {
  const redis = await RedisProcess.start({ args })
  onTestFinished(() => redis.close())
  const warnings: string[] = []
  const log = { info: () => undefined, warn: (_: object, message: string) => void warnings.push(message) }
  const servers = [{ host: '127.0.0.1', port: redis.port }]
  const queue = RedisQueue.open({ key: 'queue', servers, log, commandTimeoutMs: patientMs })
  onTestFinished(() => queue.close())
  // The settings are asked for when it connects, and the answers to a connection come in order.
  for (let count = 0; count < 5; count++) await queue.push([copyTask(count)])
  return warnings
}

test('eviction and a file that is not synced are warned of, each with what to set', async () => {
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

test('a server that does not tell its settings is used without a word about them', async () => {
  const silent = ['--rename-command', 'CONFIG', '']
  expect(await warningsWith(...silent, '--appendfsync', 'everysec')).toEqual([])
})

test('the settings of the documentation, and eviction of expiring keys only, are right', async () => {
  expect(await warningsWith()).toEqual([])
  expect(await warningsWith('--maxmemory', '100mb', '--maxmemory-policy', 'volatile-lru')).toEqual([])
})
