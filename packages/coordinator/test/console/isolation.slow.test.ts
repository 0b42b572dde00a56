// @module-tag chromium
// Uploaded documents and other sites get nothing from the console.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { admin, openConsole } from './console-page.js'

test('an uploaded SVG or page does not run in the console, or with its origin in the same tab', async () => {
  const { page, ask, open, signIn } = await openConsole(admin)
  const script = `<script>sessionStorage.setItem('ran', 'yes')</script>`
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9">${script}<foreignObject/></svg>`
  await ask('PUT', '/photos/a.svg', { body: svg, headers: { 'content-type': 'image/svg+xml' } })
  await ask('PUT', '/photos/a.html', { body: script, headers: { 'content-type': 'text/html' } })
  await open()
  await signIn()
  await page.getByRole('heading', { name: 'Buckets', exact: true }).waitFor()
  for (const [key, shown] of [
    ['a.svg', 'img.loaded'],
    ['a.html', '.frame .icon'],
  ] as const) {
    await open(`#bucket=photos&object=${key}`)
    await page.getByRole('dialog').locator(shown).waitFor()
    if (key === 'a.svg') await page.getByLabel('Share').selectOption('The original, with its metadata')
    const link = await page.getByRole('textbox', { name: 'Presigned link' }).inputValue()
    expect((await page.goto(link))?.status()).toBe(200)
    expect(await page.evaluate('origin')).toBe('null')
    await expect(page.evaluate('sessionStorage.length')).rejects.toThrow('SecurityError')
  }
  await open()
  expect(await page.evaluate("sessionStorage.getItem('ran')")).toBeNull()
})

test('a page of another origin cannot change an open server through the console, or frame it', async () => {
  const { page, origin, ask } = await openConsole()
  const site = createServer((_, response) => response.end('<p>another site</p>')).listen(0, '127.0.0.1')
  await once(site, 'listening')
  onTestFinished(() => void site.close())
  await page.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}/`)
  const body = JSON.stringify({ origins: ['https://theirs.example'] })
  const route = '/-/ui/setting?bucket=photos&name=cors'
  await page.evaluate(
    `fetch('${origin}${route}', { method: 'POST', mode: 'no-cors', body: '${body}' }).then(() => 0, () => 0)`,
  )
  expect((await ask('GET', '/photos?cors')).status).toBe(404)

  await page.setContent(`<iframe src="${origin}/-/ui"></iframe>`)
  expect(page.frames().map((frame) => frame.url())).not.toContain(`${origin}/-/ui`)
  expect((await ask('POST', route, { body })).status).toBe(200)
  expect((await ask('GET', '/photos?cors')).status).toBe(200)
})
