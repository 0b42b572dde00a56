// POST forms from `createPresignedPost`, sent by a page of another origin.
// @module-tag chromium
// @module-tag openssl
// @module-tag s3-clients
import { openBrowser } from '@backpack/test-cluster/browser'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Reader } from './reader.js'

const sign = `
import { createPresignedPost } from '@aws-sdk/s3-presigned-post'
import { s3 } from './s3.mjs'

const Conditions = [['content-length-range', 1, 20000], ['starts-with', '$success_action_redirect', '']]
console.log(JSON.stringify(await createPresignedPost(s3, { Bucket: 'photos', Key: 'up/\${filename}', Conditions })))
`

test('Chromium submits a signed form without a CORS rule, and a script reads the response with one', async () => {
  const reader = await Reader.start()
  reader.write('sign.mjs', sign)
  const { url, fields } = JSON.parse(await reader.type(`'${process.execPath}' sign.mjs`)) as {
    url: string
    fields: Record<string, string>
  }
  const site = createServer((_request, response) => {
    const inputs = Object.entries({ ...fields, success_action_redirect: `${origin}/done` }).map(
      ([name, value]) => `<input type=hidden name="${name}" value="${value}">`,
    )
    response.setHeader('content-type', 'text/html; charset=utf-8').end(`
      <form method=post enctype=multipart/form-data action="${url}">
        ${inputs.join('')}<input type=file name=file><input type=submit name=upload>
      </form>`)
  })
  const origin = `http://127.0.0.1:${await listenOnFreePort(site)}`
  const page = await (await openBrowser()).newPage()
  await page.goto(origin)
  const name = 'Kätzchen + 100% & co.jpg'
  await page.setInputFiles('[type=file]', join(reader.home, 'pictures/pets', name))
  await page.click('[type=submit]')
  await page.waitForURL('**/done?*')
  expect(new URL(page.url()).searchParams.get('key')).toBe(`up/${name}`)

  await reader.allowOrigin(origin, 'applications/browser-uploads.md')
  const send = (sizeBytes: number) =>
    page.evaluate(`(async () => {
      const body = new FormData(document.forms[0])
      body.delete('success_action_redirect')
      body.set('file', new File([new Uint8Array(${sizeBytes})], '${sizeBytes}'))
      const response = await fetch(document.forms[0].action, { method: 'POST', body })
      return response.status + (await response.text())
    })()`)
  await expect.poll(() => send(20_000)).toBe('204')
  expect(await send(2_000_000)).toMatch(/^400.*EntityTooLarge/s)
  await reader.type(`npx backpack-cluster export photos out && cmp 'pictures/pets/${name}' 'out/up/${name}'`)
  expect(await reader.type('ls out/up')).toBe(`20000\n${name}\n`)
})
