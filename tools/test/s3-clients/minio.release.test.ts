// docs/applications/minio.md, with a real MinIO.
// @module-tag minio
// @module-tag rclone
// @module-tag s3-clients
import { expect, test } from 'vitest'
import { Reader } from './reader.js'
import { minioSecret as secret, startMinio } from './start-minio.js'

test('a bucket moves from MinIO with all its metadata while it changes, and moves back', async () => {
  const reader = await Reader.start('applications/minio.md', { 'app.secret': secret })
  const [minio, backpack] = [await startMinio(reader), 'http://127.0.0.1:12002']
  const key = `AWS_ACCESS_KEY_ID=app AWS_SECRET_ACCESS_KEY=${secret}`
  const trial = (args: string) => reader.type(`${key} node trials/move.mjs ${args}`)
  // An object that a request has fetched gets its date from a header, which has whole seconds.
  const describe = async (endpoint: string) =>
    JSON.parse((await trial(`describe ${endpoint}`)).replaceAll(/\.\d{3}Z/g, 'Z')) as Record<string, object>
  await trial(`fill ${minio}`)
  const before = await describe(minio)
  expect(before).toMatchObject({
    'film.mp4': { ETag: expect.stringMatching(/-2"$/) as string, tags: { kind: 'film' } },
  })
  await reader.follow('Public folders and lifecycle rules')
  expect(await reader.follow('Trying the move')).toContain('The copy fits')
  await expect(reader.follow('Switching over')).rejects.toThrow('will become readable')

  // At this rate, the copy cannot finish.
  reader.here.set('photos s3://photos --s3-endpoint', 'photos s3://photos --yes --rate 1kb --s3-endpoint')
  await reader.follow('Switching over')
  const status = (key: string) =>
    fetch(`http://${reader.here.get('127.0.0.1:12002')}/photos/${key}`, { method: 'HEAD' })
  expect([await status('public/a.jpg'), await status('cat.jpg')]).toMatchObject([
    { status: 200 },
    { status: 403 },
  ])
  await trial(`change ${backpack}`)
  await expect(describe(backpack)).rejects.toThrow('still being copied')
  await expect(reader.follow('Finishing')).rejects.toThrow('only in the origin')

  reader.here.set('photos s3://photos --s3-endpoint', 'photos s3://photos --yes --s3-endpoint')
  await reader.follow('Switching over')
  await expect.poll(() => reader.type('backpack status --file ./data')).toContain('and verified')
  await reader.follow('Finishing')
  const moved = await describe(backpack)
  expect(moved).toEqual({
    ...before,
    'old.jpg': undefined,
    'new.jpg': expect.anything() as object,
    'cat.jpg': { ...before['cat.jpg'], tags: { kind: 'pet' } },
  })
  expect(await describe(minio)).toEqual(before)

  reader.here.set('rclone sync', '2>&1 rclone --retries 1 -v sync').set('rclone check', '2>&1 rclone check')
  const printed = await reader.follow('Going back')
  expect(printed).toMatch(/^Exported 2 photos .*, 8 already present/)
  expect(printed.match(/\S+: (?:Copied|Deleted|Updated)/g)).toEqual(['old.jpg: Deleted'])
  for (const result of [': 0 differences found', ': 1 hashes could not be checked', ': 10 matching files'])
    expect(printed).toContain(result)

  // MinIO and Backpack sign the white space of this header differently.
  const header = "--header 'x-amz-meta-file: 9.41\u202fAM'"
  await reader.type(`npx backpack import pictures photos --file ./data --prefix shots/ ${header}`)
  const exported = await reader.type(
    `npx backpack export photos s3://back --file ./data --s3-endpoint ${minio} --verify`,
  )
  expect(exported).toContain('Read back 13 photos: 0 differ')
})
