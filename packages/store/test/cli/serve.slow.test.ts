// @module-tag linux
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import http from 'node:http'
import { createServer } from 'node:net'
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { openStore } from '../helpers/open-store.js'
import { backpack, startServe } from './backpack.js'

/** The objects of a JSON log; fails the test on a line that is none. */
function logLines(text: string): Record<string, unknown>[] {
  return text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>)
}

/** Resolves when the store has begun a PUT whose second half is held back until release(). */
async function startUpload(url: string, name: string, body: string) {
  const request = http.request(url + name, { method: 'PUT', headers: { 'Content-Length': body.length } })
  const responded = once(request, 'response') as Promise<[http.IncomingMessage]>
  request.write(body.slice(0, body.length / 2))
  const stats = async () => (await (await fetch(`${url}-/stats`)).json()) as { bodyMemoryBytes: number }
  await expect.poll(async () => (await stats()).bodyMemoryBytes).toBeGreaterThan(0)
  return { responded, release: () => request.end(body.slice(body.length / 2)) }
}

test('serve says where it listens, its curl line works, and its log is JSON with escaped names at debug', async () => {
  const { running, url } = await startServe(join(temporaryDirectory(), 'made', 'here'), [
    '--log-level',
    'debug',
  ])
  const [line] = await running.printed(/Try it: .*/)
  const address = `${url}hello.txt`
  expect(line).toBe(`Try it: curl -X PUT --data 'hello' '${address}' && curl '${address}'`)
  // What curl sends for --data.
  const headers = { 'Content-Type': 'application/x-www-form-urlencoded' }
  const put = await fetch(address, { method: 'PUT', body: 'hello', headers })
  expect(put.status).toBe(201)
  const got = await fetch(address)
  expect(got.headers.get('content-type')).toBe('text/plain')
  expect(await got.text()).toBe('hello')

  await fetch(`${url}a%22b%0Ac`, { method: 'PUT', body: 'x' })
  await fetch(`${url}caf%C3%A9"`, { method: 'PUT', body: 'x' })
  await running.printed(/caf/)
  running.kill('SIGTERM')
  const lines = logLines((await running.ended()).stdout)
  expect(lines).toContainEqual(expect.objectContaining({ msg: 'listening', url, pid: running.pid }))
  expect(lines).toContainEqual(expect.objectContaining({ msg: 'request', method: 'PUT', status: 201 }))
})

test('SIGTERM lets an upload in flight finish, then exits 0, and the blob is stored', async () => {
  const directory = temporaryDirectory()
  const { running, url } = await startServe(directory)
  const upload = await startUpload(url, 'slow.txt', 'slow and steady!')
  running.kill('SIGTERM')
  await running.printed(/stopping/)
  upload.release()
  const [response] = await upload.responded
  expect(response.statusCode).toBe(201)
  response.resume()
  const { code, stdout } = await running.ended()
  expect(code).toBe(0)
  expect(logLines(stdout).at(-1)).toMatchObject({ msg: 'stopped' })
  expect((await backpack(['list', directory])).stdout).toBe('slow.txt\n')
})

test("a second store is refused with the first one's pid, until SIGINT stops that and frees the directory", async () => {
  const directory = temporaryDirectory()
  const { running } = await startServe(directory)
  const second = await backpack(['serve', directory, '--port', '0'])
  expect(second.code).toBe(1)
  expect(second.stderr).toContain(`is in use by process ${running.pid}`)
  running.kill('SIGINT')
  const { code, stderr } = await running.ended()
  expect(code).toBe(0)
  expect(stderr).not.toContain('Warning')
  expect(fs.readdirSync(directory).filter((name) => name.startsWith('lock-'))).toEqual([])
})

