// Runs the recipe of docs/server/sizing.md.
import * as sdk from '@aws-sdk/client-s3'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { temporaryDirectory } from '../../src/helpers/temporary-directory.js'
import { readFileSync } from 'node:fs'
import { runInThisContext } from 'node:vm'
import { expect, test } from 'vitest'
import { imageUrl } from '../../../packages/coordinator/src/client.js'
import { key, keyVariables, startedCommand } from '../../../packages/server/test/start/started.js'

const docs = new URL('../../../docs/', import.meta.url)

test('an application keeps a reduced picture instead of the original', async () => {
  const server = await startedCommand([temporaryDirectory()], keyVariables)
  const s3 = new sdk.S3Client({
    endpoint: server.url,
    credentials: key,
    region: 'us-east-1',
    forcePathStyle: true,
  })
  const Body = readFileSync(new URL('sample.jpg', docs))
  await s3.send(new sdk.PutObjectCommand({ Bucket: 'photos', Key: 'incoming/1', Body }))
  const recipe = /```js\n([^]*?)```/.exec(readFileSync(new URL('server/sizing.md', docs), 'utf8'))![1]!
  const names = 'id, s3, getSignedUrl, imageUrl, GetObjectCommand, PutObjectCommand, DeleteObjectCommand'
  const run = runInThisContext(`async ({ ${names} }) => {${recipe}}`) as (scope: object) => Promise<void>
  await run({ ...sdk, id: 1, s3, getSignedUrl, imageUrl })

  const { Contents } = await s3.send(new sdk.ListObjectsV2Command({ Bucket: 'photos' }))
  expect(Contents?.map(({ Key }) => Key)).toEqual(['1.webp'])
  const stored = await s3.send(new sdk.GetObjectCommand({ Bucket: 'photos', Key: '1.webp' }))
  expect(await stored.Body?.transformToString('latin1')).toMatch(/^RIFF[^]{4}WEBP/)
})
