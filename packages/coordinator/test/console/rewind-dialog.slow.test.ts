// @module-tag chromium
import { until } from '@backpack/test-cluster/until'
import { FileTree, massDeletionCodec, readCluster, writeNode } from '@backpack/cluster-model'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkPage, openConsole, tile } from './console-page.js'

test('the dialog shows a plan, and then rewinds only the open folder', async () => {
  const { page, ask, open, press, complaints } = await openConsole()
  const names = ['pets/cat.txt', 'other.txt']
  for (const name of names) await ask('PUT', `/photos/${name}`, { body: name })
  // The field has whole seconds.
  const toMs = Math.ceil(Date.now() / 1_000) * 1_000
  await until(() => Date.now() > toMs, 'that second has begun')
  for (const name of names) await ask('DELETE', `/photos/${name}`)
  await open('#bucket=photos&folder=pets/')
  await page.getByRole('link', { name: 'Trash' }).click()
  await press('Rewind this folder')
  await page.getByLabel('Time').fill(new Date(toMs).toISOString().slice(0, 19).replace(/:00$/, ''))
  await press('Show the plan')
  await page.getByText('UTC: 1 restored, 0 reverted').waitFor()
  await checkPage(page)
  expect((await ask('HEAD', '/photos/pets/cat.txt')).status).toBe(404)
  await press('Rewind')
  await page.getByText('The trash is empty').waitFor()
  await page.goBack()
  await tile(page, 'cat.txt').waitFor()
  expect((await ask('HEAD', '/photos/other.txt')).status).toBe(404)
  expect(complaints).toEqual([])
})

test('a mass deletion leads from Health and from its bucket to the dialog, which proposes its exact time', async () => {
  const directory = join(temporaryDirectory(), 'data')
  const { page, ask, open, press } = await openConsole({ directory })
  await ask('PUT', '/photos/cat.txt', { body: 'a cat' })
  const toMs = Date.now() + 1
  await until(() => Date.now() > toMs, 'that time has passed')
  await ask('DELETE', '/photos/cat.txt')
  await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
  const { namespace } = (await readCluster(tree)).buckets.get('photos')!
  const found = { toMs, versionMs: toMs, objects: 1, lost: 1 }
  await writeNode(
    tree,
    `/mass-deletions/${namespace}`,
    massDeletionCodec.encode({ format: 1, bucket: 'photos', found }),
  )
  await open('#view=health')
  await page.getByRole('button', { name: 'Undo the deletion' }).waitFor()
  await open('#bucket=photos')
  // After its next check of the bucket, the server adds a sentence that names the keys.
  await page
    .getByRole('status')
    .getByText(/objects of bucket photos were deleted .*:\d\d\s[AP]M(?:$|\. Deletes)/)
    .waitFor()
  await press('Undo the deletion')
  await page.getByText('the last moment before a mass deletion').waitFor()
  await press('Show the plan')
  await page.getByText('UTC: 1 restored, 0 reverted').waitFor()
})
