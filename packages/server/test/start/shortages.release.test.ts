// `backpack start` while its descriptors or its memory run out, and afterwards. prlimit changes the limits of the running process.
// @module-tag linux
// @module-tag openssl
import { send } from '@backpack/test-cluster/http-request'
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { jpegOf } from '../../../coordinator/test/api/images/small-images.js'
import { startedCommand } from './started.js'

interface Request {
  readonly line: string
  readonly headers?: readonly string[]
  readonly body?: Buffer | string
}

const form = ['key"\r\n\r\nform', 'file"; filename="a"\r\n\r\nmeow']
  .map((field) => `--b\r\nContent-Disposition: form-data; name="${field}\r\n`)
  .join('')

/** Each needs a module, a file or a process that the server has not used yet. */
const firstUses: Readonly<Record<string, Request>> = {
  thumbnail: { line: 'GET /photos/cat.jpg?w=50' },
  console: { line: 'GET /-/ui' },
  metrics: { line: 'GET /-/metrics' },
  form: {
    line: 'POST /photos',
    headers: ['Content-Type: multipart/form-data; boundary=b'],
    body: `${form}--b--\r\n`,
  },
  checksum: { line: 'PUT /photos/sum', headers: ['x-amz-checksum-crc32c: 4waSgw=='], body: '123456789' },
  'spooled upload': { line: 'PUT /photos/spooled', body: patternBytes(17 * 1024 ** 2) },
  'new volume': { line: 'PUT /photos/large', body: patternBytes(4 * 1024 ** 2) },
}

async function ask(connection: RawConnection, { line, headers = [], body }: Request): Promise<string> {
  const length = body === undefined ? [] : [`Content-Length: ${Buffer.byteLength(body)}`]
  connection.write([`${line} HTTP/1.1`, 'Host: 127.0.0.1', ...length, ...headers, '', ''].join('\r\n'))
  if (body !== undefined) connection.write(body)
  const response = await connection.read()
  if (response === undefined) return 'reset'
  if (response.status < 300) return 'ok'
  const text = response.body.toString()
  return `${response.status} ${/out of [a-z ]+/.exec(text)?.[0] ?? text}`
}

/** Changes the soft limit. Returns a function that restores it. */
function limit(pid: number, resource: 'nofile' | 'as', value: number): () => void {
  const prlimit = (...args: string[]) => execFileSync('prlimit', ['--pid', String(pid), ...args]).toString()
  const before = prlimit(`--${resource}`, '--noheadings', '--output', 'SOFT').trim()
  prlimit(`--${resource}=${value}:`)
  return () => void prlimit(`--${resource}=${before}:`)
}

async function serve(env: Record<string, string> = {}) {
  const { command, url } = await startedCommand([temporaryDirectory()], env)
  const port = Number(new URL(url).port)
  expect((await send(port, 'PUT', '/photos/cat.jpg', { body: await jpegOf(200, 100) })).status).toBe(200)
  /** A connection that the server has accepted. */
  const connect = async () => {
    const connection = await RawConnection.open(port)
    expect(await ask(connection, { line: 'GET /-/live' })).toBe('ok')
    return connection
  }
  const askAnew = async (request: Request) => ask(await RawConnection.open(port), request)
  return { command, port, connect, askAnew }
}

