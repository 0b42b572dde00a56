// The section on the AWS CLI in docs/applications/s3-clients.md. Above 8 MB it copies in parts, and carries the tags over by itself.
// @module-tag aws-cli
// @module-tag openssl
// @module-tag s3-clients
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findAwsCli } from '../../setup/programs.mjs'
import { Reader } from './reader.js'

test('aws s3 sync and mv carry large objects and their tags between buckets', async () => {
  const reader = await Reader.start()
  fs.mkdirSync(join(reader.home, 'bin'))
  fs.symlinkSync(findAwsCli() ?? '', join(reader.home, 'bin/aws'))
  reader.here.set('aws s3', '~/bin/aws s3')
  reader.write('pictures/film.mp4', randomBytes(9_000_000))
  await reader.follow('AWS CLI')
  const aws = (args: string) => reader.type(`aws ${args} --endpoint-url http://127.0.0.1:12002`)
  const tagging = '--tagging "TagSet=[{Key=album,Value=summer 2026}]"'
  await Promise.all([
    aws(`s3api put-object-tagging --bucket photos --key 2026/film.mp4 ${tagging}`),
    aws('s3 mb s3://archive'),
  ])
  expect((await aws('s3 sync s3://photos s3://archive --no-progress')).match(/^copy: /gm)).toHaveLength(4)
  expect(await aws('s3 sync s3://photos s3://archive')).toBe('')
  await aws('s3 mv --recursive s3://archive/2026/ s3://photos/old/')
  const [left, tags] = await Promise.all([
    aws('s3 ls --recursive s3://archive'),
    aws('s3api get-object-tagging --bucket photos --key old/film.mp4'),
    aws('s3 sync s3://photos/old/ back'),
  ])
  expect([left, JSON.parse(tags)]).toEqual(['', { TagSet: [{ Key: 'album', Value: 'summer 2026' }] }])
  await reader.type('diff -r pictures back')
})
