import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { Readable } from 'node:stream'
import { assertAnswer, assertEmpty, large, small } from './photos.mjs'

const require = createRequire(import.meta.url)
const { config } = require('../config/plugins.js')({ env: (name) => process.env[name] }).upload
const provider = require(`@strapi/provider-upload-${config.provider}`).init(config.providerOptions)

for (const bytes of [small, large]) {
  const file = { hash: 'cat_0a1b', ext: '.jpg', mime: 'image/jpeg', stream: Readable.from(bytes) }
  await provider.uploadStream(file)
  assert.equal(file.url, `${config.providerOptions.s3Options.endpoint}/photos/cat_0a1b.jpg`)
  assert.equal((await fetch(file.url)).status, 403)
  await assertAnswer(await fetch((await provider.getSignedUrl(file)).url), 200, bytes)
  await provider.delete(file)
  await assertEmpty()
}
