import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { config } from '../s3.mjs'
import { upload } from '../upload.mjs'
import { assertStored, large } from './photos.mjs'

const { Location, ETag } = await upload('films/large.jpg', Readable.from(large))
assert.equal(Location, `${config.endpoint}/photos/films/large.jpg`)
assert.equal((await assertStored('films/large.jpg', large)).ETag, ETag)
