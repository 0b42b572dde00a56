// @module-tag redis
// @module-tag zookeeper
import {
  LocalQueue,
  openTree,
  readCluster,
  readCopyRecord,
  RedisQueue,
  setRetention,
  type Task,
} from '@backpack/cluster-model'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { asSuperuser, sharedServers } from '@backpack/test-cluster/shared-servers'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { runHosted } from '@backpack/test-cluster/command-host'
import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { editModel, startServer } from './servers.js'

const servers = sharedServers({ redis: 1 })

function destination() {
  const name = randomUUID()
  const [zookeeper, root] = [servers.zooKeeper.connectString, `/${name}`]
  const defaults = { zookeeper, root, 'queue-key': name, redis: servers.redis[0]!.address }
  return {
    openTree: () => openTree({ zookeeper, root }, asSuperuser),
    openQueue: () =>
      RedisQueue.open({
        key: name,
        servers: [{ host: '127.0.0.1', port: servers.redis[0]!.port }],
        commandTimeoutMs: 30_000,
      }),
    migrate(directory: string, args: readonly string[], options: Partial<typeof defaults> = {}) {
      const given = Object.entries({ ...defaults, ...options }).map(
        ([option, value]) => `--${option}=${value}`,
      )
      return runHosted('backpack', ['migrate', directory, ...given, ...args])
    },
  }
}

const taskOf = (path: string, to = '1'): Task => ({
  op: 'copy',
  shard: '1',
  path,
  version: undefined,
  from: ['2'],
  to,
})

async function fillQueue(directory: string): Promise<void> {
  await using queue = await LocalQueue.open({
    directory: join(directory, 'queue'),
    limits: { tasksPerTargetMax: 1_200 },
  })
  await queue.push([taskOf('/parked')])
  const [claim] = await queue.claim({ limit: 1, leaseMs: 1_000 })
  await queue.park(claim!.id, 'no node has it')
  // The last one exceeds the limit, and marks the node for repair.
  await queue.push(Array.from({ length: 1_201 }, (_, at) => taskOf(`/${at}`)))
}

test('the model and the whole queue move, also when the first attempt fails at its last step', async () => {
  const server = await startServer()
  await server.close()
  const { directory } = server
  const target = destination()
  const store = ['--store', 'http://127.0.0.1:10002']
  const obstacle = join(directory, 'migrated.json.tmp')
  mkdirSync(obstacle)
  expect((await target.migrate(directory, ['--store', 'http://127.0.0.1:10003'])).code).toBe(1)
  rmSync(obstacle, { recursive: true })
  await (await startServer({ directory, bucket: 'added-between' })).close()
  await fillQueue(directory)
  await editModel(directory, (tree) => setRetention(tree, { keepDeletedMs: 60_000 }))

  const moved = await target.migrate(directory, store)
  expect(moved.stdout).toContain('1,200 tasks, 1 parked task and 1 repair mark')
  await using tree = await target.openTree()
  const model = await readCluster(tree)
  expect([...model.buckets.keys()]).toEqual(['photos', 'added-between'])
  expect(model.servers.get('1')).toMatchObject({ url: 'http://127.0.0.1:10002', localDirectory: undefined })
  expect(model.retention).toMatchObject({ keepDeletedMs: 60_000 })
  expect(await tree.get('/migration')).toBeUndefined()
  expect((await readCopyRecord(tree)).format).toBe(2)
  await using queue = target.openQueue()
  const { total, needsRepair } = await queue.figures()
  expect([total, Object.keys(needsRepair)]).toEqual([1_200, ['1']])
  expect(await queue.parked(5)).toMatchObject([{ task: { path: '/parked' }, reason: 'no node has it' }])

  await expect(startServer({ directory })).rejects.toThrow('has moved to ZooKeeper')
  expect((await runHosted('backpack', ['takeover', join(directory, 'store-1')])).stderr).toContain(
    'has moved to ZooKeeper',
  )
  expect((await target.migrate(directory, store)).stdout).toBe(moved.stdout)
  expect((await destination().migrate(directory, store)).stderr).toContain('has moved already')

  const other = await startServer()
  await other.close()
  expect((await target.migrate(other.directory, store)).stderr).toContain('There is another cluster')
  expect((await target.migrate(other.directory, store, { root: '/free' })).stderr).toContain(
    'tasks of another cluster',
  )
})

test('everything is checked before anything is written', async () => {
  const disks = [temporaryDirectory(), temporaryDirectory()]
  const server = await startServer({ disks })
  const target = destination()
  const [first, second] = ['--store=1=http://127.0.0.1:10001', '--store=2=http://127.0.0.1:10002']
  const stderrOf = async (args: string[], options = {}) =>
    (await target.migrate(server.directory, args, options)).stderr
  expect(await stderrOf([first, second])).toContain('is in use by process')
  await server.close()
  // A dry run and a refusal must not upgrade the configuration of an earlier release.
  await using own = await openTree({ file: join(server.directory, 'cluster.json') })
  await own.remove('/format')
  expect(await stderrOf([first])).toContain(`--store 2=http://<this machine>:10002   for ${disks[1]}`)
  expect(await stderrOf([first, '--store=2=http://127.0.0.1:10001'])).toContain('address of another store')
  expect(await stderrOf([first, second], { redis: `127.0.0.1:${await freePort()}` })).toContain(
    'cannot be used',
  )
  expect((await target.migrate(server.directory, [first, second, '--dry-run'])).stdout).toContain(
    'Would move',
  )
  renameSync(join(disks[1]!, 'store.json'), join(disks[1]!, 'hidden'))
  expect(await stderrOf([first, second])).toContain('does not contain its store')
  await using tree = await target.openTree()
  expect(await tree.children('/')).toEqual([])
  expect(existsSync(join(server.directory, 'migrated.json'))).toBe(false)
  expect(await own.get('/format')).toBeUndefined()
})
