// A multipart object whose name is in one shard, while a part was in another that is lost.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { expect, test } from 'vitest'
import { Machine, serve, unmount } from './machine.js'

test('a rewind from a backup restores the parts that were in a lost shard', async () => {
  const machine = new Machine()
  const { directory, disks, target } = machine
  const run = async (program: 'backpack' | 'backpack-cluster', ...args: string[]) => {
    const { code, stderr } = await runHosted(program, [...args, '--file', directory])
    expect(code, stderr).toBe(0)
  }
  let server = await serve({ directory, disks: [disks[0]] })
  const [, uploadId] = /<UploadId>([^<]*)/.exec((await server.send('POST', 'film?uploads')).text) ?? []
  const putPart = async (number: number, body: string) => {
    const { etag } = await server.send('PUT', `film?uploadId=${uploadId}&partNumber=${number}`, body)
    return `<Part><PartNumber>${number}</PartNumber><ETag>${etag}</ETag></Part>`
  }
  const start = 'a'.repeat(5 * 1024 * 1024)
  const parts = [await putPart(1, start)]
  await run('backpack', 'grow', disks[1], '--force')
  await run('backpack-cluster', 'shard', 'disable', '1')
  // A bucket uses a new shard only after a pause.
  await expect.poll(() => server.send('PUT', 'probe', 'probe')).toBeDefined()
  parts.push(await putPart(2, 'end'))
  const list = `<CompleteMultipartUpload>${parts.join('')}</CompleteMultipartUpload>`
  await server.send('POST', `film?uploadId=${uploadId}`, list)
  await server.close()
  await machine.backUp()

  unmount(disks[0])
  server = await serve({ directory })
  await run('backpack', 'disk', 'replace', disks[0], temporaryDirectory(), '--force')
  await untilSettled(directory)
  expect((await server.send('GET', '')).text).toContain('<Key>film</Key>')
  await expect(server.send('GET', 'film')).rejects.toThrow('GET film: 5')
  await run('backpack', 'rewind', 'photos', '--to', 'now', '--from-backup', target, '--yes')
  expect((await server.send('GET', 'film')).text === `${start}end`).toBe(true)
})
