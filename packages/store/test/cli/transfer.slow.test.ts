import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { startCommand } from '@backpack/test-cluster/run-command'
import fs from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { runDaemon } from '../helpers/daemon.js'
import { backpack } from './backpack.js'

/** A file of a temporary directory. */
function fileOf(name: string, data: string | Buffer): string {
  const path = join(temporaryDirectory(), name)
  fs.writeFileSync(path, data)
  return path
}

/** A server that responds to every request with the handler, for behaviour that our daemon never shows. */
async function startServer(handler: Parameters<typeof createServer>[1]): Promise<string> {
  return `http://127.0.0.1:${await listenOnFreePort(createServer(handler))}`
}

test('files are uploaded under their own names and types, and come back byte for byte', async () => {
  const { url, store } = await runDaemon()
  const small = fileOf('cat.jpg', 'meow')
  const large = fileOf('big.bin', Buffer.alloc(3_000_000, 'abcdefg'))
  const { code, stdout, stderr } = await backpack(['upload', small, large, '--url', url])
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
  expect(stdout.split('\n').sort()).toEqual([
    '',
    `Stored ${url}big.bin (2.9 MB)`,
    `Stored ${url}cat.jpg (4 B)`,
  ])
  expect((await store.head('cat.jpg'))?.contentType).toBe('image/jpeg')
  const copy = join(temporaryDirectory(), 'copy')
  expect((await backpack(['get', 'big.bin', '--url', url, '--output', copy])).code).toBe(0)
  expect(fs.readFileSync(copy).equals(fs.readFileSync(large))).toBe(true)
  expect((await backpack(['get', 'cat.jpg', '--url', url])).stdout).toBe('meow')
})

test('names with dots, percent signs, question marks and a leading dash are kept as they are', async () => {
  const { url, store } = await runDaemon()
  const file = fileOf('x', 'data')
  for (const name of ['ünï/../😀 //%2F?x=1&y.png', '-dash', '..']) {
    const uploaded = await backpack(['upload', file, '--url', url, `--name=${name}`])
    expect(uploaded).toMatchObject({ code: 0, stderr: '' })
    expect((await store.get(name))?.data.toString()).toBe('data')
    const got = await backpack(['get', '--url', url, '--', name])
    expect(got).toMatchObject({ code: 0, stdout: 'data' })
  }
})

test('standard input is uploaded, and --json describes what was stored', async () => {
  const { url, store } = await runDaemon()
  const args = ['upload', '-', '--name', 'note.txt', '--url', url, '--json', '--content-type', 'text/x-note']
  const first = await backpack(args, 'hello')
  expect(JSON.parse(first.stdout)).toEqual({
    file: '-',
    name: 'note.txt',
    url: `${url}note.txt`,
    sizeBytes: 5,
    created: true,
    etag: (await store.head('note.txt'))?.etag,
  })
  expect((await store.head('note.txt'))?.contentType).toBe('text/x-note')
})

test('files that cannot be uploaded are named, and the others are stored', async () => {
  const { url, store } = await runDaemon()
  const good = fileOf('good', 'x')
  const twin = fileOf('good', 'y')
  const empty = fileOf('empty', '')
  const folder = temporaryDirectory()
  const missing = join(folder, 'missing')
  const dangling = join(folder, 'dangling')
  fs.symlinkSync(missing, dangling)
  const odd = [good, twin, empty, folder, missing, dangling]
  const { code, stderr } = await backpack(['upload', ...odd, fileOf('other', 'z'), '--url', url])
  expect(code).toBe(1)
  expect(stderr).toContain(`${missing}: there is no such file`)
  expect(stderr).toContain(`${folder}: is a directory`)
  expect(stderr).toContain(`${empty}: is empty`)
  expect(stderr).toContain(`${dangling}: there is no such file`)
  expect(stderr).toMatch(/\n6 files of 7 not uploaded\.\n$/)
  expect(stderr).toContain(`${good} and ${twin} would both be stored as good`)
  expect(await store.head('good')).toBeUndefined()
  expect(await store.head('other')).toBeDefined()
  expect((await backpack(['upload', ...odd, '--url', url])).stderr).toMatch(/\nNothing was uploaded\.\n$/)
})

test('an empty file is stored if that is intended, also with a secret and from standard input', async () => {
  const secret = 'a cluster secret of many letters'
  const secretFile = fileOf('secret', secret)
  const open = await runDaemon()
  const guarded = await runDaemon({ clusterSecret: secret })
  const empty = fileOf('empty.txt', '')
  for (const [{ url, store }, options] of [
    [open, []],
    [guarded, ['--cluster-secret-file', secretFile]],
  ] as const) {
    const refused = await backpack(['upload', empty, '--url', url, ...options])
    expect(refused.stderr).toContain(`${empty}: is empty; \`backpack upload --allow-empty\` stores it`)
    expect(refused.code).toBe(1)
    const stored = await backpack(['upload', empty, '--allow-empty', '--url', url, ...options])
    expect(stored).toMatchObject({ code: 0, stdout: `Stored ${url}empty.txt (0 B)\n` })
    const again = await backpack(['upload', empty, '--allow-empty', '--url', url, ...options])
    expect(again.code).toBe(0)
    expect(await store.head('empty.txt')).toMatchObject({ sizeBytes: 0, contentType: 'text/plain' })
  }
  const piped = await backpack(['upload', '-', '--name', 'piped', '--allow-empty', '--url', open.url], '')
  expect(piped.code).toBe(0)
  expect(await open.store.head('piped')).toMatchObject({ sizeBytes: 0 })
})

