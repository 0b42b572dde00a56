// The guides for thumbnails, browser uploads, Next.js, Express and Rails.
// The scripts around their files are in tools/s3-clients/trials.
// @module-tag chromium
// @module-tag curl
// @module-tag openssl
// @module-tag rails
// @module-tag s3-clients
import { openBrowser } from '@backpack/test-cluster/browser'
import { findCommand } from '@backpack/test-cluster/page-commands'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { Reader } from './reader.js'

const node = `'${process.execPath}'`

test('backpack start serves the thumbnails of the guide to images', async () => {
  const reader = await Reader.start('applications/images.md')
  const { home } = reader
  expect(readFileSync(join(home, 'small.jpg')).toString('hex', 0, 2)).toBe('ffd8')
  expect(readFileSync(join(home, 'square.webp')).toString('latin1', 8, 12)).toBe('WEBP')
  expect(JSON.parse(await reader.follow('Dimensions of stored photos'))).toMatchObject({ type: 'image/jpeg' })
  expect(await reader.follow('Generating variants for stored photos')).toMatch(/1 variant .* of 1 photo/)
})

test('Chromium uploads to a private bucket, and displays the photo through a signed link', async () => {
  const guide = 'applications/browser-uploads.md'
  const reader = await Reader.start(guide)
  const port = await freePort()
  reader.here.set(':3000', `:${port}`)
  await reader.follow('Allowing uploads from your site')
  const credentials = findCommand(guide, 'export ').replace('export ', '')
  const command = findCommand(guide, 'node app').replace('node', node)
  await reader.launch(`env PORT=${port} ${credentials} ${command}`).printed(/^Open /m)

  const page = await (await openBrowser()).newPage()
  await page.goto(`http://localhost:${port}`)
  const upload = page.waitForRequest((request) => request.method() === 'PUT')
  await page.setInputFiles('input', join(reader.home, 'cat.jpg'))
  await page.waitForFunction("document.querySelector('img').naturalWidth === 400")
  const unsigned = (await upload).url().replace(/\?.*/, '')
  for (const url of [unsigned, `${unsigned}?w=400`]) expect((await fetch(url)).status, url).toBe(403)

  const alert = page.waitForEvent('dialog')
  await page.setInputFiles('input', { name: 'fake.jpg', mimeType: 'image/jpeg', buffer: Buffer.from('text') })
  expect((await alert).message()).toContain('415')
  await (await alert).dismiss()
})

test.each(['nextjs', 'express'])('the guide %s works as printed', async (name) => {
  const reader = await Reader.start(`applications/${name}.md`)
  mkdirSync(join(reader.home, 'app/node_modules'), { recursive: true })
  symlinkSync(workspaceRoot, join(reader.home, 'app/node_modules/backpack'))
  expect(await reader.type(`${node} trials/run.mjs ${name}`)).toContain(`passed: ${name}`)
})

test('Chromium uploads directly from a Rails form, which then displays the thumbnail', async () => {
  const reader = await Reader.start('applications/rails.md')
  const [, origin = ''] = await reader.launch('ruby trials/rails.rb').printed(/^Serving (\S+)\n/m)
  await reader.allowOrigin(origin)
  const page = await (await openBrowser()).newPage()
  await page.goto(`${origin}/users/1/edit`)
  await page.setInputFiles('input[type=file]', join(reader.home, 'cat.jpg'))
  const directUpload = page.waitForResponse((response) => response.request().method() === 'PUT')
  await page.click('input[type=submit]')
  expect((await directUpload).status()).toBe(200)
  await page.waitForFunction("document.querySelector('img')?.naturalWidth === 400")
  await reader.type(`curl -fsS ${origin}/users/1 | cmp cat.jpg`)
})
