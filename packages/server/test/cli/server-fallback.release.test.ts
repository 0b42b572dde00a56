// The commands for a single store, when they are given the directory, a bucket or the S3 port of a server.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { started } from '../start/started.js'

async function site() {
  const cwd = temporaryDirectory()
  const server = await started({ directory: join(cwd, 'data'), store: { reserveBytes: 0 } })
  for (const key of ['cat.txt', 'pets/dog.txt', 'zebra.txt'])
    await server.status('PUT', `/photos/${key}`, key)
  mkdirSync(join(cwd, 'uploads'))
  writeFileSync(join(cwd, 'uploads/new.txt'), 'new')
  const backpack = (words: string) => runHosted('backpack', words.split(' '), { cwd })
  return { server, backpack, cwd }
}

test('list prints a bucket, unless a single store has its name', async () => {
  const { server, backpack } = await site()
  expect(await backpack('list photos --delimiter /')).toMatchObject({
    code: 0,
    stdout: 'cat.txt\npets/\nzebra.txt\n',
  })
  expect(JSON.parse((await backpack('list photos/pets/ --json')).stdout)).toMatchObject({
    name: 'pets/dog.txt',
    sizeBytes: 12,
  })
  expect((await backpack('list videos')).stderr).toContain('is not a store')
  expect((await backpack('list photos --json --headers')).code).toBe(2)

  await backpack('import uploads ./photos')
  expect((await backpack('list photos')).stdout).toBe('new.txt\n')
  await server.close()
  expect((await backpack('list photos --file data --after pets/dog.txt')).stdout).toBe('zebra.txt\n')
})

test('the other commands print a command that works, with the same options', async () => {
  const { server, backpack } = await site()
  for (const [words, printed] of [
    ['list data', 'zebra.txt'],
    ['info data photos/cat.txt --json', '"verified"'],
    ['check photos', ''],
    ['dump-index data', 'zebra.txt'],
    ['hold data --release', 'Released.'],
    ['erased photos cat.txt', ''],
    ['undelete cat.txt photos --list', 'is there now'],
    ['undelete photos/cat.txt photos --list', 'is there now'],
    [`upload uploads/new.txt --url ${server.url}`, '/photos/new.txt'],
    [`get cat.txt --url ${server.url}`, 'cat.txt'],
    [`list --url ${server.url}/photos/pets`, 'pets/dog.txt'],
  ] as const) {
    const { code, stderr } = await backpack(words)
    expect(code, words).toBe(1)
    expect(stderr).not.toContain('<Error>')
    const advised = /^ {2}backpack (.*)/m.exec(stderr)?.[1] ?? ''
    // A server on a free port does not record its address, so it is not recognised by its URL.
    const followed = await backpack(advised.replace('BUCKET', 'photos').replace('DATA_DIRECTORY', 'data'))
    expect(followed, stderr).toMatchObject({ code: 0, stdout: expect.stringContaining(printed) as string })
  }
  expect((await backpack('compact photos --dry-run')).stderr).toContain(
    'backpack compact --file data --dry-run',
  )
  expect((await backpack('serve data --port 0')).stderr).toContain('backpack start data')
  expect((await backpack('serve photos --port 0 --cluster-secret-file absent')).stderr).toContain('absent')
  expect((await backpack('erased data videos/cat.txt')).stderr).not.toContain('not of a single store')
})

test('a transfer with the folder of a bucket names the command for that folder', async () => {
  const { backpack } = await site()
  expect((await backpack('export photos/pets out --format ndjson')).stderr).toContain('--prefix pets/')
  const { code, stderr } = await backpack('import uploads photos/2026')
  expect(stderr).toMatch(/not into the server's bucket[^]*import uploads photos --prefix 2026\/ --file data/)
  expect(code).toBe(0)
})

test('the directory of a server is not taken for a store if its configuration is damaged', async () => {
  const { server, backpack, cwd } = await site()
  await server.close()
  writeFileSync(join(cwd, 'data/cluster.json'), '{')
  const { code, stderr } = await backpack('import uploads data')
  expect(stderr).toContain('backpack import uploads BUCKET --file data')
  expect(code).toBe(2)
  expect((await backpack('list photos')).stderr).toContain('TREE_DAMAGED')
})

test('a missing object and a directory are not blamed on the S3 address', async () => {
  const { server, backpack } = await site()
  for (const [words, cause] of [
    ['get absent.txt', 'NoSuchKey'],
    ['upload uploads', 'is a directory'],
  ]) {
    const { code, stderr } = await backpack(`${words} --url ${server.url}/photos`)
    expect(stderr).toContain(cause)
    expect(stderr).not.toContain('S3')
    expect(code).toBe(1)
  }
})
