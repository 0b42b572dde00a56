// `backpack undelete`, with a running store and a stopped one.
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { runHosted } from '@backpack/test-cluster/command-host'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runDaemon } from '../helpers/daemon.js'
import { openStore } from '../helpers/open-store.js'
import { backpack, startServe } from './backpack.js'

const name = 'pets/../a ü?.jpg'
const versionPattern = /^([0-9a-f]{16})  \S+Z +5 B  image\/jpeg +overwritten \S+Z$/m

async function fill(path: string): Promise<void> {
  const store = await openStore({ path })
  await store.put(name, Buffer.from('first'), { contentType: 'image/jpeg' })
  await store.put(name, Buffer.from('the second'))
  await store.delete(name)
  await store.close()
}

test('in a stopped store, the listed blobs can be undeleted', async () => {
  const path = temporaryDirectory()
  await fill(path)
  const listed = await backpack(['undelete', name, path, '--list'])
  expect(listed).toMatchObject({ code: 0, stderr: '' })
  expect(listed.stdout).toMatch(/^[0-9a-f]{16}  \S+Z +10 B +deleted \S+Z$/m)
  const [, version = ''] = versionPattern.exec(listed.stdout) ?? []
  const chosen = await backpack(['undelete', name, path, '--version', version])
  expect(chosen).toMatchObject({ code: 0, stderr: '' })
  expect(chosen.stdout).toMatch(/^pets\/\.\.\/a ü\?\.jpg is restored: 5 B, version [0-9a-f]{16}\n$/)
  const info = await backpack(['info', path, name, '--json'])
  expect(JSON.parse(info.stdout)).toMatchObject({ contentType: 'image/jpeg', sizeBytes: 5 })
  const again = await backpack(['undelete', name, path, '--json'])
  expect(JSON.parse(again.stdout)).toMatchObject({ name, sizeBytes: 10 })
  const missing = await backpack(['undelete', 'never there', path])
  expect(missing).toMatchObject({ code: 1, stdout: '' })
  expect(missing.stderr).toContain('(VERSION_GONE)')
})

test('beside a running store it suggests --url, which undeletes the blob', async () => {
  const path = temporaryDirectory()
  await fill(path)
  const secretFile = join(temporaryDirectory(), 'secret')
  writeFileSync(secretFile, 'correct horse battery staple', { mode: 0o600 })
  const access = ['--cluster-secret-file', secretFile]
  const { url } = await startServe(path, [...access, '--keep-deleted', '7d'])
  const locked = await backpack(['undelete', name, path])
  expect(locked).toMatchObject({ code: 1, stdout: '' })
  expect(locked.stderr).toContain('--url http://')
  const unsigned = await backpack(['undelete', name, '--url', url])
  expect(unsigned).toMatchObject({ code: 1, stdout: '' })
  expect(unsigned.stderr).toContain('(SIGNATURE_REQUIRED) [HTTP 403]')

  const through = ['--url', url, ...access]
  const listed = await backpack(['undelete', name, ...through, '--list', '--json'])
  expect(listed).toMatchObject({ code: 0, stderr: '' })
  expect(JSON.parse(listed.stdout)).toMatchObject({
    name,
    versions: [
      { sizeBytes: 10, deleted: true },
      { sizeBytes: 5, deleted: false, contentType: 'image/jpeg' },
    ],
    keepDeletedMs: 7 * 24 * 3_600_000,
  })
  expect(await backpack(['undelete', name, ...through])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('is restored: 10 B') as string,
    stderr: '',
  })
  expect((await backpack(['get', name, ...through])).stdout).toBe('the second')
  const missing = await backpack(['undelete', 'never there', ...through])
  expect(missing).toMatchObject({ code: 1, stdout: '' })
  expect(missing.stderr).toContain('for 168 h (--keep-deleted) (VERSION_GONE) [HTTP 404]')
})

test('a photo written with a clock that is ahead is undeleted by a signed request, too', async () => {
  const clusterSecret = 'correct horse battery staple'
  const { url, store } = await runDaemon({ clusterSecret })
  const ahead = BigInt(Date.now() + 3_600_000) << 16n
  await store.put('a', Buffer.from('first'), { version: ahead })
  await store.delete('a')
  const env = { BACKPACK_CLUSTER_SECRET: clusterSecret }
  expect(await runHosted('backpack', ['undelete', 'a', '--url', url], { env })).toMatchObject({
    code: 0,
    stderr: '',
  })
  expect((await store.get('a'))?.data.toString()).toBe('first')
})

test('a server that is not a store is reported as such', async () => {
  const server = createServer((request, response) => {
    const code = request.method === 'GET' ? 'NOT_FOUND' : 'NAME_RESERVED'
    response.writeHead(request.method === 'GET' ? 404 : 400).end(JSON.stringify({ error: 'Reserved', code }))
  })
  const url = `http://127.0.0.1:${await listenOnFreePort(server)}`
  for (const options of [[], ['--list']]) {
    const { code, stderr } = await backpack(['undelete', 'a', '--url', url, ...options])
    expect([code, stderr]).toEqual([1, expect.stringContaining('the address of a store')])
  }
})

test('an invalid command line is refused', async () => {
  const { url, store } = await runDaemon()
  await store.put('a', Buffer.from('first'))
  await store.put('a', Buffer.from('second'))
  const refused = [
    { args: ['a', temporaryDirectory()], says: 'not both' },
    { args: ['a', '--list', '--version', '019b7ca990700007'], says: 'version: not with --list' },
    { args: ['a', '--version', '7'], says: 'version: must be 16 hex digits' },
    { args: ['a', '--version', ''], says: 'version: must be 16 hex digits' },
    { args: ['a', '--redis', `127.0.0.1:${await freePort()}`], says: 'redis: only with a data directory' },
    { args: [], says: 'Usage: backpack undelete <name> [directory]' },
  ]
  for (const { args, says } of refused) {
    const { code, stdout, stderr } = await backpack(['undelete', '--url', url, ...args])
    expect([code, stdout, stderr]).toEqual([2, '', expect.stringContaining(says)])
  }
  const path = temporaryDirectory()
  const secret = await backpack(['undelete', 'a', path, '--cluster-secret-file', 'x'])
  expect(secret).toMatchObject({ code: 2, stderr: 'cluster-secret-file: not with a data directory\n' })
  expect((await store.get('a'))?.data.toString()).toBe('second')
})
