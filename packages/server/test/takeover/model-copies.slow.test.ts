import { createKey, revokeKey, shardSizeCodec, treePaths, writeNode } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { type ModelCopy, ModelCopyClient, parseModelCopy } from '@backpack/store-client'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { randomUUID } from 'node:crypto'
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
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

const specification = readFileSync(
  new URL('../../../../docs/design/formats/model-copy.md', import.meta.url),
  'utf8',
)
const example = parseModelCopy(/```json\n([^`]*)/.exec(specification)?.[1] ?? '') as ModelCopy

const addKey = (directory: string, accessKey: string) =>
  editModel(directory, (tree) =>
    createKey(tree, { accessKey, secretKey: new Secret('a secret key'), buckets: ['photos'] }),
  )
const nodeOf = ({ url, uuid }: Replica) => ({ id: '1', url, storeUuid: uuid })

test('a store keeps the newest copy privately, also when its disk is full up to the reserve', async () => {
  const replica = await Replica.start({ reserveBytes: Number.MAX_SAFE_INTEGER })
  const node = nodeOf(replica)
  await using client = new ModelCopyClient(new Secret(clusterSecret))
  expect(await client.version(node)).toBeUndefined()
  for (const copy of [example, example]) await client.send(node, copy)
  expect(statSync(join(replica.path, 'model.json')).mode & 0o777).toBe(0o600)
  const { history, sequence, digest } = example
  expect(await client.version(node)).toEqual({ history, sequence, digest })

  const refused = { details: { status: 409 } }
  for (const change of [{ sequence: 2 }, { digest: 'other' }, { history: [randomUUID()], sequence: 9 }])
    await expect(client.send(node, { ...example, ...change })).rejects.toMatchObject(refused)
  await expect(client.send(node, { ...example, formatVersion: 2 as 1 })).rejects.toMatchObject({
    details: { status: 400 },
  })
  const successor = { ...example, history: [...history, randomUUID()], sequence: 0 }
  await client.send(node, successor)
  await expect(client.send(node, { ...example, sequence: 9 })).rejects.toMatchObject(refused)
  expect(await copyIn(replica.path)).toEqual(successor)

  writeFileSync(join(replica.path, 'model.json'), '{"formatVersion":2}')
  await expect(client.send(node, successor)).rejects.toThrow('damaged or was written by a newer version')
  rmSync(join(replica.path, 'store.json'))
  await expect(client.send(node, successor)).rejects.toThrow('directory of the store is gone')
})

test.for(['another secret of 16 bytes', null])(
  'a store with the secret %s neither takes nor shows a copy',
  async (secret) => {
    const replica = await Replica.start({ secret })
    await using client = new ModelCopyClient(new Secret(clusterSecret))
    const refused = { code: 'NODE_AWAY', message: expect.stringContaining('cluster secret') as string }
    await expect(client.version(nodeOf(replica))).rejects.toMatchObject(refused)
    await expect(client.send(nodeOf(replica), example)).rejects.toMatchObject(refused)
    expect((await fetch(`${replica.url}/-/model?challenge=${'0'.repeat(32)}`)).status).toBe(403)
    expect(await copyIn(replica.path)).toBeUndefined()
  },
)

test('every store gets each change of keys, and no request for uploads and sizes', async () => {
  const [replica, disk] = [await Replica.start(), temporaryDirectory()]
  const server = await startServer({ disks: [disk], replicas: [replica.url] })
  await untilFilled(replica)
  await addKey(server.directory, 'first-key')
  for (const path of [disk, replica.path]) await untilCopyHas(path, 'first-key')
  await server.close()

  const again = await startServer({ directory: server.directory })
  await untilFilled(replica)
  const before = await copyIn(replica.path)
  await s3(`${again.url}/photos/cat.jpg`, { method: 'PUT', body: 'a cat' })
  await editModel(server.directory, (tree) =>
    writeNode(tree, treePaths.shardSize('1'), shardSizeCodec.encode({ capacity: 1e9, current: 5 })),
  )
  replica.modelRequests.length = 0
  await again.close()
  expect(replica.modelRequests).toEqual([])
  expect(await copyIn(replica.path)).toEqual(before)
})

test('an unreachable store is reported and catches up, and so does one with a new disk', async () => {
  const replica = await Replica.start()
  const server = await startServer({ replicas: [replica.url] })
  await addKey(server.directory, 'leaked-key')
  await untilCopyHas(replica.path, 'leaked-key')
  expect(server.logged.join()).not.toContain('outdated')
  await replica.stop()
  await editModel(server.directory, (tree) => revokeKey(tree, { accessKey: 'leaked-key' }))
  await server.untilLogged(`${replica.url} may have outdated buckets and keys`)
  await replica.start()
  await server.untilLogged(`${replica.url} has the current buckets and keys`)
  expect((await copyIn(replica.path))?.nodes?.['/buckets-map']).not.toContain('leaked-key')

  await untilFilled(replica)
  await replica.stop()
  rmSync(join(replica.path, 'model.json'))
  await replica.start()
  await untilCopyHas(replica.path, 'photos')

  await replica.stop()
  await replica.start({ path: temporaryDirectory() })
  await untilCopyHas(replica.path, replica.uuid)
})

test('a data directory that was set back is not served, and does not replace newer copies', async () => {
  const first = await startServer()
  await first.close()
  const { directory } = first
  const earlier = readFileSync(join(directory, 'cluster.json'))
  await addKey(directory, 'later-key')
  await (await startServer({ directory })).close()
  writeFileSync(join(directory, 'cluster.json'), earlier)

  await expect(startServer({ directory })).rejects.toThrow('is an outdated copy')
  const file = join(directory, 'store-1', 'model.json')
  expect(readFileSync(file, 'utf8')).toContain('later-key')
  rmSync(file)
  await startServer({ directory })
  await until(() => existsSync(file), 'the copy is written again')
})

test('the replica of another server is refused', async () => {
  const replica = await Replica.start()
  const first = await startServer({ replicas: [replica.url] })
  await untilFilled(replica)
  await first.close()
  const other = await startServer()
  await other.close()
  for (const options of [{}, { directory: other.directory }])
    await expect(startServer({ ...options, replicas: [replica.url] })).rejects.toThrow(
      "another server's photos",
    )
})
