// @module-tag chromium
import { createKey, registerDaemon } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { openBrowser } from '@backpack/test-cluster/browser'
import { send } from '@backpack/test-cluster/http-request'
import { type SmallCluster, smallCluster } from '@backpack/test-cluster/small-cluster'
import { expect, onTestFinished, test } from 'vitest'
import { smallS3 } from '../api/s3/small-s3.js'
import { checkPage, openConsole, type Page } from './console-page.js'

const often = { sizesEveryMs: 20 }

/** Opens the page. The second value has the browser's errors, such as a policy violation. */
async function openPage({ url }: SmallCluster): Promise<[Page, string[]]> {
  const browser = await openBrowser()
  const page = await browser.newPage()
  page.setDefaultTimeout(120_000)
  const complaints: string[] = []
  page.on('console', (message) => complaints.push(message.text()))
  page.on('pageerror', (error) => complaints.push(error.message))
  await page.goto(`${url}/-/ui`)
  return [page, complaints]
}

test('the page lists problems, and reports an unreachable coordinator', async () => {
  const cluster = await smallCluster({ limits: often })
  await send(cluster.port, 'PUT', '/a', { body: 'meow' })
  await cluster.node('12').stop()
  const [page, complaints] = await openPage(cluster)
  await page
    .getByRole('listitem')
    .filter({ hasText: 'Store 12' })
    .filter({ hasText: 'Start the store' })
    .waitFor()
  await page
    .getByRole('status')
    .filter({ hasText: 'Not healthy: 2 problems, 1 of them critical. Copies are missing for 1 photo.' })
    .waitFor()
  await page.getByRole('list', { name: 'Copies of shard 1' }).getByText('Store 12: down').waitFor()
  await page.getByText('Details', { exact: true }).click()
  await page.getByRole('row', { name: /^node-statistics ok \d+ s ago/ }).waitFor()
  await page.getByRole('slider', { name: 'Uploads' }).locator('canvas').waitFor()
  for (const width of [390, 1_280]) {
    await page.setViewportSize({ width, height: 800 })
    await checkPage(page)
  }
  expect(complaints).toEqual([])
  await cluster.drain()
  await page.getByRole('alert').filter({ hasText: 'is unreachable' }).waitFor()
  await page.getByText('Showing data from').waitFor()
})

test('a server with one disk is healthy only while it responds, and its page mentions no cluster', async () => {
  const { page, open } = await openConsole()
  await open('#view=health')
  await page.getByRole('status').getByText('Healthy: no problems found.').waitFor()
  expect(await page.locator('main').innerText()).not.toMatch(
    /\s(?:cluster|daemon|coordinator|queue|replica)/i,
  )
  await page.route('**/-/ui/health', (route) => route.abort())
  await page.getByRole('status').getByText('Unknown: not everything could be checked.').waitFor()
})

test('the first page shows a critical alarm, and leads to its remedy', async () => {
  const { page, open, complaints } = await openConsole({ store: { reserveBytes: 2 ** 50 } })
  await open()
  await page
    .getByRole('status')
    .filter({ hasText: /^Disk \/.+ is full/ })
    .waitFor()
  await page.setViewportSize({ width: 390, height: 800 })
  await checkPage(page)
  await page.getByRole('link', { name: 'Show remedy' }).click()
  await page.getByRole('listitem').filter({ hasText: 'backpack grow' }).waitFor()
  expect(complaints).toEqual([])
})

test('names and addresses from the cluster are rendered as text', async () => {
  const cluster = await smallCluster({ limits: often })
  const hostile = '<img src=x onerror="document.title=1">'
  const daemon = await registerDaemon(cluster.tree, {
    kind: 'replicator',
    url: hostile,
    packageVersion: hostile,
  })
  onTestFinished(() => daemon.close())
  const [page] = await openPage(cluster)
  await page.getByText('Details', { exact: true }).click()
  await page.getByRole('cell', { name: hostile }).first().waitFor()
  expect(await page.locator('img').count()).toBe(0)
  await expect.poll(() => page.title()).toMatch(/Health · Backpack$/)
})

test('on the combined port, an uploaded page cannot use a cached password', async () => {
  const { tree, s3, ask, coordinator } = await smallS3({ combined: true, buckets: { open: {} } })
  await createKey(tree, { accessKey: 'root', secretKey: new Secret('a-password'), buckets: [], admin: true })
  await expect.poll(() => coordinator.snapshot.adminAccess).not.toBe('open')
  const body = `<p>uploaded</p><script>fetch('/-/cluster'); document.title = 'ran'</script><iframe src="/-/cluster"></iframe>`
  await ask('PUT /open/page', { user: undefined, body, headers: { 'content-type': 'text/html' } })
  const page = await (await openBrowser()).newPage()
  await page.goto(`http://root:a-password@127.0.0.1:${s3.port}/-/cluster`)
  expect((await page.goto(`${s3.url}-/metrics`))?.status()).toBe(200)
  const received: string[] = []
  page.on('response', (response) => received.push(response.url()))
  await page.goto(`${s3.url}open/page`)
  expect([await page.title(), received]).toEqual(['', [`${s3.url}open/page`]])
})
