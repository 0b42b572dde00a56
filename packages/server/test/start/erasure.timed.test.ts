// The erasure period holds for multipart objects through a restart and a missing disk, and `backpack erased` tells the truth about it.
import { runHosted } from '@backpack/test-cluster/command-host'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { filesBelow, Machine, serve, unmount } from '../backup/machine.js'

const periodMs = 10_000
const secret = 'the content that must be erased'

test('a multipart object is erased in time, and certified only when no disk has it', async () => {
  const { directory, disks } = new Machine()
  const backpack = (...args: string[]) => runHosted('backpack', args)
  const erased = (name: string) => backpack('erased', directory, name)
  const isOn = (disk: string) => filesBelow(disk).some((path) => readFileSync(path).includes(secret))
  const first = await serve({ directory, disks })
  const uploadId = /<UploadId>(\w+)/.exec((await first.send('POST', 'my%20cat.jpg?uploads')).text)?.[1]
  const { etag } = await first.send('PUT', `my%20cat.jpg?partNumber=1&uploadId=${uploadId}`, secret)
  const list = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`
  await first.send('POST', `my%20cat.jpg?uploadId=${uploadId}`, list)
  await untilSettled(directory)
  expect(await erased('photos/my cat.jpg')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Only the current') as unknown,
  })
  for (const name of ['fotos/my cat.jpg', 'photos/', 'photos/*', '9:cat.jpg'])
    expect(await erased(name), name).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('proves nothing') as unknown,
    })
  await backpack('retention', '--erase-after', `${periodMs / 1_000}s`, '--yes', '--file', directory)
  await first.close()

  const mount = unmount(disks[1])
  const second = await serve({ directory })
  await second.send('DELETE', 'my%20cat.jpg')
  const deadlineMs = performance.now() + periodMs
  await second.close()
  const third = await serve({ directory })
  await expect.poll(() => isOn(disks[0]), { timeout: deadlineMs - performance.now() }).toBe(false)
  // The erasure can end before the server has first judged its missing disk.
  await expect
    .poll(async () => (await backpack('status', '--file', directory, '--json')).stdout)
    .toContain('ERASURE_LATE')
  expect(await erased('photos/my cat.jpg')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('is missing') as unknown,
  })
  await third.close()

  mount()
  for (const name of ['photos/my cat.jpg', 'my cat.jpg', `${second.url}/photos/my%20cat.jpg?w=100`])
    expect(await erased(name), name).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/OLD BYTES \(-\/p\//) as unknown,
    })
  await serve({ directory })
  await expect.poll(async () => (await erased('photos/my cat.jpg')).code, { interval: 500 }).toBe(0)
  expect(disks.filter(isOn)).toEqual([])
})
