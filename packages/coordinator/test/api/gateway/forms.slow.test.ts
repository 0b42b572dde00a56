// Forms with a file as curl and Chromium send them.
// @module-tag chromium
// @module-tag curl
import { openBrowser } from '@backpack/test-cluster/browser'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { smallGateway } from './small-gateway.js'

const photo = Buffer.from('\r\n--x\r\nno end: \0\xff', 'latin1')

it('curl -F and a page in Chromium upload a photo', async () => {
  const gateway = await smallGateway({ nodesPerShard: [1] })
  const path = join(temporaryDirectory(), 'cat.png')
  writeFileSync(path, photo)
  const target = `${gateway.gatewayUrl}/upload/1/curl`
  await promisify(execFile)('curl', ['-sS', '--fail', '-F', `photo=@${path}`, target])
  expect((await gateway.node('11').read('curl'))?.equals(photo)).toBe(true)
  const page = await (await openBrowser()).newPage()
  await page.goto(`${gateway.gatewayUrl}/ping/`)
  const upload = `(async () => {
    const form = new FormData()
    form.set('photo', new File(['meow'], 'cat.jpg', { type: 'image/jpeg' }))
    return (await fetch('/upload/1/page', { method: 'POST', body: form })).status
  })()`
  expect(await page.evaluate(upload)).toBe(200)
  expect((await gateway.node('11').read('page'))?.toString()).toBe('meow')
})
