import assert from 'node:assert/strict'
import { upload } from '../multer.mjs'
import { assertStored, large, small, withServer } from './photos.mjs'

function handle(request, response) {
  upload.single('photo')(request, response, (error) => {
    assert.ifError(error)
    response.end(request.file.key)
  })
}

await withServer(handle, async (url) => {
  for (const bytes of [small, large]) {
    const body = new FormData()
    body.set('photo', new Blob([bytes]), 'cat.jpg')
    const key = await (await fetch(url, { method: 'POST', body })).text()
    assert.equal((await assertStored(key, bytes)).ContentType, 'image/jpeg')
  }
})
