// The JavaScript of docs/guides/s3-clients.md. The script for each library is in tools/s3-clients/trials.
// @module-tag chromium
// @module-tag openssl
// @module-tag s3-clients
import { openBrowser } from '@backpack/test-cluster/browser'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Reader } from './reader.js'

const node = `'${process.execPath}'`

const trials = ['client-s3', 'checksums', 'lib-storage', 'strapi', 'payload', 'tus', 'minio', 'virtual-hosts']

// One process for all, because loading the AWS SDK takes longer than a trial.
test(`these libraries work: ${trials.join(', ')}`, async () => {
  const reader = await Reader.start()
  const printed = await reader.type(`${node} trials/run.mjs ${trials.join(' ')}`)
  expect(printed.match(/(?<=^passed: ).*/gm)).toEqual(trials)
})

test('the SDK shows what to change without path-style addresses, and at the plain port', async () => {
  const reader = await Reader.start()
  expect(await reader.type(`${node} trials/run.mjs wrong-endpoint`)).toContain('passed: wrong-endpoint')
})

test('Chromium uploads to a presigned link, once its origin is allowed', async () => {
  const reader = await Reader.start()
  const site = createServer((request, response) => {
    if (request.url !== '/page.mjs') response.setHeader('content-type', 'text/html').end('<input type=file>')
    else
      response.setHeader('content-type', 'text/javascript').end(readFileSync(join(reader.home, 'page.mjs')))
  })
  const origin = `http://127.0.0.1:${await listenOnFreePort(site)}`
  reader.write('sign.mjs', "import { linkFor } from './link.mjs'; console.log(await linkFor('my cat.jpg'))")
  const link = JSON.stringify((await reader.type(`${node} sign.mjs`)).trim())
  const page = await (await openBrowser()).newPage()
  await page.goto(origin)
  await page.setInputFiles('input', join(reader.home, 'pictures/cat.jpg'))
  const send = () =>
    page.evaluate(
      `import('/page.mjs').then(({ send }) => send(${link}, document.querySelector('input').files[0]))`,
    )
  await expect(send()).rejects.toThrow('Failed to fetch')
  await reader.allowOrigin(origin)
  await expect.poll(send).toMatch(/^"[\da-f]{32}"$/)
  await reader.type("npx backpack-cluster export photos out && cmp pictures/cat.jpg 'out/my cat.jpg'")
})
