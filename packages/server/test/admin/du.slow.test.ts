import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import pMap from 'p-map'
import { expect, test } from 'vitest'
import { folderUsage } from '../../../coordinator/src/client.js'
import { s3Client } from '../start/s3-client.js'
import { key, keyVariables, startedCommand } from '../start/started.js'

test('the command and the client library add up the same subfolders, over several pages', async () => {
  const directory = temporaryDirectory()
  const server = await startedCommand([directory], keyVariables)
  const owner = s3Client(server.url, key)
  const put = async (name: string, sizeBytes: number) =>
    expect(await owner.status('PUT', `/photos/${name}`, 'x'.repeat(sizeBytes))).toBe(200)
  await pMap(Array(1_010).keys(), (at) => put(`users/1/${at}`, 1), { concurrency: 32 })
  await put('users/a%20%2B%25%C3%A4/deep/b', 5_000)
  await put('users/list.txt', 7)
  await put('users2/c', 9)

  const expected = {
    prefix: 'users/',
    objects: 1_012,
    sizeBytes: 6_017,
    folders: [
      { prefix: 'users/a +%ä/', objects: 1, sizeBytes: 5_000 },
      { prefix: 'users/1/', objects: 1_010, sizeBytes: 1_010 },
    ],
  }
  const du = (...words: string[]) => runHosted('backpack', ['du', ...words, '--file', directory])
  expect(JSON.parse((await du('photos/users', '--json')).stdout)).toEqual(expected)
  expect((await du('photos')).stdout).toMatch(/1,012 +users\/\n.* 1 +users2\/\n.*1,013 +total\n$/)
  expect((await du('missing')).stderr).toContain('There is no bucket missing')
  const access = { endpoint: server.url, credentials: key, bucket: 'photos' }
  expect(await folderUsage({ ...access, prefix: 'users/' })).toEqual(expected)
  await expect(folderUsage({ ...access, prefix: 'users' })).rejects.toThrow('must be a folder')
})
