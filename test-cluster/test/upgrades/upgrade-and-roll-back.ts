// A release is upgraded to this code and rolled back, in the order that the manual gives. No acknowledged write is lost.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { releaseFolder } from '../../../tools/setup/releases.mjs'
import { s3Client } from '../../../packages/server/test/start/s3-client.js'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { findProgram, workspaceFolder } from '../../src/cluster/workspace-programs.js'
import { environmentOf } from '../../src/helpers/run-command.js'
import { temporaryDirectory } from '../../src/helpers/temporary-directory.js'
import { untilSettled } from '../../src/helpers/until-settled.js'
import { until } from '../../src/helpers/until.js'
import { runProgram } from '../../src/servers/run-program.js'
import { ServerProcess } from '../../src/servers/server-process.js'
import { Client, Load } from './s3-load.js'

const key = { accessKeyId: 'app', secretAccessKey: 'the secret of the app' }

/** The command `backpack` of a checkout. */
function installation(workspace: string) {
  const { path } = findProgram('backpack', workspace)
  const env = environmentOf({
    env: { BACKPACK_ACCESS_KEY: key.accessKeyId, BACKPACK_SECRET_KEY: key.secretAccessKey },
  })
  return {
    async run(...args: string[]): Promise<string> {
      const { exitCode, stdout, stderr } = await runProgram(process.execPath, [path, ...args], { env })
      expect(exitCode, `backpack ${args.join(' ')}:\n${stdout}${stderr}`).toBe(0)
      return stdout
    },

    async start(directory: string, ...args: string[]) {
      const server = new ServerProcess(process.execPath, [path, 'start', directory, '--port', '0', ...args], {
        env,
      })
      onTestFinished(() => server.stop())
      const [, url = ''] = await server.printed(/Serving \S+ at (\S+)[^]*Ctrl-C stops it/)
      await untilSettled(directory)
      const { status, get, keys } = s3Client(url, key)
      return {
        server,
        put: async (name: string, body: string) =>
          expect(await status('PUT', `/photos/${name}`, body)).toBe(200),
        delete: async (name: string) => expect(await status('DELETE', `/photos/${name}`)).toBe(204),
        async objects() {
          const found: Record<string, string | number> = {}
          for (const name of await keys('photos')) found[name] = await get(`/photos/${name}`)
          return found
        },
      }
    },
  }
}

export async function upgradeServerAndRollBack(version: string): Promise<void> {
  const [released, current] = [installation(releaseFolder(version)), installation(workspaceFolder())]
  const root = temporaryDirectory()
  const [directory, target] = [join(root, 'data'), join(root, 'backup')]
  const disks = ['a', 'b'].flatMap((name) => {
    mkdirSync(join(root, name))
    return ['--disk', join(root, name)]
  })
  const trashOf = (build: typeof current) => build.run('trash', 'list', 'photos', '--file', directory)

  const before = await released.start(directory, ...disks)
  for (const name of ['kept', 'overwritten', 'deleted-before', 'deleted-after']) await before.put(name, 'old')
  await before.delete('deleted-before')
  await released.run('backup', directory, target)
  await before.server.stop()

  const upgraded = await current.start(directory, ...disks)
  expect(await upgraded.objects()).toEqual({ kept: 'old', overwritten: 'old', 'deleted-after': 'old' })
  expect(await trashOf(current)).toContain('deleted-before')
  const restoredByCurrent = join(root, 'restored-by-current')
  await current.run('restore', target, restoredByCurrent)
  expect(await (await current.start(restoredByCurrent)).objects()).toEqual(await upgraded.objects())
  for (const name of ['overwritten', 'added']) await upgraded.put(name, 'new')
  await upgraded.delete('deleted-after')
  await current.run('backup', directory, target)
  // After a kill, the release must also recover what this code had not yet indexed.
  await upgraded.put('last', 'new')
  upgraded.server.kill()
  await upgraded.server.ended()

  const backedUp = { kept: 'old', overwritten: 'new', added: 'new' }
  const rolledBack = await released.start(directory, ...disks)
  expect(await rolledBack.objects()).toEqual({ ...backedUp, last: 'new' })
  expect((await trashOf(released)).match(/deleted-\w+/g)?.sort()).toEqual(['deleted-after', 'deleted-before'])
  const restoredByRelease = join(root, 'restored-by-release')
  await released.run('restore', target, restoredByRelease)
  expect(await (await released.start(restoredByRelease)).objects()).toEqual(backedUp)
  await released.run('backup', directory, target)
}

export async function upgradeClusterAndRollBack(version: string): Promise<void> {
  await using cluster = await TestCluster.start({
    formerWorkspace: releaseFolder(version),
    shardCount: 1,
    replicators: 1,
    redises: 1,
    s3: true,
    clusterSecret: 'the secret of this cluster',
  })
  const client = new Client(cluster)
  expect((await client.ask(1, 'PUT /old')).status).toBe(200)
  await until(async () => (await client.once(2, 'HEAD /old')).status === 200, 'both know the bucket')
  const stores = [...cluster.stores.values()]
  const daemons = [...stores, cluster.replicator(1), ...cluster.coordinators.values()]
  const load = new Load(client)

  for (const direction of ['upgrade', 'rollback']) {
    for (const daemon of direction === 'upgrade' ? daemons : daemons.toReversed()) {
      await load.during(async (moreRounds) => {
        await (direction === 'upgrade' ? daemon.upgrade() : daemon.downgrade().then(() => daemon.restart()))
        await moreRounds()
      })
      // The manual waits for the repair before it stops the other copy.
      if (stores.includes(daemon)) await cluster.admin('repair', '--watch')
    }
    for (const through of [1, 2]) await load.verify(through)
  }
}
