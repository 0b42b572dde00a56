// @module-tag chromium
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, test } from 'vitest'
import { admin, openConsole } from './console-page.js'

test('the console shows which objects are public', async () => {
  const directory = temporaryDirectory()
  const { page, open, ask, signIn, complaints } = await openConsole({ directory, ...admin })
  await runHosted('backpack', ['bucket', 'object-acls', 'photos', '--file', directory])
  await ask('PUT', '/photos/Public', { headers: { 'x-amz-acl': 'public-read' } })
  await ask('PUT', '/photos/Private')
  await open()
  await signIn()
  await page.getByText('Partly public').waitFor()
  for (const access of ['Public', 'Private']) {
    await open(`#bucket=photos&object=${access}`)
    await expect.poll(() => page.locator('dl').textContent()).toContain(`Access${access}`)
  }
  await open('#bucket=photos&view=settings')
  await page.getByText('All others need a key').waitFor()
  expect(complaints).toEqual([])
})
