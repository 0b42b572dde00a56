import { readRemovedBuckets } from '@backpack/cluster-model'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { runHosted } from '@backpack/test-cluster/command-host'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { editModel, s3, startServer, untilCopyHas } from '../takeover/servers.js'

async function backpack(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runHosted('backpack', args)
  expect(code, stdout + stderr).toBe(0)
  return stdout
}

test('the record of a removed bucket survives a restore, and a takeover brings the bucket back', async () => {
  const [disk, root] = [temporaryDirectory(), temporaryDirectory()]
  const first = await startServer({ disks: [disk], store: { keepDeletedMs: 86_400_000 } })
  await s3(`${first.url}/photos/cat.jpg`, { method: 'PUT', body: 'a cat' })
  const time = new Date()
  await until(() => Date.now() > time.getTime(), 'the clock has advanced')
  await s3(`${first.url}/photos/cat.jpg`, { method: 'DELETE' })
  expect((await s3(`${first.url}/photos`, { method: 'DELETE' })).status).toBe(204)
  await untilCopyHas(disk, 'removedAtMs')
  await backpack('backup', first.directory, join(root, 'backup'))
  await first.close()

  await backpack('restore', join(root, 'backup'), join(root, 'restored'))
  expect(await editModel(join(root, 'restored'), readRemovedBuckets)).toMatchObject([{ name: 'photos' }])

  await backpack('takeover', disk)
  const output = await backpack('rewind', 'photos', '--to', time.toISOString(), '--yes', '--file', disk)
  expect(output).toContain('Rewound photos: 1 restored.')
})