test('when the daemon refuses one file the others are stored and the exit code is 1', async () => {
  const { url, store } = await runDaemon({ storeOptions: { blobBytesMax: 2_000_000 } })
  const refused = fileOf('large', Buffer.alloc(2_000_001))
  const taken = fileOf('small', 'x')
  const { code, stderr } = await backpack(['upload', refused, taken, '--url', url])
  expect(code).toBe(1)
  expect(stderr).toMatch(/large: A blob may have at most 2000000 bytes.*\(BLOB_TOO_LARGE\) \[HTTP 413\]/)
  expect(stderr).toContain('1 file of 2 not uploaded.')
  expect((await store.get('small'))?.data.toString()).toBe('x')
})

test('only the requested range is returned, and one past the end is refused', async () => {
  const { url, store } = await runDaemon()
  await store.put('digits', Buffer.from('0123456789'))
  const ranges = { '2-4': '234', '7-': '789', '-2': '89' }
  for (const [range, bytes] of Object.entries(ranges)) {
    expect((await backpack(['get', 'digits', '--url', url, `--range=${range}`])).stdout).toBe(bytes)
  }
  const past = await backpack(['get', 'digits', '--url', url, '--range', '10-'])
  expect(past).toMatchObject({ code: 1, stdout: '' })
  expect(past.stderr).toContain('RANGE_INVALID')
})

test('a missing, a deleted and a damaged blob exit 1 and leave no file', async () => {
  const { url, store } = await runDaemon()
  await store.put('gone', Buffer.from('x'))
  await store.delete('gone')
  const folder = temporaryDirectory()
  for (const [name, says] of [
    ['never', 'There is no blob of this name'],
    ['gone', 'The blob was deleted'],
  ]) {
    const output = join(folder, 'out')
    const { code, stderr } = await backpack(['get', name as string, '--url', url, '--output', output])
    expect(code).toBe(1)
    expect(stderr).toContain(says)
  }
  const lying = await startServer((_request, response) => {
    response.setHeader('ETag', '"0123456789abcdef-00000001"').end('not what was stored')
  })
  const damaged = await backpack(['get', 'x', '--url', lying, '--output', join(folder, 'out')])
  expect(damaged.code).toBe(1)
  expect(damaged.stderr).toContain('damaged in transit')
  expect(fs.readdirSync(folder)).toEqual([])
})

test('an existing file is replaced only by a complete download', async () => {
  const cutting = await startServer((_request, response) => {
    response.writeHead(200, { 'Content-Length': 100 })
    response.write('half', () => response.destroy())
  })
  const output = fileOf('kept', 'old')
  const { code } = await backpack(['get', 'x', '--url', cutting, '--output', output])
  expect(code).toBe(1)
  expect(fs.readFileSync(output, 'utf8')).toBe('old')
})

test('an unreachable daemon is reported once, with a remedy', async () => {
  const files = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => fileOf(name, 'x'))
  const url = `http://127.0.0.1:${await freePort()}`
  for (const args of [
    ['get', 'x'],
    ['upload', ...files],
  ]) {
    const { code, stderr } = await backpack([...args, '--url', url])
    expect(code).toBe(1)
    expect(stderr.match(/cannot be reached: nothing listens there/g)).toHaveLength(1)
    expect(stderr).toContain('backpack serve <directory>')
  }
})

test('a response in mid-body is understood, also from a server without 100 Continue', async () => {
  const response = 'HTTP/1.1 507 Full\r\nConnection: close\r\nContent-Length: 12\r\n\r\nno room here'
  // It only half-closes and reads what still arrives: unread data would reset the connection, and whether the
  // client had seen the response by then would be chance.
  const refusing = await startServer((request) => {
    request.once('data', () => request.socket.end(response))
  })
  const { code, stderr } = await backpack([
    'upload',
    fileOf('big', Buffer.alloc(30_000_000)),
    '--url',
    refusing,
  ])
  expect(code).toBe(1)
  expect(stderr).toContain('no room here [HTTP 507]')
})

test('Ctrl-C while standard input is read exits 130 and leaves nothing behind', async () => {
  const { url, store } = await runDaemon()
  const folder = temporaryDirectory()
  const env = { TMPDIR: folder }
  const running = startCommand('backpack', ['upload', '-', '--name', 'half', '--url', url], { env })
  running.child.stdin?.write('half of it')
  await expect.poll(() => fs.readdirSync(folder, { recursive: true }).length).toBeGreaterThanOrEqual(2)
  running.kill('SIGINT')
  const { code, stderr } = await running.ended()
  expect(code).toBe(130)
  expect(stderr).toBe('Interrupted.\n')
  expect(fs.readdirSync(folder)).toEqual([])
  expect(await store.head('half')).toBeUndefined()
})

test('Ctrl-C in mid-download exits 130 and removes the partial file', async () => {
  const stalling = await startServer((_request, response) => {
    response.writeHead(200, { 'Content-Length': 100 })
    response.write('half')
  })
  const folder = temporaryDirectory()
  const output = join(folder, 'out')
  const running = startCommand('backpack', ['get', 'x', '--url', stalling, '--output', output])
  await expect.poll(() => fs.readdirSync(folder)).not.toEqual([])
  running.kill('SIGINT')
  expect((await running.ended()).code).toBe(130)
  expect(fs.readdirSync(folder)).toEqual([])
})
