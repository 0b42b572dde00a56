import assert from 'node:assert/strict'
import { once } from 'node:events'
import { assertStored, large, photo, small } from './photos.mjs'

process.env.PORT = '0'
const { server } = await import('../app.mjs')
if (!server.listening) await once(server, 'listening')

for (const bytes of [small, large, photo]) {
  const body = new FormData()
  body.set('photo', new Blob([bytes]), 'cat.jpg')
  const response = await fetch(`http://127.0.0.1:${server.address().port}/photos`, { method: 'POST', body })
  assert.equal((await assertStored((await response.json()).key, bytes)).ContentType, 'image/jpeg')
}
server.close().closeAllConnections()
