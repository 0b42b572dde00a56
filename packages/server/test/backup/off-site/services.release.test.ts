// Backups to a real MinIO with versioning, Object Lock and a quota, through proxies, and to a network share.
// @module-tag minio
// @module-tag mc
// @module-tag openssl
import { runHosted } from '@backpack/test-cluster/command-host'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { readBlocks, readProcedures, runAsTyped } from '@backpack/test-cluster/page-commands'
import { runCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, request, type RequestListener } from 'node:http'
import { connect } from 'node:net'
import { dirname, join } from 'node:path'
import { createServer as createTlsServer } from 'node:tls'
import { expect, onTestFinished, test, vi } from 'vitest'
import { findProgram } from '../../../../../tools/setup/commands.mjs'
import { withTarget } from '../../../src/backup/open-target.js'
import { key, started } from '../../start/started.js'
import { hashesBelow, Machine, serve, withFault } from '../machine.js'
import { credentials, newKey, startMinio } from './minio.js'

const target = 's3://backups/photos'

/** A machine with an alias for a MinIO of its own. `type` runs a line as the reader of the manual does. */
async function offSite(buckets: readonly string[] = []) {
  const { port } = await startMinio(buckets)
  const machine = Object.assign(new Machine(), { target })
  const url = `http://127.0.0.1:${port}`
  const env = { ...credentials, AWS_ENDPOINT_URL: url, BACKPACK_BACKUP_KEY: newKey() }
  writeFileSync(join(machine.root, 'backup.key'), env.BACKPACK_BACKUP_KEY, { mode: 0o600 })
  const here = new Map([['/etc/backpack/backup.key', 'backup.key']])
  const ofClient = {
    PATH: `${dirname(findProgram('mc')!)}:${process.env['PATH']}`,
    MC_CONFIG_DIR: join(machine.root, 'mc'),
    MC_UPDATE: 'off',
    MC_HOST_offsite: `http://${key.accessKeyId}:${key.secretAccessKey}@127.0.0.1:${port}`,
  }
  const type = (line: string, more: Record<string, string> = {}) =>
    runAsTyped(line, { root: machine.root, here, env: { ...ofClient, ...more } })
  return { machine, port, env, here, type }
}

/** A forward proxy that sends everything to one port. `answer` may respond instead, and then returns true. */
async function startProxy(port: number, answer: (...args: Parameters<RequestListener>) => boolean) {
  const server = createServer((incoming, response) => {
    if (answer(incoming, response)) return
    const { method, headers, url = '' } = incoming
    const path = url.replace(/^http:\/\/[^/]*/, '')
    const outgoing = request({ host: '127.0.0.1', port, method, path, headers, agent: false }, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode!, reply.headers)),
    )
    incoming.pipe(outgoing.on('error', () => response.destroy()))
  })
  return { server, url: `http://127.0.0.1:${await listenOnFreePort(server)}` }
}