test('another signal while requests are in flight ends the process at once', async () => {
  const { running, url } = await startServe(temporaryDirectory())
  const upload = await startUpload(url, 'never.txt', 'never')
  upload.responded.catch(() => undefined)
  running.kill('SIGTERM')
  await running.printed(/stopping/)
  const again = setInterval(() => running.kill('SIGTERM'), 50)
  onTestFinished(() => clearInterval(again))
  const { code, stdout } = await running.ended()
  expect(code).toBe(143)
  expect(stdout).not.toContain('stopped')
})

test('a port in use is explained, and the directory is free again', async () => {
  const port = await listenOnFreePort(createServer())
  const directory = temporaryDirectory()
  const used = await backpack(['serve', directory, '--port', String(port)])
  expect(used.code).toBe(1)
  expect(used.stderr).toContain(`Port ${port} of 127.0.0.1 is in use`)
  expect(used.stderr).toContain('--port')
  await openStore({ path: directory })
})

test('a bad host is explained, and the directory is free again', async () => {
  const directory = temporaryDirectory()
  for (const host of ['192.0.2.1', 'no-such-host.invalid', 'not a host']) {
    const bad = await backpack(['serve', directory, '--host', host, '--port', '0', '--allow-unsigned'])
    expect(bad.stderr).toContain(`${host} is not an address of this machine`)
    expect(bad.code).toBe(1)
  }
  await openStore({ path: directory })
})

test('listening on a non-loopback address gives a warning', async () => {
  const open = await startServe(temporaryDirectory(), ['--host', '0.0.0.0', '--allow-unsigned'])
  await open.running.printed(/Warning: anyone who can reach 0\.0\.0\.0/)
  const [, example = ''] = await open.running.printed(/curl '(\S+)'\n/)
  expect(example).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/hello\.txt$/)
})

test('a directory with data files of 2013 is not turned into an empty store', async () => {
  const directory = temporaryDirectory()
  fs.writeFileSync(join(directory, 'data_1'), 'x')
  const { code, stderr } = await backpack([directory, '127.0.0.1', '0'])
  expect(code).toBe(1)
  expect(stderr).toMatch(/2013 backpack(.|\n)*backpack import/)
  expect(fs.readdirSync(directory)).toEqual(['data_1'])
})

test('--reserve-bytes and --blob-bytes-max accept sizes with units and are enforced', async () => {
  const limits = ['--blob-bytes-max', '1kb', '--reserve-bytes', '0.5mb']
  const { url } = await startServe(temporaryDirectory(), limits)
  expect((await fetch(`${url}a`, { method: 'PUT', body: 'x'.repeat(1024) })).status).toBe(201)
  expect((await fetch(`${url}a`, { method: 'PUT', body: 'x'.repeat(1025) })).status).toBe(413)
  const full = await startServe(temporaryDirectory(), ['--reserve-bytes', '4000tb'])
  expect((await fetch(`${full.url}a`, { method: 'PUT', body: 'x' })).status).toBe(507)
})

test('a store that cannot even record its failure says so and exits 70', async () => {
  const directory = temporaryDirectory()
  const { running, url } = await startServe(directory)
  expect((await fetch(`${url}kept`, { method: 'PUT', body: 'x' })).status).toBe(201)
  // Files may no longer grow, and the name that a seal is written under is taken.
  execFileSync('prlimit', ['--fsize=8192', '--pid', String(running.pid)])
  fs.mkdirSync(join(directory, 'volumes', '00000001.sealed.tmp'))
  await fetch(`${url}lost`, { method: 'PUT', body: 'x'.repeat(100_000) }).catch(() => undefined)
  const { code, stdout, stderr } = await running.ended()
  expect(code).toBe(70)
  expect(stderr).toContain('The store is stopping after a fatal error')
  // pino writes a fatal line at once, and other lines in the thread pool, so the two can appear in either order.
  const lines = logLines(stdout)
  expect(lines).toContainEqual(expect.objectContaining({ level: 50, msg: 'volume sealed' }))
  expect(lines).toContainEqual(expect.objectContaining({ level: 60, msg: 'the store cannot continue' }))
  expect((await backpack(['list', directory])).stdout).toBe('kept\n')
})
