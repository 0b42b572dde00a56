// Secrets on the command line: read from files or the environment, never shown.
import { CountedListener } from '@backpack/http-server'
import { runHosted } from '@backpack/test-cluster/command-host'
import { type CommandResult, startCommand } from '@backpack/test-cluster/run-command'
import fs from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { serveCommand } from '../../src/cli/commands/serve.js'
import { runServe } from '../../src/cli/run/serve.js'
import { runDaemon } from '../helpers/daemon.js'
import { backpack, startServe, servedUrl } from './backpack.js'

const secret = 'correct horse battery staple'

const env = { BACKPACK_CLUSTER_SECRET: secret }

/** Runs a command with the secret in its environment. */
function withSecret(bin: string, args: readonly string[]): Promise<CommandResult> {
  return runHosted(bin, args, { env })
}

function fileWith(text: string, name = 'secret'): string {
  const path = join(temporaryDirectory(), name)
  fs.writeFileSync(path, text, { mode: 0o600 })
  return path
}

test('with a secret, its holders can upload and read, and nobody else can write', async () => {
  const secretFile = fileWith(`${secret}\n`)
  const photo = fileWith('meow', 'cat.jpg')
  const large = fileWith('x'.repeat(2_000_000), 'large.bin')
  const { url, running } = await startServe(temporaryDirectory(), [
    ...['--cluster-secret-file', secretFile],
    ...['--refuse-unsigned-reads', '--log-level', 'debug'],
  ])
  const port = new URL(url).port
  expect((await fetch(`${url}cat.jpg`, { method: 'PUT', body: 'x' })).status).toBe(403)
  expect(await backpack(['upload', photo, '--url', url])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('SIGNATURE_REQUIRED') as string,
  })
  const wrong = ['--cluster-secret-file', fileWith('incorrect horse battery staple')]
  expect(await backpack(['upload', photo, '--url', url, ...wrong])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('SIGNATURE_INVALID') as string,
  })
  const right = ['--cluster-secret-file', secretFile]
  expect(await backpack(['upload', photo, large, '--url', url, ...right])).toMatchObject({
    code: 0,
    stderr: '',
  })
  const uploaded = await withSecret('backpack-upload', ['127.0.0.1', port, photo, 'by 2013/ü'])
  expect(uploaded).toMatchObject({ code: 0 })
  expect(await backpack(['get', 'cat.jpg', '--url', url])).toMatchObject({ code: 1, stdout: '' })
  expect(await backpack(['get', 'cat.jpg', '--url', url, ...right])).toMatchObject({
    code: 0,
    stdout: 'meow',
  })
  const again = await withSecret('backpack', ['get', 'by 2013/ü', '--url', url, '--range', '0-1'])
  expect(again).toMatchObject({ code: 0, stdout: 'me' })
  running.kill('SIGTERM')
  const { stdout, stderr } = await running.ended()
  expect(stdout + stderr).not.toContain(secret)
  expect(stderr).not.toContain('Warning')
})