test('a locked bucket is set up as in the manual, and is restored after everything in it was deleted', async () => {
  const { machine, port, env: ofAdministrator, here, type } = await offSite()
  const user = { AWS_ACCESS_KEY_ID: 'server', AWS_SECRET_ACCESS_KEY: 'the-secret-of-the-server' }
  const env = { ...ofAdministrator, ...user }
  const page = readFileSync(new URL('../../../../../docs/server/off-site.md', import.meta.url), 'utf8')
  await type(`cat > backup-policy.json <<'END'\n${/```json\n([^`]+)/.exec(page)?.[1]}END`)
  for (const block of readBlocks('server/off-site.md').get('Protecting a backup from ransomware')!)
    await type(block, user)
  const objects = { cat: 'a cat', film: 'film'.repeat(5e6) }
  await machine.put({ cat: objects.cat })
  await machine.backUp({ env })
  await machine.put({ film: objects.film })
  const { notes } = await machine.backUp({ env, args: ['--verify'] })
  expect(notes).toContainEqual(expect.stringContaining('keeps the versions'))
  here.set('2026-03-09T12:00:00Z', new Date().toISOString())

  const asServer = { MC_HOST_stolen: `http://server:${user.AWS_SECRET_ACCESS_KEY}@127.0.0.1:${port}` }
  await type('echo overwritten | mc pipe offsite/backups/photos/backup.json')
  await type('mc rm --recursive --force stolen/backups/photos/', asServer)
  await expect(
    type('mc rm --recursive --force --versions offsite/backups/photos/backup.json'),
  ).rejects.toThrow('WORM')
  const [marker] = (await type('mc ls --versions --json offsite/backups/photos/backup.spare.json')).split(
    '\n',
  )
  const { versionId } = JSON.parse(marker!) as { versionId: string }
  await expect(
    type(`mc rm --version-id ${versionId} stolen/backups/photos/backup.spare.json`, asServer),
  ).rejects.toThrow(/Access Denied|Insufficient permissions/)

  await type(`mkdir -p ${machine.root}/var/lib`)
  for (const line of readProcedures().get('Restoring a deleted backup')!) await type(line)
  const restored = await serve({ directory: join(machine.root, 'var/lib/restored') })
  expect(JSON.stringify(await restored.objects()) === JSON.stringify(objects)).toBe(true)
})

test('a quota means that the target is full', async () => {
  const { machine, port, env, type } = await offSite(['backups'])
  await machine.put({ cat: 'a cat' })
  await machine.backUp({ env })
  await type('mc quota set offsite/backups --size 1MiB')
  await machine.put({ film: 'film'.repeat(3e6) })
  const { code, stderr } = await machine.run([], { env })
  expect([code, stderr]).toEqual([1, expect.stringContaining(`The bucket of ${target} is full`)])
  expect(await machine.restoredObjects({ env })).toEqual({ cat: 'a cat' })

  // MinIO refuses even an empty object once its periodic scan has found the bucket above its quota.
  const proxy = await startProxy(port, ({ method }, response) => {
    if (method === 'PUT')
      response.writeHead(400).end('<Error><Code>XMinioAdminBucketQuotaExceeded</Code></Error>')
    return method === 'PUT'
  })
  expect((await machine.run([], { env: { ...env, http_proxy: proxy.url } })).stderr).toContain(
    'Raise its quota',
  )
})

test('a downloaded copy needs its key, and with a key nothing plain is read', async () => {
  const { machine, env, type } = await offSite(['backups'])
  const names = Array.from({ length: 40 }, (_, at) => `photo-${at}`)
  const objects = Object.fromEntries(names.map((name) => [name, name.padEnd(5_000)]))
  await machine.put(objects)
  const { createdAt } = await machine.backUp({ env })
  const run = (args: string, variables = {}) =>
    runHosted('backpack', args.split(' '), { cwd: machine.root, env: variables })
  await run('backup data plain', env)
  await type('mc mirror offsite/backups/photos copy && mc mirror plain offsite/backups/plain')
  const before = hashesBelow(join(machine.root, 'copy'))
  for (const [args, variables, code, message] of [
    ['restore copy new', {}, 1, 'give its key'],
    ['restore copy new', { BACKPACK_BACKUP_KEY: newKey() }, 1, 'another key'],
    ['backup data copy', env, 1, 'takes no further backups'],
    ['backup data copy --backup-key-file backup.key', {}, 2, 'only with s3://'],
    ['restore plain new --backup-key-file backup.key', {}, 1, 'is not encrypted'],
    ['restore plain new', env, 1, 'is not encrypted'],
    ['restore s3://backups/plain new', env, 1, 'is not encrypted'],
    ['backup data s3://backups/plain', env, 1, 'is not encrypted'],
  ] as const) {
    const result = await run(args, variables)
    expect([args, result.code, result.stderr]).toEqual([args, code, expect.stringContaining(message)])
  }
  const server = await serve({ directory: machine.directory })
  for (const source of ['copy', target]) {
    for (const name of names) await server.send('DELETE', name)
    const args = ['rewind', 'photos', '--to', createdAt, '--from-backup', source, '--file', 'data', '--yes']
    expect(await runCommand('backpack', args, { cwd: machine.root, env })).toMatchObject({
      code: 0,
      stderr: '',
    })
    expect(await server.objects()).toEqual(objects)
  }
  expect(hashesBelow(join(machine.root, 'copy'))).toEqual(before)
})

test('a file is checked without a download', async () => {
  const { machine, env, type } = await offSite(['backups'])
  await machine.put({ cat: 'a cat' })
  await machine.backUp({ env })
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value)
  onTestFinished(() => void vi.unstubAllEnvs())
  await withTarget(target, { signal: new AbortController().signal }, async ({ files }) => {
    await files.write('new', { sizeBytes: 4, open: () => [Buffer.from('meow')] })
    await type('mc cp offsite/backups/photos/new offsite/backups/photos/moved')
    await type('echo meow | mc pipe offsite/backups/photos/unmarked')
    const paths = ['unmarked', 'new', 'moved', 'missing']
    const results = await Promise.all(paths.map(async (path) => files.checkWithoutReading?.(path)))
    expect(results).toEqual(['unknown', 'intact', 'damaged', 'damaged'])
  })
  await machine.put({ dog: 'a dog' })
  await machine.backUp({ env })
  expect(await machine.restoredObjects({ env })).toEqual({ cat: 'a cat', dog: 'a dog' })
})

test('a backup goes through a proxy, with the bucket in the host and a checksum on every upload', async () => {
  const remote = await started({
    accessKey: key.accessKeyId,
    secretKey: key.secretAccessKey,
    bucket: 'backups',
    s3Domains: ['s3.localhost'],
  })
  const port = Number(new URL(remote.url).port)
  const seen: { url: string | undefined; lacksChecksum: boolean; login: string | undefined }[] = []
  const proxy = await startProxy(port, ({ method, url, headers }) => {
    const lacksChecksum = method === 'PUT' && headers['content-md5'] === undefined
    seen.push({ url, lacksChecksum, login: headers['proxy-authorization'] })
    return false
  })
  const machine = Object.assign(new Machine(), { target })
  await machine.put({ cat: 'a cat' })
  const env = {
    ...credentials,
    AWS_ENDPOINT_URL: `http://{bucket}.s3.localhost:${port}`,
    BACKPACK_BACKUP_KEY: newKey(),
    http_proxy: proxy.url.replace('http://', 'user:word@'),
    no_proxy: '',
  }
  await machine.backUp({ env })
  expect(seen.map(({ url }) => url)).toContain(`http://backups.s3.localhost:${port}/photos/backup.json`)
  for (const each of seen)
    expect(each).toMatchObject({ lacksChecksum: false, login: `Basic ${btoa('user:word')}` })
  const count = seen.length
  await machine.restore({ env: { ...env, AWS_ENDPOINT_URL: remote.url, no_proxy: '127.0.0.1' } })
  expect(seen).toHaveLength(count)
})

test('HTTPS goes through a tunnel, and a proxy that opens none is an error', async () => {
  const { machine, port, env: direct, type } = await offSite(['backups'])
  await type(
    'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost -keyout tls.key -out tls.crt',
  )
  const [tlsKey, cert] = ['tls.key', 'tls.crt'].map((name) => readFileSync(join(machine.root, name)))
  const joinTo = (socket: NodeJS.ReadWriteStream, to: number) => {
    const other = connect(to, '127.0.0.1').on('error', () => undefined)
    socket.on('error', () => undefined).on('close', () => other.destroy())
    socket.pipe(other).pipe(socket)
  }
  const tlsPort = await listenOnFreePort(
    createTlsServer({ key: tlsKey, cert }, (socket) => joinTo(socket, port)),
  )
  const proxy = await startProxy(port, () => false)
  let refusal: string | undefined
  proxy.server.on('connect', (_request, socket) => {
    if (refusal !== undefined) return void socket.end(refusal)
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    joinTo(socket, tlsPort)
  })
  const env = {
    ...direct,
    AWS_ENDPOINT_URL: `https://localhost:${tlsPort}`,
    NODE_EXTRA_CA_CERTS: join(machine.root, 'tls.crt'),
    https_proxy: proxy.url,
    no_proxy: '',
  }
  await machine.put({ cat: 'a cat' })
  const run = () => runCommand('backpack', ['backup', machine.directory, target], { env })
  expect(await run()).toMatchObject({ code: 0 })
  for (refusal of ['HTTP/1.1 407 Login\r\n\r\n', '']) {
    const { code, stderr } = await run()
    expect([code, stderr]).toEqual([1, expect.stringMatching(/opened no tunnel[^]*https_proxy/)])
  }
})

test('a share that cannot sync a directory takes a backup, but a sync that fails is an error', async () => {
  const machine = new Machine()
  await machine.put({ cat: 'a cat' })
  await machine.backUp(withFault({ DIRECTORY_SYNC_ERROR: 'EINVAL' }))
  expect(await machine.restoredObjects()).toEqual({ cat: 'a cat' })
  const other = temporaryDirectory()
  const args = ['backup', machine.directory, other]
  const { code, stderr } = await runHosted('backpack', args, withFault({ DIRECTORY_SYNC_ERROR: 'EIO' }))
  expect([code, stderr]).toEqual([1, expect.stringContaining(`EIO: fsync '${other}`)])
})
