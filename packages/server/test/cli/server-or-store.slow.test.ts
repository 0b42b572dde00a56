// A command line names its target: --url or the directory of a store means a single store, and everything else means the server.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { started } from '../start/started.js'

function workingDirectory() {
  const cwd = temporaryDirectory()
  mkdirSync(join(cwd, 'uploads'))
  writeFileSync(join(cwd, 'uploads/new.txt'), 'new')
  const backpack = (words: string, env = {}) => runHosted('backpack', words.split(' '), { cwd, env })
  return { cwd, backpack }
}

async function site(name = 'data') {
  const { cwd, backpack } = workingDirectory()
  const server = await started({ directory: join(cwd, name), store: { reserveBytes: 0 } })
  for (const key of ['cat.txt', 'pets/dog.txt', 'zebra.txt'])
    await server.status('PUT', `/photos/${key}`, key)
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
  expect((await backpack('list videos')).stderr).toContain('There is no bucket videos')
  expect((await backpack('list photos --json --headers')).code).toBe(2)

  await backpack('import uploads photos --store')
  expect((await backpack('list photos')).stdout).toBe('new.txt\n')
  await server.close()
  expect((await backpack('list photos --file data --after pets/dog.txt')).stdout).toBe('zebra.txt\n')
})

test('every command for an object follows BACKPACK_FILE', async () => {
  const { backpack, cwd } = await site('elsewhere')
  for (const [words, printed] of [
    ['import uploads photos/x/', 'Imported 1 photo'],
    ['get photos/x/new.txt', 'new'],
    ['info photos/x/new.txt', 'is intact'],
    ['info elsewhere photos/x/new.txt', 'is intact'],
    ['list photos/x/', 'x/new.txt'],
    ['undelete photos/x/new.txt --list', 'is there now'],
    ['erased photos/x/new.txt', 'the current blob'],
    ['export photos/x/ copy', 'Exported 1 photo'],
  ] as const)
    expect(await backpack(words, { BACKPACK_FILE: 'elsewhere' }), words).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(printed) as string,
    })
  expect(readdirSync(cwd).sort()).toEqual(['copy', 'elsewhere', 'uploads'])
})

test('an import creates a store only with --store', async () => {
  const { backpack, cwd } = workingDirectory()
  for (const [words, code, says] of [
    ['import uploads photos', 1, 'data does not exist'],
    ['import uploads photos/x/', 1, 'data does not exist'],
    ['import uploads ./photos', 2, 'add --store'],
    ['import uploads photos --store --file data', 2, 'cannot be combined with --store'],
    ['get cat.txt --url http://127.0.0.1:1 --file data', 2, 'cannot be combined with --url'],
  ] as const)
    expect(await backpack(words), words).toMatchObject({
      code,
      stderr: expect.stringContaining(says) as string,
    })
  expect(readdirSync(cwd)).toEqual(['uploads'])
  expect((await backpack('import uploads photos --store')).stdout).toContain('Imported 1 blob')
  expect((await backpack('import uploads photos')).stdout).toContain('1 already present')
})

test('the directory of a server is not taken for a store, even if its configuration is damaged', async () => {
  const { server, backpack, cwd } = await site()
  await server.close()
  writeFileSync(join(cwd, 'data/cluster.json'), '{')
  expect((await backpack('serve data --port 0')).stderr).toContain('`backpack start`')
  for (const command of ['check', 'volumes', 'hold', 'rebuild'])
    expect(await backpack(`${command} data`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('`backpack disk list`') as string,
    })
  for (const words of ['list photos', 'import uploads data'])
    expect((await backpack(words)).stderr).toContain('TREE_DAMAGED')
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
