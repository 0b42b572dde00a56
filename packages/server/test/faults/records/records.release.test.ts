// @module-tag last-release
// @module-tag redis
// @module-tag release-1-5-0
// @module-tag zookeeper
import { FileTree, writeNode } from '@backpack/cluster-model'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { lastRelease, releaseFolder } from '../../../../../tools/setup/releases.mjs'
import { play } from './play.js'
import { type Evidence, troubles } from './troubles.js'

const servers = sharedServers({ redis: 1 })
const names = Object.keys(troubles).filter(
  (name) => typeof troubles[name as Evidence] !== 'string',
) as Evidence[]
/** 1.5.0 lacks several of the records. */
const earlierVersions = ['1.5.0', lastRelease]

test.for(names)('the verdict of %s alone survives every operation', (name) =>
  play(servers, { only: [name], operations: ['takeover', 'garbling', 'restore', 'restart', 'migration'] }),
)

test.for(earlierVersions)('the verdicts of %s survive an upgrade', (version) =>
  play(servers, { firstBuild: releaseFolder(version), operations: ['restart', 'migration'] }),
)

test.for(earlierVersions)('a healthy server of %s stays healthy', (version) =>
  play(servers, {
    firstBuild: releaseFolder(version),
    only: [],
    operations: ['restart', 'restore', 'migration'],
  }),
)

test.for(earlierVersions)(
  '%s restores a backup and takes over a disk that have further records',
  async (version) => {
    const server = await new TestServer({ args: ['--reserve-bytes=0'] }).start()
    const [origin, target] = [temporaryDirectory(), temporaryDirectory()]
    await server.untilReady()
    await server.request('cat', { method: 'PUT', body: 'cat', headers: { 'x-amz-acl': 'private' } })
    writeFileSync(join(origin, 'dog'), 'dog')
    await server.run('bucket', 'origin', 'photos', origin)
    await server.run('alarm', 'dismiss', 'photos')
    await using tree = await FileTree.open({ path: join(server.directory, 'cluster.json') })
    // No repair removes the record of a shard that does not exist.
    await writeNode(tree, '/incomplete-shards/9', Buffer.from('{"format":1,"fromMs":0,"claimed":false}'))
    const missingIn = (file: string) =>
      ['/origin-progress/', '/private-uploads', '/mass-deletions/', '/incomplete-shards/'].filter(
        (path) => !readFileSync(file, 'utf8').includes(path),
      )
    await expect.poll(() => missingIn(join(server.directory, 'store-1/model.json'))).toEqual([])
    await server.stop()
    await server.run('backup', server.directory, target)
    expect(missingIn(join(target, 'backup.json'))).toEqual([])

    server.build = releaseFolder(version)
    const restored = new TestServer({ build: server.build })
    await restored.run('restore', target, restored.directory)
    for (const older of [restored, await server.takeOver()]) {
      await (await older.start()).untilReady()
      expect(String(await older.read('cat'))).toBe('cat')
      await older.stop()
    }
  },
)
