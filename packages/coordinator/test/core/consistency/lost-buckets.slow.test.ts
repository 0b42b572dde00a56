// The cluster configuration loses a bucket whose objects are still in the stores.
import { removeBucket, saveModel, treePaths } from '@backpack/cluster-model'
import { readPage } from '@backpack/test-cluster/page-commands'
import { startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { silentLog } from '@backpack/system'
import { openServer } from '../../../../server/src/start/open-server.js'
import { textOf } from '../bucket/bucket-cluster.js'
import { smallS3 } from '../../api/s3/small-s3.js'

test('commands name a namespace that no bucket has, and `bucket add --namespace` serves it again', async () => {
  const { outcome, ask, tree, treeFile, coordinator } = await smallS3({ lists: true })
  const run = (...args: string[]) => startCommand('backpack-cluster', [...args, '--file', treeFile]).ended()
  await outcome('PUT /photos/a', { body: 'kept' })
  const { namespace } = coordinator.snapshot.buckets.get('photos')!
  await removeBucket(tree, { name: 'photos' })
  // Otherwise the servers could change after the save, and the restore would be refused for that reason.
  await untilSettled({ tree, coordinator })
  const saved = join(temporaryDirectory(), 'model.json')
  await saveModel(tree, saved)
  await tree.remove(treePaths.bucketsMap)
  const [listed, restored, added] = await Promise.all([
    run('bucket', 'namespaces', '--json'),
    run('model', 'restore', saved, '--yes'),
    run('bucket', 'add', 'photos', '--dry-run'),
  ])
  expect(JSON.parse(listed.stdout)).toEqual([{ namespace, bucket: null, shards: ['1'] }])
  for (const { stderr } of [restored, added]) expect(stderr).toContain(`--namespace ${namespace} --shards 1`)
  for (const command of readPage('appendix/daemons-operations.md').get('Recovering a bucket') ?? []) {
    const typed = command.replace(/photos\.\.\w+/, namespace).replace('--shards 1,2', '--shards 1')
    const consent = typed.includes(' add ') ? ['--yes'] : []
    expect(await run(...typed.split(' ').slice(1), ...consent)).toMatchObject({ code: 0 })
  }
  await until(() => coordinator.snapshot.buckets.has('photos'), 'the bucket is known')
  expect((await ask('GET /photos/a', { user: undefined })).text).toBe('kept')
})

test('a server that has lost its configuration serves the objects of its first bucket again', async () => {
  const directory = temporaryDirectory()
  const open = () => openServer({ directory, log: silentLog, onFatal: () => undefined })
  const first = await open()
  await first.coordinator.bucket('photos').put('a', Buffer.from('kept'))
  await first.close()
  for (const file of ['cluster.json', 'store-1/model.json']) rmSync(join(directory, file))
  const second = await open()
  onTestFinished(second.close)
  expect(await textOf(second.coordinator.bucket('photos'), 'a')).toBe('kept')
  expect(second.warnings.join()).toContain('serves the photos in the stores again')
})
