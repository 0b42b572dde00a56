// The console on two coordinators that share a ZooKeeper.
// @module-tag zookeeper
import { addBucket, openTree, readModelNodes, restoreModel, treePaths } from '@backpack/cluster-model'
import type { CreatedKey, Usage } from '@backpack/console'
import { emptyZooKeeper } from '@backpack/test-cluster/shared-servers'
import { coordinate } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { expect, onTestFinished, test } from 'vitest'
import { anonymous, type Sent, smallS3 } from '../api/s3/small-s3.js'

test('edits apply on every coordinator, and the counts survive their leader', async () => {
  const zooKeeper = await emptyZooKeeper()
  const {
    ask,
    outcome,
    queue,
    tree: fileTree,
    coordinator: unused,
  } = await smallS3({ combined: true, buckets: {} })
  await unused.close()
  const connect = async () => {
    const tree = await openTree({ zookeeper: zooKeeper.connectString, root: '/backpack' })
    onTestFinished(() => tree.close())
    return tree
  }
  const start = async () => {
    const coordinator = await coordinate({ tree: await connect(), queue })
    const { port, setupCode = '' } = await coordinator.listenCombined({ host: '127.0.0.1', port: 0 })
    return { coordinator, port, setupCode }
  }
  const tree = await connect()
  await restoreModel(tree, await readModelNodes(fileTree))
  await addBucket(tree, { name: 'photos' })
  const leader = await start()
  await until(async () => (await tree.get(treePaths.sizeLeader)) !== undefined, 'there is a leader')
  const { port, setupCode } = await start()
  const untilOutcome = (line: string, sent: Sent, expected: string) =>
    until(async () => (await outcome(line, sent)) === expected, `${line} gives ${expected}`)

  const body = JSON.stringify({ accessKey: 'root', buckets: ['photos'], readOnly: false, admin: true })
  const { secretKey } = JSON.parse(
    (
      await ask('POST /-/ui/keys', {
        ...anonymous,
        port,
        body,
        headers: { 'x-backpack-setup-code': setupCode },
      })
    ).text,
  ) as CreatedKey
  const root = { user: 'root', token: secretKey, port }
  await untilOutcome('GET /-/ui/keys', root, '200')
  await untilOutcome('PUT /photos/cat', { ...root, port: leader.port, body: 'meow' }, '200')
  await untilOutcome('GET /photos/cat', { ...anonymous, port: leader.port }, '403 AccessDenied')
  expect(
    await outcome('POST /-/ui/setting?bucket=photos&name=allow', { ...root, body: '{"objects":["c*"]}' }),
  ).toBe('200')
  await untilOutcome('GET /photos/cat', { ...anonymous, port: leader.port }, '200')

  const untilCounted = (objects: number) =>
    until(async () => {
      const [usage] = JSON.parse((await ask('GET /-/ui/usage', root)).text) as Usage[]
      return usage?.objects === objects && usage.bytes === 4 * objects
    }, `${objects} objects are counted`)
  await untilCounted(1)
  await leader.coordinator.close()
  await untilOutcome('PUT /photos/dog', { ...root, body: 'woof' }, '200')
  await untilCounted(2)
  expect(await tree.get(treePaths.bucketUsage)).toBeDefined()
  expect(Object.keys(await readModelNodes(tree))).not.toContain(treePaths.bucketUsage)
})
