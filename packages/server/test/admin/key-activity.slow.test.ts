// What the owner learns of the keys: their last use, their expiry, and which of them has deleted a bucket's photos.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, test } from 'vitest'
import { s3Client } from '../start/s3-client.js'
import { keyVariables, startedCommand } from '../start/started.js'

const patiently = { timeout: 60_000, interval: 500 }

async function site(...options: string[]) {
  const directory = temporaryDirectory()
  const server = await startedCommand([directory, ...options], keyVariables)
  const run = (words: string) => runHosted('backpack', [...words.split(' '), '--file', directory])
  async function createKey(name: string, limits = '') {
    const { stdout } = await run(`key create ${name} --bucket photos --json ${limits}`.trim())
    const { secretKey } = JSON.parse(stdout) as { secretKey: string }
    return s3Client(server.url, { accessKeyId: name, secretAccessKey: secretKey })
  }
  async function lastUses() {
    const keys = JSON.parse((await run('key list --json')).stdout) as {
      accessKey: string
      lastUsed: unknown
    }[]
    return Object.fromEntries(keys.map(({ accessKey, lastUsed }) => [accessKey, lastUsed]))
  }
  return { server, run, createKey, lastUses, problems: async () => (await run('status --check')).stdout }
}

test('only a correct signature counts as a use, and only a key in use warns of its expiry', async () => {
  const { server, run, createKey, lastUses, problems } = await site()
  const [soon, later] = [await createKey('soon', '--expires 13d'), await createKey('later', '--expires 15d')]
  await createKey('unused', '--expires 13d')
  await s3Client(server.url, { accessKeyId: 'unused', secretAccessKey: 'wrong' }).get('/photos/a')
  expect(await problems()).toBe('')
  await Promise.all([soon.get('/photos/a'), later.get('/photos/a?w=10')])
  const day: unknown = expect.stringMatching(/^\d{4}-\d\d-\d\d$/)
  await expect.poll(lastUses, patiently).toEqual({ app: null, soon: day, later: day, unused: null })
  await expect.poll(problems, patiently).toMatch(/Key soon expires at [^]*key revoke soon/)
  expect(await problems()).not.toMatch(/later|unused/)

  await run('key revoke soon')
  await createKey('soon', '--expires 13d')
  expect(await lastUses()).toMatchObject({ soon: null })
  expect(await problems()).toBe('')
})

test('with workers, a deletion beyond the threshold names its keys, and a rewind ends the alarm', async () => {
  const { server, run, createKey, problems } = await site('--workers', '2')
  const cleaner = await createKey('cleaner', '--prefix old/')
  const paths = Array.from({ length: 60 }, (_, at) => `/photos/old/${at}`)
  await Promise.all(paths.map((path) => server.signed.status('PUT', path, path)))
  for (const wrong of ['0', '100%', '5 photos', '1.5'])
    expect((await run(`alarm threshold photos ${wrong}`)).code, wrong).toBe(2)
  expect((await run('alarm threshold other 5%')).code).toBe(1)
  expect((await run('alarm threshold photos 20')).stdout).toContain('more than 20 of its objects')
  await run('alarm dismiss photos')
  expect(JSON.parse((await run('alarm threshold photos --json')).stdout)).toMatchObject({ objects: 20 })

  await Promise.all([
    ...paths.slice(0, 19).map((path) => cleaner.status('DELETE', path)),
    cleaner.status('DELETE', '/photos/old/missing'),
    ...paths.slice(19, 21).map((path) => server.signed.status('PUT', path, 'replaced')),
    ...paths.slice(21, 30).map((path) => server.signed.status('PUT', path, path)),
  ])
  await expect.poll(problems, patiently).toMatch(/21 of the 60 objects.*19 by key cleaner, 2 by key app/)
  const [, rewind = ''] = /`backpack (rewind [^`]*?) --file/.exec(await problems()) ?? []
  expect((await run(`${rewind} --yes`)).code).toBe(0)
  await expect.poll(problems, patiently).toBe('')
})

test('a use between two changes of the configuration is recorded', async () => {
  const { run, createKey, lastUses } = await site()
  const names = ['a', 'b', 'c', 'd']
  const clients = []
  for (const name of names) clients.push(await createKey(name, '--no-delete'))
  for (const [at, client] of clients.entries()) {
    await run(`bucket quota photos ${at + 1}gb`)
    expect(await client.get('/photos/a')).toBe(404)
  }
  await run('bucket quota photos --off')
  const recorded = async () =>
    Object.entries(await lastUses()).flatMap(([name, day]) => (day === null ? [] : name))
  await expect.poll(recorded, { timeout: 20_000 }).toEqual(names)
})

test('neither its creation nor the audit log says that a write-only key may read', async () => {
  const { run } = await site()
  expect((await run('key create camera --bucket photos --write-only')).stdout).toContain(
    'Bucket photos: write\n',
  )
  expect((await run('audit')).stdout).toContain('key camera, bucket photos: write, write only')
})
