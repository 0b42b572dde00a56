import assert from 'node:assert/strict'
import { storage as publicStorage } from '../public-storage.mjs'
import { config } from '../s3.mjs'
import { storage } from '../storage.mjs'
import { assertAnswer, assertEmpty, assertStored, small } from './photos.mjs'

const { collections } = storage({
  telemetry: false,
  collections: [{ slug: 'media', fields: [], upload: true }],
})
const [{ hooks, upload }] = collections
const doc = { id: 1, filename: 'my cat.jpg', mimeType: 'image/jpeg' }
const payload = { logger: console, update: async () => doc, find: async () => ({ docs: [doc] }) }
const read = (headers) =>
  upload.handlers[0]({ payload, headers: new Headers(headers) }, { doc, params: { filename: doc.filename } })

const req = { payload, file: { data: small, size: small.length } }
for (const hook of hooks.afterChange) await hook({ doc, operation: 'create', req })
const { ETag } = await assertStored(doc.filename, small)
await assertAnswer(await read(), 200, small)
await assertAnswer(await read({ range: 'bytes=5-9' }), 206, small.subarray(5, 10))
assert.equal((await read({ 'if-none-match': ETag })).status, 304)

for (const hook of hooks.afterDelete) await hook({ doc, req })
assert.equal((await read()).status, 404)
await assertEmpty()

const [{ fields }] = publicStorage({ collections: [{ slug: 'media', fields: [], upload: true }] }).collections
const [urlOf] = fields.find(({ name }) => name === 'url').hooks.afterRead
assert.equal(await urlOf({ data: doc }), `${config.endpoint}/photos/my%20cat.jpg`)
