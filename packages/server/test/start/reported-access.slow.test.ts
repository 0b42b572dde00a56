// What `backpack start` and the commands say about access, and who can read the files that they write.
import { FileTree } from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import { otherModes } from '@backpack/test-cluster/modes-below'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { send } from '@backpack/test-cluster/http-request'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { backpackCluster } from '../admin/backpack-cluster.js'
import { prepare } from '../../../coordinator/test/api/s3/signing.js'
import { key, keyVariables, startedCommand } from './started.js'

const closed = { directories: 0o700, files: 0o600 }

test('doctor warns of a private upload after the server has stopped, and data and exports are private', async () => {
  const umask = process.umask(0o022)
  onTestFinished(() => void process.umask(umask))
  const [directory, exported] = [join(temporaryDirectory(), 'data'), join(temporaryDirectory(), 'export')]
  const variables = { ...keyVariables, BACKPACK_BUCKET: 'photos' }
  const { url, command, signed, anonymous, stop } = await startedCommand(
    [directory, '--public-read'],
    variables,
  )
  const run = (words: string) => backpackCluster([...words.split(' '), '--file', directory])
  const signer = { user: key.accessKeyId, token: key.secretAccessKey }
  const { target, headers, body } = await prepare('PUT', '/photos/a/passport', {
    ...signer,
    body: 'a',
    headers: { 'x-amz-acl': 'private' },
  })
  expect((await send(Number(new URL(url).port), 'PUT', target, { headers, body })).status).toBe(200)
  await command.printed(/Opens in bucket photos: anybody may read every object/)
  await command.printed(/asked for a private ACL/)
  expect((await run('bucket allow photos * --prefix a/')).code).toBe(0)
  expect(await signed.status('DELETE', '/photos?policy')).toBe(400)
  expect(await anonymous.get('/photos/a/passport')).toBe('a')
  expect(await run(`export photos ${exported}`)).toMatchObject({ code: 0 })
  await expect.poll(() => existsSync(join(directory, 'store-1/names/level/CURRENT'))).toBe(true)
  expect([otherModes(directory, closed), otherModes(exported, closed)]).toEqual([[], []])
  await stop()
  const { stdout } = await run('doctor')
  expect(stdout).toContain('Bucket photos is public: anybody may read every object')
  expect(stdout).toContain('have asked for a private ACL, such as a/passport')
  expect(stdout).toContain('bucket object-acls photos --keep-public')

  expect((await run('bucket deny photos *')).stdout).toContain(
    'Closes in bucket photos: strangers can no longer read every object',
  )
  expect((await run('bucket variants photos --widths 400 --prefix shop/')).stderr).not.toContain(
    'did not name',
  )
  const opened = 'anybody may get variants (widths 400 800) of every object without a watermark'
  expect(await run('bucket variants photos --widths 400,800')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/did not name.*Nothing was changed.*add --yes/s) as string,
  })
  expect(await run('bucket variants photos --widths 400,800 --yes')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(`Opens in bucket photos: ${opened}`) as string,
    stderr: expect.stringContaining(`did not name: in bucket photos, ${opened}`) as string,
  })
  const [backup, restored] = [`${directory}-backup`, `${directory}-restored`]
  await runHosted('backpack', ['backup', directory, backup])
  expect((await runHosted('backpack', ['restore', backup, restored])).stdout).toContain(
    `Bucket photos is public: ${opened}`,
  )
})

test('a bucket that is open beside keys keeps serving, and fails the check until the owner decides', async () => {
  const directory = join(temporaryDirectory(), 'data')
  const run = (words: string) => runHosted('backpack', [...words.split(' '), '--file', directory])
  await (await startedCommand([directory], keyVariables)).stop()
  await run('bucket add blog')
  {
    await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
    const { data, version } = (await tree.get('/buckets-map'))!
    const { buckets } = JSON.parse(String(data)) as { buckets: { blog: { acl: unknown[] } } }
    buckets.blog.acl = []
    await tree.set('/buckets-map', Buffer.from(JSON.stringify(buckets)), version)
  }
  const { anonymous } = await startedCommand([directory], keyVariables)
  expect(await anonymous.status('PUT', '/blog/a', 'a')).toBe(200)
  const problem = /read and write bucket blog, although keys exist.*bucket allow blog '\*' --write/s
  expect(await run('status --check')).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(problem) as string,
  })
  await run('bucket allow blog * --write')
  await expect.poll(async () => (await run('status --check')).code).toBe(0)
  expect(await anonymous.status('PUT', '/blog/b', 'b')).toBe(200)
})
