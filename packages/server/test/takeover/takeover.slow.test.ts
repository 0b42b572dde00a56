import { addServer, addShard } from '@backpack/cluster-model'
import { writeModelCopy } from '@backpack/store-client'
import { runCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { runHosted } from '@backpack/test-cluster/command-host'
import { randomUUID } from 'node:crypto'
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import {
  clusterSecret,
  copyIn,
  editModel,
  Replica,
  s3,
  startServer,
  untilCopyHas,
  untilFilled,
} from './servers.js'
import { startedCommand } from '../start/started.js'

const takeover = (...args: string[]) => runHosted('backpack', ['takeover', ...args])
const secretOf = (directory: string) => readFileSync(join(directory, 'cluster-secret'), 'utf8').trim()
const replaced = 'was replaced by `backpack takeover`'

async function expectRejection(path: string, text: string): Promise<void> {
  const { code, stderr } = await takeover(path)
  expect(stderr).toContain(text)
  expect(code).toBe(1)
  expect(existsSync(join(path, 'cluster.json'))).toBe(false)
}

test('it refuses a store without a usable copy, a served one, and one of several shards', async () => {
  const replica = await Replica.start()
  await expectRejection(temporaryDirectory(), 'is not a store')
  await expectRejection(replica.path, 'has no copy')
  const server = await startServer({ replicas: [replica.url] })
  await untilFilled(replica)
  await expectRejection(replica.path, 'is being served')

  const further = await Replica.start()
  await editModel(server.directory, (tree) =>
    addServer(tree, { id: '9', url: further.url, ifExists: 'refuse' }),
  )
  await untilCopyHas(further.path, further.uuid)
  await further.stop()
  await expectRejection(further.path, 'is in no shard')
  await editModel(server.directory, (tree) =>
    addShard(tree, { id: 'second', nodes: ['9'], capacityBytes: 1e6, ifExists: 'refuse' }),
  )
  await server.close()
  await replica.stop()
  await expectRejection(replica.path, 'also has shard second')
  writeFileSync(join(replica.path, 'model.json'), '{')
  await expectRejection(replica.path, 'is damaged')
})

test('a surviving disk takes over, also after a kill, and the old data directory stops starting', async () => {
  const disk = temporaryDirectory()
  const first = await startServer({ disks: [disk] })
  const { etag } = await s3(`${first.url}/photos/cat.jpg`, { method: 'PUT', body: 'a cat' })
  await first.close()
  expect(JSON.parse((await takeover(disk, '--json')).stdout)).toMatchObject({
    isComplete: true,
    changed: true,
  })
  // A kill before the last write leaves this.
  rmSync(join(disk, 'cluster.json'))
  expect((await takeover(disk)).stdout).toMatch(/buckets and keys are as of 2\d{3}-/)
  expect((await takeover(disk)).stderr).toContain('is already the data directory of a server')

  await expect(startServer({ directory: first.directory })).rejects.toThrow(replaced)
  const secret = secretOf(disk)
  for (const given of [clusterSecret, `${secret}\n${clusterSecret}`])
    await expect(startServer({ directory: disk, clusterSecret: given })).rejects.toThrow(
      'has taken over from',
    )
  expect(secretOf(disk)).toBe(secret)
  const second = await startServer({ directory: disk, clusterSecret: undefined })
  expect(await s3(`${second.url}/photos/cat.jpg`)).toEqual({ status: 200, etag, body: 'a cat' })
})

test('a disk that was taken over while it was missing is not opened when it returns', async () => {
  const [disk, elsewhere] = [temporaryDirectory(), join(temporaryDirectory(), 'disk')]
  const first = await startServer({ disks: [temporaryDirectory(), disk] })
  await first.close()
  renameSync(disk, elsewhere)
  const again = await startServer({ directory: first.directory })
  await takeover(elsewhere)
  renameSync(elsewhere, disk)
  await again.untilLogged(`a store is unavailable The server of ${first.directory} ${replaced}`)
})

test('it warns of a store that was still being filled', async () => {
  const replica = await Replica.start({ reserveBytes: Number.MAX_SAFE_INTEGER })
  const alone = await startServer()
  await s3(`${alone.url}/photos/cat.jpg`, { method: 'PUT', body: 'a cat' })
  await alone.close()
  await startServer({ directory: alone.directory, replicas: [replica.url] })
  await untilCopyHas(replica.path, replica.uuid)
  expect((await copyIn(replica.path))?.incompleteStores).toContain(replica.uuid)
  expect((await takeover(replica.path, '--dry-run')).stderr).toContain('may lack photos')
  expect(existsSync(join(replica.path, 'cluster.json'))).toBe(false)
})

test('a running server stops for good when a store tells it of a takeover', async () => {
  const replica = await Replica.start()
  const server = await startServer({ replicas: [replica.url] })
  await untilFilled(replica)
  await replica.stop()
  const copy = (await copyIn(replica.path))!
  await writeModelCopy(replica.path, { ...copy, history: [...copy.history, randomUUID()] })
  await replica.start()
  await server.untilLogged(replaced)
  await until(
    () =>
      s3(server.url).then(
        () => false,
        () => true,
      ),
    'the port is closed',
  )
  await server.close()
  await replica.stop()
  await expect(startServer({ directory: server.directory })).rejects.toThrow(replaced)
})

test('the old store becomes a replica of the new server, and brings what was never copied', async () => {
  const replica = await Replica.start()
  const first = await startServer({ replicas: [replica.url] })
  await untilFilled(replica)
  await replica.stop()
  await s3(`${first.url}/photos/late.jpg`, { method: 'PUT', body: 'late' })
  await first.close()
  await takeover(replica.path)

  const old = await Replica.start({ path: join(first.directory, 'store-1'), secret: secretOf(replica.path) })
  const second = await startServer({ directory: replica.path, clusterSecret: undefined, replicas: [old.url] })
  await until(async () => (await copyIn(old.path))?.history.length === 2, 'it has the new copy')
  await untilFilled(old)
  await old.stop()
  expect((await s3(`${second.url}/photos/late.jpg`)).body).toBe('late')
  await expect(startServer({ directory: first.directory })).rejects.toThrow(replaced)
  const served = await runCommand('backpack', ['serve', old.path, '--port', '0'], {
    env: { BACKPACK_CLUSTER_SECRET: clusterSecret },
  })
  expect(served.code).toBe(2)
  expect(served.stderr).toContain(replaced)
})

test('an old server that is running stops when its successor starts, and no other server does', async () => {
  const replica = await Replica.start()
  const old = await startServer({ replicas: [replica.url] })
  await untilFilled(replica)
  await replica.stop()
  const strangerReplica = await Replica.start()
  const stranger = await startServer({ replicas: [strangerReplica.url] })
  await untilFilled(strangerReplica)
  await stranger.close()
  await strangerReplica.stop()

  expect((await takeover(replica.path)).stdout).toContain(`it listens at ${replica.url} too`)
  // The successor also responds where the stranger expects its replica.
  const urls = [replica.url, strangerReplica.url]
  writeFileSync(join(replica.path, 'successor.json'), JSON.stringify({ format: 1, urls }))
  await startServer({ directory: replica.path, clusterSecret: undefined })
  await old.untilLogged(replaced)
  await expect.poll(() => s3(`${old.url}/photos/cat.jpg`).catch(() => 'closed')).toBe('closed')
  await startServer({ directory: stranger.directory })
})

test('a start that fails does not replace the recorded options, and the new server may use the port of its replica', async () => {
  const replica = await Replica.start()
  const directory = join(temporaryDirectory(), 'data')
  const env = { BACKPACK_CLUSTER_SECRET: clusterSecret }
  const first = await startedCommand([directory, '--replica', replica.url, '--presets', 'w=40'], env)
  await untilCopyHas(replica.path, 'w=40')
  await first.stop()
  const { port } = new URL(replica.url)
  expect((await runHosted('backpack', ['start', directory, '--port', port])).stderr).toContain('is in use')
  await replica.stop()
  const { startCommand } = JSON.parse((await takeover(replica.path, '--json')).stdout) as {
    startCommand: string
  }
  expect(startCommand).toBe(`backpack start ${replica.path} --port 0 --presets w=40`)
  const second = await startServer({ directory: replica.path, clusterSecret: undefined, port: Number(port) })
  await second.untilLogged(`cannot listen at ${replica.url}`)
})
