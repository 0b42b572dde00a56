// @module-tag chromium
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { webhookReceiver } from '@backpack/test-cluster/webhook-receiver'
import { expect, test } from 'vitest'
import { checkPage, openConsole } from './console-page.js'

test('the health page and the settings show the target of a bucket, its backlog and its last error', async () => {
  const directory = temporaryDirectory()
  const { page, open, ask, complaints } = await openConsole({ directory })
  const receiver = Object.assign(await webhookReceiver(), { status: 422, response: 'No such album' })
  await runHosted('backpack', ['bucket', 'notify', 'photos', receiver.alertUrl, '--file', directory])
  await ask('PUT', '/photos/cat')
  await page.setViewportSize({ width: 360, height: 740 })
  const card = page.getByRole('region', { name: 'Events of photos' })
  for (const address of ['#view=health', '#bucket=photos&view=settings']) {
    await open(address)
    await expect.poll(() => card.textContent()).toMatch(/127\.0\.0\.1:\d+1 event waiting.*No such album/)
    await checkPage(page)
  }
  receiver.status = 200
  await expect.poll(() => card.textContent()).toMatch(/0 events waiting$/)
  expect(complaints).toEqual([])
})
