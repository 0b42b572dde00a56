// rclone renames and touches an object with CopyObject.
// @module-tag rclone
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { tokenOf } from './signing.js'
import { smallS3 } from './small-s3.js'

test('rclone touch keeps the expiry of an object, and rclone moveto leaves it behind', async () => {
  const { ask, outcome, s3 } = await smallS3({ lists: true })
  const env = {
    PATH: process.env['PATH'],
    HOME: temporaryDirectory(),
    AWS_EC2_METADATA_DISABLED: 'true',
    RCLONE_S3_PROVIDER: 'Other',
    RCLONE_S3_ENDPOINT: `http://127.0.0.1:${s3.port}`,
    RCLONE_S3_ACCESS_KEY_ID: 'wendy',
    RCLONE_S3_SECRET_ACCESS_KEY: tokenOf('wendy'),
  }
  const rclone = (...args: string[]) => promisify(execFile)('rclone', ['--retries=1', '-v', ...args], { env })
  const expiry = { 'x-backpack-expires-at': 'Sun, 06 Nov 2044 08:49:37 GMT' }
  const { etag } = (await ask('PUT /photos/temporary', { body: 'photo', headers: expiry })).headers
  await rclone('touch', ':s3:photos/temporary')
  const touched = (await ask('HEAD /photos/temporary')).headers
  expect(touched).toMatchObject({ etag, 'x-amz-meta-mtime': expect.any(String) as string })
  expect.soft(touched).toMatchObject(expiry)
  await ask('PUT /photos/temporary', { body: 'photo', headers: expiry })
  expect((await rclone('moveto', ':s3:photos/temporary', ':s3:photos/final')).stderr).toContain('server-side')
  const { text, headers } = await ask('GET /photos/final')
  expect([text, headers['x-backpack-expires-at']]).toEqual(['photo', undefined])
  expect(await outcome('GET /photos/temporary')).toBe('404 NoSuchKey')
})
