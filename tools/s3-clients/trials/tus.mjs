import assert from 'node:assert/strict'
import { tus } from '../tus.mjs'
import { assertEmpty, assertStored, large, withServer } from './photos.mjs'

async function ask(method, url, headers, body) {
  const answer = await fetch(url, { method, headers: { 'tus-resumable': '1.0.0', ...headers }, body })
  assert.ok(answer.ok, `${method}: ${answer.status} ${await answer.text()}`)
  return answer.headers
}

/** Asks where to go on, like a client that has lost its connection. */
async function sendUpTo(url, end) {
  const offset = (await ask('HEAD', url)).get('upload-offset')
  const headers = { 'upload-offset': offset, 'content-type': 'application/offset+octet-stream' }
  await ask('PATCH', url, headers, large.subarray(Number(offset), end))
  assert.equal((await ask('HEAD', url)).get('upload-offset'), String(end))
}

await withServer(tus.handle.bind(tus), async (origin) => {
  const begin = async () =>
    (await ask('POST', `${origin}/files`, { 'upload-length': large.length })).get('location')
  const givenUp = await begin()
  await sendUpTo(givenUp, 6_000_000)
  await ask('DELETE', givenUp)
  await assertEmpty()

  const url = await begin()
  for (const end of [1_000_000, 7_000_000, large.length]) await sendUpTo(url, end)
  await assertStored(url.split('/').at(-1), large)
})