describe('each combination of protective options is safe, warns of what it leaves open, or is refused', () => {
  const unsafe = /^Warning: (.*)$/m
  const everything = 'anyone who can reach 0.0.0.0 on this port can read, overwrite and delete every blob.'
  const sentHere = 'clients that a gateway redirects here can overwrite and delete every blob.'
  const openReads = 'Anyone who can reach 0.0.0.0 on this port can read blobs.'

  test.each([
    { beyond: false, options: [], warns: undefined },
    { beyond: false, options: ['secret'], warns: undefined },
    { beyond: false, options: ['secret', 'closed'], warns: undefined },
    { beyond: false, options: ['token'], warns: sentHere },
    { beyond: false, options: ['token', 'closed'], warns: sentHere },
    { beyond: false, options: ['secret', 'token'], warns: undefined },
    { beyond: false, options: ['secret', 'token', 'closed'], warns: undefined },
    { beyond: true, options: [], warns: everything },
    { beyond: true, options: ['secret'], warns: undefined, says: openReads },
    { beyond: true, options: ['secret', 'closed'], warns: undefined },
    { beyond: true, options: ['secret', 'token'], warns: undefined, says: openReads },
    { beyond: true, options: ['secret', 'token', 'closed'], warns: undefined },
  ])('$options, non-loopback: $beyond', async ({ beyond, options, warns, says }) => {
    const stderr = await notesOfServe(options, beyond)
    expect(unsafe.exec(stderr)?.[1]).toBe(warns)
    expect(stderr.includes(openReads)).toBe(says !== undefined)
  })

  test.each([
    { beyond: false, options: ['closed'], needs: '--cluster-secret-file or --redirect-token-file' },
    { beyond: true, options: ['closed'], needs: '--cluster-secret-file or --redirect-token-file' },
    { beyond: true, options: ['token'], needs: '--cluster-secret-file' },
    { beyond: true, options: ['token', 'closed'], needs: '--cluster-secret-file' },
  ])('$options, non-loopback: $beyond, requires another option', async ({ beyond, options, needs }) => {
    const directory = join(temporaryDirectory(), 'store')
    const result = await backpack(['serve', directory, '--port', '0', ...argumentsOf(options, beyond)])
    expect(result).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(`needs ${needs}, or `) as string,
    })
    expect(fs.existsSync(directory)).toBe(false)
  })
})

/** Runs `serve` in this process until it has started, and returns its notes. It listens on loopback, whatever it is told. */
async function notesOfServe(options: readonly string[], beyond: boolean): Promise<string> {
  const stop = new AbortController()
  let notes = ''
  const write = vi.spyOn(process.stderr, 'write').mockImplementation((note) => {
    notes += String(note)
    if (notes.includes('Ctrl-C stops it.')) stop.abort()
    return true
  })
  const listen = vi.spyOn(CountedListener.prototype, 'listen')
  listen.mockImplementation(function (this: CountedListener, address) {
    listen.mockRestore()
    return this.listen({ ...address, host: '127.0.0.1' })
  })
  vi.stubEnv('BACKPACK_CLUSTER_SECRET', undefined)
  onTestFinished(() => {
    write.mockRestore()
    listen.mockRestore()
    vi.unstubAllEnvs()
  })
  const defaults = Object.entries(serveCommand.options ?? {}).map(([name, option]) => [
    name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase()),
    option.default as unknown,
  ])
  const given = {
    ...(Object.fromEntries(defaults) as object),
    directory: temporaryDirectory(),
    host: beyond ? '0.0.0.0' : '127.0.0.1',
    allowUnsigned: beyond,
    port: '0',
    reserveBytes: '0',
    logLevel: 'silent',
    clusterSecretFile: options.includes('secret') ? fileWith(secret) : undefined,
    redirectTokenFile: options.includes('token') ? fileWith('the token of redirects') : undefined,
    refuseUnsignedReads: options.includes('closed'),
  }
  expect(await runServe(given, stop.signal)).toBe(0)
  return notes
}

function argumentsOf(options: readonly string[], beyond: boolean): string[] {
  const given = {
    secret: () => ['--cluster-secret-file', fileWith(secret)],
    token: () => ['--redirect-token-file', fileWith('the token of redirects')],
    closed: () => ['--refuse-unsigned-reads'],
  }
  const chosen = options.flatMap((option) => given[option as keyof typeof given]())
  return beyond ? ['--host', '0.0.0.0', '--allow-unsigned', ...chosen] : chosen
}

test('the 2013 command line serves, and accepts these options too', async () => {
  const directory = temporaryDirectory()
  const options = ['--redirect-token-file', fileWith('the token of redirects'), '--refuse-unsigned-reads']
  const running = startCommand('backpack', [directory, '127.0.0.1', '0', '--reserve-bytes', '0', ...options])
  const url = await servedUrl(running)
  expect((await fetch(`${url}a`, { method: 'PUT', body: 'x' })).status).toBe(201)
  expect((await fetch(`${url}a`)).status).toBe(403)
  running.kill('SIGTERM')
  expect((await running.ended()).code).toBe(0)
})

