// The packed packages with each of the two ZooKeeper clients.
// @module-tag redis
// @module-tag zookeeper
// @module-tag zookeeper-native
import { findCommand } from '@backpack/test-cluster/page-commands'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { packPublished } from '../../setup/pack-published.mjs'
import { npm11 } from './package-managers.js'
import { scopedNames, tryEverything } from './photo-round-trip.js'
import { compilers, programsWithout } from './program-path.js'
import { UserProject } from './user-project.js'

const folder = commonTemporaryDirectory()
let tarballs: string[] = []

beforeAll(async () => {
  tarballs = (await packPublished(folder)).map(({ path }) => path)
})

test('the native client is used once it is built as the manual says', async () => {
  const project = await UserProject.create({ manager: npm11 })
  // With --ignore-scripts.
  await project.add(...tarballs)
  const zookeeper = await startZooKeeper()
  expect(await clientOf(project, zookeeper)).toMatch(/^javascript: .* is not built/)

  await project.type(findCommand('appendix/packages.md', 'Nan::DEFAULT'))
  await project.manage('rebuild', 'zookeeper', `--nodedir=${join(process.execPath, '../..')}`)
  expect(await clientOf(project, zookeeper)).toMatch(/^native: /)
  await tryEverything(project, scopedNames, { zookeeper, root: '/backpack' })
})

test('without a compiler they use ZooKeeper with the JavaScript client', async () => {
  const project = await UserProject.create({ manager: npm11, path: programsWithout(compilers) })
  // The install script runs and fails, and npm removes the package.
  await project.manage(...npm11.add, ...tarballs)
  const zookeeper = await startZooKeeper()
  expect(await clientOf(project, zookeeper)).toMatch(/^javascript: .* is not installed/)
  expect(await clientOf(project, zookeeper, 'native')).toMatch(/^CLIENT_MISSING: /)
  await tryEverything(project, scopedNames, { zookeeper, root: '/backpack' })
  await tryDaemons(project, zookeeper)
})

async function startZooKeeper(): Promise<string> {
  const ensemble = await ZooKeeperEnsemble.start()
  onTestFinished(() => ensemble.close())
  return ensemble.connectString
}

/** Connects, and returns the client and the reason that the log names, or the code and message of the error. */
function clientOf(project: UserProject, zookeeper: string, forced = ''): Promise<string> {
  const module = `
import { openTree } from '@backpack/coordinator'
process.env.BACKPACK_ZOOKEEPER_CLIENT = '${forced}'
const log = { info: ({ client, reason }) => console.log(client + ': ' + reason), warn() {} }
await openTree({ zookeeper: '${zookeeper}', root: '/client' }, { log }).then(
  (tree) => tree.close(),
  ({ code, message }) => console.log(code + ': ' + message),
)
`
  return project.runModule('client.mjs', module)
}

/** Runs a cluster of the installed commands. The replicator makes the second copy of an upload. */
async function tryDaemons(project: UserProject, zookeeper: string): Promise<void> {
  const redis = await RedisProcess.start()
  onTestFinished(() => redis.close())
  const root = '/daemons-test'
  const admin = (...args: string[]) =>
    project.run('backpack-cluster', ...args, '--zookeeper', zookeeper, '--root', root)
  await admin('init', redis.address)
  const stores = await Promise.all(
    ['1', '2'].map(async (id) => {
      const [, url = ''] = await project
        .start('backpack', 'serve', `./store-${id}`, '--port', '0')
        .printed(/ at (http:\S+)/)
      await admin('server', 'add', id, url)
      return url
    }),
  )
  await admin('shard', 'add', '1', '1,2', '1gb')
  await admin('shard', 'enable', '1')
  const port = String(await freePort())
  const coordinator = project.start(
    'backpack-coordinator',
    zookeeper,
    root,
    '127.0.0.1',
    port,
    '--copies',
    '1',
    '--log-level',
    'info',
  )
  const replicator = project.start('backpack-replicator', zookeeper, root)
  await coordinator.printed(/"client":"javascript".*connected to ZooKeeper/)
  await Promise.all([coordinator.printed(/is ready/), replicator.printed(/is ready/)])

  expect((await fetch(`http://127.0.0.1:${port}/cat.txt`, { method: 'PUT', body: 'cat' })).ok).toBe(true)
  for (const url of stores)
    await expect.poll(async () => (await fetch(new URL('cat.txt', url))).text()).toBe('cat')
  await Promise.all([coordinator.stop(), replicator.stop()])
  expect([coordinator.exitCode, replicator.exitCode]).toEqual([0, 0])
  expect(coordinator.stderr + replicator.stderr).not.toContain('DeprecationWarning')
}
