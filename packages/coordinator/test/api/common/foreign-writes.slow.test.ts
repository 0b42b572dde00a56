// Cross-site requests from Chromium change nothing. Pages of the gateway itself may write.
// @module-tag chromium
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { openBrowser } from '@backpack/test-cluster/browser'
import { send } from '@backpack/test-cluster/http-request'
import { createServer } from 'node:http'
import { describe, expect, it } from 'vitest'
import { smallGateway } from '../gateway/small-gateway.js'

describe('Chromium', () => {
  /** Sends the requests that a page may send without a preflight, and a form. */
  const attack = (urls: readonly string[]) => `(async () => {
    const [form, ...urls] = ${JSON.stringify(urls)}
    for (const url of urls) await fetch(url, { method: 'POST', mode: 'no-cors', body: 'planted' })
    document.body.innerHTML = '<form method="post" enctype="text/plain" action="' + form + '"><input name="a" value="b">'
    document.forms[0].submit()
  })()`

  it.each(['127.0.0.1', 'localhost', 'other.example'])(
    'deletes and stores nothing for a page of %s',
    async (host) => {
      const gateway = await smallGateway({ nodesPerShard: [1] })
      const { gatewayPort } = gateway
      expect((await send(gatewayPort, 'PUT', '/upload/1/kept', { body: 'kept' })).status).toBe(200)
      const browser = await openBrowser()
      const elsewhere = await listenOnFreePort(
        createServer((_request, response) => {
          response.setHeader('Content-Type', 'text/html').end('<!doctype html><body>')
        }),
      )
      // Over plain HTTP, Chromium sends Sec-Fetch-Site to this machine only, not to the other name.
      for (const base of [`http://127.0.0.1:${gatewayPort}`, `http://photos.example:${gatewayPort}`]) {
        const page = await browser.newPage()
        await page.goto(`http://${host}:${elsewhere}/`)
        const left = page.waitForResponse(`${base}/upload/1/form`)
        await page.evaluate(
          attack(['/upload/1/form', '/upload/1/planted', '/delete/1/kept'].map((each) => base + each)),
        )
        expect((await left).status()).toBe(403)
      }
      const store = gateway.node('11')
      expect((await store.read('kept'))?.toString()).toBe('kept')
      expect(await store.read('planted')).toBeUndefined()
      expect(await store.read('form')).toBeUndefined()
    },
  )

  it('uploads for a page of the gateway itself', async () => {
    const gateway = await smallGateway({ nodesPerShard: [1] })
    const browser = await openBrowser()
    const page = await browser.newPage()
    for (const host of ['127.0.0.1', 'photos.example']) {
      await page.goto(`http://${host}:${gateway.gatewayPort}/ping/`)
      const upload = `fetch('/upload/1/${host}', { method: 'PUT', body: 'x' }).then(({ status }) => status)`
      expect(await page.evaluate(upload)).toBe(200)
    }
  })
})