test.each([
  {
    why: 'reads that nobody could sign for',
    args: ['--refuse-unsigned-reads'],
    code: 2,
    says: 'refuse-unsigned-reads: needs --cluster-secret-file or --redirect-token-file',
  },
  {
    why: 'a file that is not there',
    args: ['--cluster-secret-file', '/does/not/exist'],
    code: 1,
    says: 'The cluster secret cannot be read from /does/not/exist: ENOENT.',
  },
  {
    why: 'a token that is too short',
    args: ['--redirect-token-file', () => fileWith('tooshort')],
    code: 1,
    says: 'has 8 bytes; it must have 16 to 4096',
  },
])('$why stops it before it starts', async ({ args, code, says }) => {
  const directory = join(temporaryDirectory(), 'store')
  const given = args.map((each) => (typeof each === 'string' ? each : each()))
  const result = await backpack(['serve', directory, '--port', '0', ...given])
  expect(result.code).toBe(code)
  expect(result.stderr).toContain(says)
  expect(result.stderr).not.toContain('tooshort')
  expect(fs.existsSync(directory)).toBe(false)
})

test('an import through a store with a secret signs its requests, and reports why it is refused', async () => {
  const root = temporaryDirectory()
  fs.writeFileSync(join(root, 'cat.jpg'), 'meow')
  fs.writeFileSync(join(root, 'large.bin'), Buffer.alloc(2_500_000, 7))
  const secretFile = fileWith(secret)
  const { url } = await runDaemon({ clusterSecret: secret })
  const refused = await backpack(['import', root, '--url', url])
  expect(refused).toMatchObject({ code: 1, stdout: '' })
  expect(refused.stderr).toContain('(SIGNATURE_REQUIRED) [HTTP 403]')
  expect(refused.stderr).toContain('--cluster-secret-file')
  const right = ['import', root, '--verify', '--cluster-secret-file', secretFile, '--url']
  const done = 'Imported 2 blobs (2.4 MB)\nRead back 2 blobs: 0 differ.\n'
  expect(await backpack([...right, url])).toMatchObject({ code: 0, stdout: done, stderr: '' })
  expect(await (await fetch(`${url}cat.jpg`)).text()).toBe('meow')

  const closed = await runDaemon({ clusterSecret: secret, refuseUnsignedReads: true })
  const wrong = ['--cluster-secret-file', fileWith('incorrect horse battery staple')]
  const unread = await backpack(['import', root, '--url', closed.url, ...wrong])
  expect(unread).toMatchObject({ code: 1, stdout: '' })
  expect(unread.stderr).toContain('(SIGNATURE_INVALID) [HTTP 403]')
  expect(await backpack([...right, closed.url])).toMatchObject({ code: 0, stdout: done, stderr: '' })
  const again = await withSecret('backpack', ['import', root, '--url', closed.url])
  expect(again).toMatchObject({ code: 0, stdout: 'Imported 0 blobs (0 B), 2 already present\n' })
})

test('the store accepts the sample command that it prints', async () => {
  const secretFile = fileWith(secret)
  const { running, url } = await startServe(temporaryDirectory(), ['--cluster-secret-file', secretFile])
  const [, line = ''] = await running.printed(/Try it: echo hello \| backpack (.*) && curl .*/)
  const args = line.split(' ').map((word) => word.replaceAll("'", ''))
  expect(args).toEqual([
    ...['upload', '-', '--name', 'hello.txt'],
    ...['--url', url, '--cluster-secret-file', secretFile],
  ])
  expect(await backpack(args, 'hello\n')).toMatchObject({ code: 0, stderr: '' })
  expect(await (await fetch(`${url}hello.txt`)).text()).toBe('hello\n')
})

test('an import into a directory has no requests to sign', async () => {
  const args = [
    'import',
    '--store',
    temporaryDirectory(),
    temporaryDirectory(),
    '--cluster-secret-file',
    fileWith(secret),
  ]
  expect(await backpack(args)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('cluster-secret-file: only with --url') as string,
  })
})