test('what fails while no descriptor is free says so, and works afterwards', async () => {
  const { command, connect, askAnew } = await serve()
  const requests = Object.entries(firstUses)
  const [health, ...connections] = await Promise.all([connect(), ...requests.map(connect)])
  const restore = limit(command.pid, 'nofile', 3)

  await expect.poll(() => ask(health, { line: 'GET /-/ready' })).toMatch(/^503 \{"ready":false/)
  await command.printed(/out of file descriptors[^\n]*no longer ready/)
  expect(await ask(health, { line: 'GET /photos/cat.jpg' })).toBe('ok')
  for (const [at, [name, request]] of requests.entries())
    expect(await ask(connections[at]!, request), name).toMatch(/^503 out of file descriptors/)

  restore()
  await expect.poll(() => askAnew({ line: 'GET /-/ready' })).toBe('ok')
  for (const [name, request] of requests)
    await expect.poll(() => askAnew(request), { message: name }).toBe('ok')
})

/** SIGUSR2 makes large buffers fail, or work again. A real limit would also end the process whenever V8 needs a larger heap. */
const scarceMemory = `
let isScarce = false
process.on('SIGUSR2', () => (isScarce = !isScarce))
for (const name of ['alloc', 'allocUnsafe', 'allocUnsafeSlow']) {
  const allocate = Buffer[name]
  Buffer[name] = (size, ...rest) => {
    if (isScarce && size > 256 * 1024) throw new RangeError('Array buffer allocation failed')
    return allocate(size, ...rest)
  }
}`

test('while large buffers cannot be allocated the server is not ready, and afterwards everything works', async () => {
  const preload = join(temporaryDirectory(), 'scarce-memory.cjs')
  writeFileSync(preload, scarceMemory)
  const { command, askAnew } = await serve({ NODE_OPTIONS: `--require ${preload}` })
  const medium = { line: 'PUT /photos/medium', body: patternBytes(900_000) }
  const requests = Object.entries({ ...firstUses, medium, read: { line: 'GET /photos/medium' } })
  expect(await askAnew(medium)).toBe('ok')
  command.kill('SIGUSR2')
  await expect.poll(() => askAnew({ line: 'GET /-/ready' })).toMatch(/^503 \{"ready":false/)
  for (const [name, request] of requests)
    expect.soft(await askAnew(request), name).toMatch(/^ok$|^503 out of .*memory/)

  command.kill('SIGUSR2')
  await expect.poll(() => askAnew({ line: 'GET /-/ready' })).toBe('ok')
  for (const [name, request] of requests)
    await expect.poll(() => askAnew(request), { message: name }).toBe('ok')
})

test('worker processes that are killed during a shortage are started again afterwards', async () => {
  const { command, connect, askAnew } = await serve()
  const { pid } = command
  expect(await askAnew({ line: 'GET /photos/cat.jpg?w=40' })).toBe('ok')
  const connection = await connect()
  const children = () => readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1').match(/\d+/g) ?? []
  // The name index and an image worker.
  expect(children()).toHaveLength(2)
  const restore = limit(pid, 'nofile', 3)
  for (const child of children()) process.kill(Number(child), 'SIGKILL')
  await command.printed(/EMFILE[^\n]*the name index has stopped/)
  const requests = [{ line: 'GET /photos/cat.jpg?w=50' }, { line: 'GET /photos?list-type=2' }]
  for (const request of requests) expect(await ask(connection, request)).toMatch(/^503 /)

  restore()
  for (const request of requests) await expect.poll(() => askAnew(request)).toBe('ok')
})

test('connections cannot use up the descriptors, so health checks get a response', async () => {
  const { command, port, askAnew } = await serve()
  limit(command.pid, 'nofile', 256)
  // The server reads its limit again when it accepts a connection, at most once a second.
  await expect
    .poll(async () => {
      const probes = await Promise.all(Array.from({ length: 150 }, () => RawConnection.open(port)))
      await ask(probes.at(-1)!, { line: 'GET /-/live' })
      for (const probe of probes) probe.close()
      return command.stdout
    })
    .toMatch(/"descriptorLimit":256[^\n]*the connection limit is reached[^\n]*ulimit -n/)

  // A request that has begun keeps its connection from being closed as idle.
  const busy = await Promise.all(Array.from({ length: 400 }, () => RawConnection.open(port)))
  for (const connection of busy)
    connection.write('PUT /photos/slow HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 2\r\n\r\na')
  expect(await askAnew({ line: 'GET /-/ready' })).toBe('ok')
  expect(await askAnew({ line: 'GET /photos/cat.jpg' })).toBe('503 ')
  expect(readdirSync(`/proc/${command.pid}/fd`).length).toBeLessThan(256 - 24)
})

test('a certificate that was replaced during a shortage is loaded afterwards', async () => {
  const directory = temporaryDirectory()
  const [old, renewed] = [makeCertificate(directory, 'old'), makeCertificate(directory, 'renewed')]
  const tls = ['--tls-cert', old.certFile, '--tls-key', old.keyFile]
  const { command } = await startedCommand([temporaryDirectory(), ...tls, '--log-level', 'info'])
  const restore = limit(command.pid, 'nofile', 3)
  renameSync(renewed.certFile, old.certFile)
  renameSync(renewed.keyFile, old.keyFile)
  await command.printed(/the previous one stays in use/)
  restore()
  await expect.poll(() => command.stdout).toContain('the certificate was reloaded')
})
