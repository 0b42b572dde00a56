// The commands take BUCKET/KEY, and find the server in ./data.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { key, started } from '../start/started.js'

async function site() {
  const cwd = temporaryDirectory()
  const options = { accessKey: key.accessKeyId, secretKey: key.secretAccessKey, store: { reserveBytes: 0 } }
  const server = await started({ directory: join(cwd, 'data'), ...options })
  for (const name of ['cat.txt', 'pets/Kätzchen 1.txt'])
    await server.status('PUT', encodeURI(`/photos/${name}`), name)
  const attempt = (words: string) => runHosted('backpack', words.split(' '), { cwd })
  const run = async (words: string) => {
    const { code, stdout, stderr } = await attempt(words)
    expect(code, `${words}: ${stderr}`).toBe(0)
    return stdout
  }
  return { server, attempt, run, cwd }
}

test('export and import mean the bucket, even if a folder has its name', async () => {
  const { server, run, cwd } = await site()
  await run('export photos/pets/ photos')
  await run('export photos photos')
  expect(readFileSync(join(cwd, 'photos/cat.txt'), 'utf8')).toBe('cat.txt')
  writeFileSync(join(cwd, 'photos/new.txt'), 'new')
  await run('import photos photos')
  await run('import photos/pets photos/copy --file data')
  expect(await server.keys('photos')).toEqual([
    'cat.txt',
    'copy/Kätzchen 1.txt',
    'new.txt',
    'pets/Kätzchen 1.txt',
  ])

  await run('bucket add empty')
  mkdirSync(join(cwd, 'empty'))
  for (const store of ['empty', 'other']) {
    await run(`import photos ${store} --store`)
    expect(existsSync(join(cwd, store, 'store.json'))).toBe(true)
  }
  expect(await server.keys('empty')).toEqual([])
})

test('get, info, sign, erased and undelete take the same form', async () => {
  const { server, attempt, run, cwd } = await site()
  expect(await run('get photos/cat.txt')).toBe('cat.txt')
  await run('get s3://photos/cat.txt --range 0-2 --output part --file data')
  expect(readFileSync(join(cwd, 'part'), 'utf8')).toBe('cat')
  expect(JSON.parse(await run('info photos/cat.txt --json'))).toMatchObject({
    name: 'cat.txt',
    sizeBytes: 7,
    verified: true,
  })
  const link = await run(`sign photos/cat.txt --expires 1h --base ${server.url}`)
  expect(await (await fetch(link)).text()).toBe('cat.txt')
  expect((await attempt(`sign photos/cat.txt --expires 8d --base ${server.url}`)).code).toBe(2)
  await run('erased photos/cat.txt')
  for (const command of ['get', 'info', 'undelete']) {
    const { code, stderr } = await attempt(`${command} photos/nope.jpg`)
    expect([code, stderr]).toEqual([1, expect.stringContaining('trash list')])
    expect(stderr).not.toMatch(/coordinator|node|http:|168 h/i)
  }
  await server.close()
  expect(await run('get photos/cat.txt')).toBe('cat.txt')
})

test('bucket remove removes only an empty bucket', async () => {
  const { server, attempt, run } = await site()
  await run('bucket add spare')
  expect((await attempt('bucket remove photos')).stderr).toContain('is not empty')
  await run('bucket remove spare')
  expect([await server.get('/spare'), await server.get('/photos/cat.txt')]).toEqual([404, 'cat.txt'])
  expect((await attempt('bucket remove spare')).code).toBe(1)
})

test('acl --names takes the output of list, a JSON array and decomposed Unicode', async () => {
  const { run, cwd } = await site()
  await run('bucket object-acls photos')
  const listed = await run('list photos')
  const forms = [
    listed,
    listed.normalize('NFD').replaceAll('\n', '\r\n'),
    JSON.stringify(listed.trim().split('\n'), undefined, 2),
    await run('list photos --json'),
  ]
  for (const [at, form] of forms.entries()) {
    writeFileSync(join(cwd, 'names'), form)
    const access = at % 2 === 0 ? 'public' : 'private'
    expect(await run(`acl photos --names names --${access}`)).toContain(`Made 2 objects ${access}`)
  }
})

test('bucket cors names the origins that it removes, and can add one', async () => {
  const { server, attempt, run } = await site()
  const origins = async () => String(await server.get('/photos?cors')).match(/(?<=<AllowedOrigin>)[^<]+/g)
  await run('bucket cors photos https://first.example')
  await run('bucket cors photos https://second.example https://first.example --add')
  expect(await origins()).toEqual(['https://first.example', 'https://second.example'])
  expect((await attempt('bucket cors photos https://second.example')).stderr).toContain(
    'removes https://first.example',
  )
  expect(await origins()).toEqual(['https://second.example'])
})
