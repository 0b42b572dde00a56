import assert from 'node:assert/strict'
import { once } from 'node:events'
import { assertStored, assertWidth, large, photo, small } from './photos.mjs'

process.env.PORT = '0'
const { server } = await import('../app.mjs')
if (!server.listening) await once(server, 'listening')

for (const bytes of [small, large, photo]) {
  const body = new FormData()
  body.set('photo', new Blob([bytes]), 'cat.jpg')
  const page = await fetch(`http://127.0.0.1:${server.address().port}/photos`, { method: 'POST', body })
  assert.equal((await assertStored(page.url.split('/').at(-1), bytes)).ContentType, 'image/jpeg')
  const [, src] = /^<img src="(.+)">$/.exec(await page.text())
  assert.equal((await fetch(src.replace(/\?.*/, '?w=400'))).status, 403)
  if (bytes === photo) await assertWidth(src, 400)
}
server.close().closeAllConnections()
