// Backups to a real MinIO behind a link that is slow and breaks, and to another Backpack.
// @module-tag minio
import { readProcedures, runAsTyped } from '@backpack/test-cluster/page-commands'
import { runCommand, startCommand } from '@backpack/test-cluster/run-command'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { runHosted } from '@backpack/test-cluster/command-host'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { s3Client } from '../../start/s3-client.js'
import { key, started } from '../../start/started.js'
import { filesBelow, Machine, type Report, serve } from '../machine.js'
import { credentials, newKey, startMinio } from './minio.js'

/** Every seventh connection gets SlowDown, and every 12 MB all connections are reset. Requests trickle through. */
async function badLink(port: number) {
  const link = { connections: 0, passedBytes: 0, cuts: 0, slowDowns: 0 }
  const count = (bytes: number) => {
    link.passedBytes += bytes
    if (link.passedBytes < (link.cuts + 1) * 12e6 || link.cuts >= 6) return
    link.cuts++
    proxy.cut()
  }
  const proxy: TcpProxy = await TcpProxy.start(
    () => port,
    (client, server) => {
      if (link.connections++ % 7 === 1) {
        link.slowDowns++
        const body = '<Error><Code>SlowDown</Code></Error>'
        client.once('data', () =>
          client.end(
            `HTTP/1.1 503 Slow Down\r\nConnection: close\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
          ),
        )
        return
      }
      client.on('data', (chunk: Buffer) => {
        server.write(chunk)
        client.pause()
        setTimeout(() => client.resume(), 1)
        count(chunk.length)
      })
      server.on('data', (chunk: Buffer) => count(chunk.length)).pipe(client)
    },
  )
  return { link, proxy }
}

test('a backup to MinIO survives a bad link and a kill, shows nothing in clear, and is restored with only the key and the credentials', async () => {
  const minio = await startMinio(['backups'])
  const { link, proxy } = await badLink(minio.port)
  const machine = Object.assign(new Machine(), { target: 's3://backups/site one/' })
  const env = { ...credentials, AWS_ENDPOINT_URL: proxy.url, BACKPACK_BACKUP_KEY: newKey() }
  const objects: Record<string, string> = { 'secret-name.jpg': 'secret content' }
  for (let at = 0; at < 5; at++) objects[`film-${at}`] = `film ${at}`.repeat(at === 4 ? 3e6 : 1.5e6)
  await machine.put(objects)

  const killed = startCommand('backpack', ['backup', machine.directory, machine.target, '--rate', '10mb'], {
    env,
  })
  await killed.printed(/Without its key, nothing can be restored/)
  expect((await machine.run([], { env })).stderr).toContain(`Process ${killed.pid} is writing to`)
  const client = s3Client(`http://127.0.0.1:${minio.port}`, key)
  // A small segment may arrive before the first full one.
  const hasFullSegment = async () => {
    const sizes = String(await client.get('/backups')).matchAll(/<Size>(\d+)</g)
    return [...sizes].some(([, bytes]) => Number(bytes) > 8e6)
  }
  await until(hasFullSegment, 'a full segment is uploaded')
  killed.kill('SIGKILL')
  await killed.ended()
  const { writtenBytes, sizeBytes, createdAt } = await machine.backUp({ env })
  expect(writtenBytes).toBeLessThan(sizeBytes - 8e6)
  for (const path of filesBelow(join(minio.directory, 'backups')))
    expect(/secret|film \d|"photos"/.test(readFileSync(path, 'latin1')), path).toBe(false)

  const server = await serve({ directory: machine.directory })
  for (const name of Object.keys(objects)) await server.send('DELETE', name)
  expect(await machine.backUp({ env, args: ['--verify'] })).toMatchObject({ generations: 2, problems: [] })
  const rewind = ['rewind', 'photos/secret', '--to', createdAt, '--from-backup', machine.target, '--yes']
  const bytesBefore = link.passedBytes
  const rewound = await runCommand('backpack', [...rewind, '--file', machine.directory], { env })
  expect([rewound.code, rewound.stderr]).toEqual([0, expect.not.stringContaining('MaxListeners')])
  expect(await server.objects()).toEqual({ 'secret-name.jpg': 'secret content' })
  expect(link.passedBytes - bytesBefore).toBeLessThan(500_000)

  Object.assign(link, { cuts: 0, passedBytes: 0 })
  const elsewhere = temporaryDirectory()
  const files = { AWS_ACCESS_KEY_ID_FILE: key.accessKeyId, AWS_SECRET_ACCESS_KEY_FILE: key.secretAccessKey }
  for (const [name, text] of Object.entries({ ...files, key: `\ufeff${env.BACKPACK_BACKUP_KEY}` }))
    writeFileSync(join(elsewhere, name), `${text}\r\n`, { mode: 0o600 })
  const restored = await runHosted(
    'backpack',
    [
      'restore',
      machine.target,
      'data',
      '--at',
      createdAt,
      '--s3-endpoint',
      proxy.url,
      '--backup-key-file',
      'key',
    ],
    { cwd: elsewhere, env: Object.fromEntries(Object.keys(files).map((name) => [name, name])) },
  )
  expect(restored).toMatchObject({ code: 0, stderr: '' })
  expect(
    JSON.stringify(await (await serve({ directory: join(elsewhere, 'data') })).objects()) ===
      JSON.stringify(objects, Object.keys(objects).sort()),
  ).toBe(true)
  expect([link.cuts > 0, link.slowDowns > 0]).toEqual([true, true])
})

test('with another Backpack as the target, a wrong key, bucket or endpoint changes nothing, and tampering is found', async () => {
  const remote = await started({
    accessKey: key.accessKeyId,
    secretKey: key.secretAccessKey,
    bucket: 'backups',
  })
  const machine = Object.assign(new Machine(), { target: 's3://backups/photos' })
  const env = { ...credentials, AWS_ENDPOINT_URL: remote.url, BACKPACK_BACKUP_KEY: newKey() }
  await machine.put({ cat: 'a cat'.padEnd(70_000), dog: 'a dog'.padEnd(70_000), eel: 'an eel' })
  await machine.backUp({ env })
  const listing = async () => String(await remote.get('/backups'))
  const before = await listing()

  for (const [changed, code, message] of [
    [{ BACKPACK_BACKUP_KEY: newKey() }, 1, 'is encrypted with another key'],
    [{ BACKPACK_BACKUP_KEY: 'a passphrase' }, 2, '64 hexadecimal digits'],
    [{ AWS_SECRET_ACCESS_KEY: 'wrong' }, 1, 'SignatureDoesNotMatch'],
    [{ AWS_ENDPOINT_URL: `http://127.0.0.1:${await freePort()}` }, 1, 'cannot be reached'],
  ] as const)
    for (const args of [
      ['backup', machine.directory, machine.target],
      ['restore', machine.target, join(machine.root, 'new')],
    ])
      expect(await runHosted('backpack', args, { env: { ...env, ...changed } })).toMatchObject({
        code,
        stderr: expect.stringContaining(message) as unknown,
      })
  for (const [target, message] of [
    ['s3://missing/a', 'NoSuchBucket'],
    ['s3://backups', 'is not a backup, and not empty'],
  ] as const)
    expect((await runHosted('backpack', ['backup', machine.directory, target], { env })).stderr).toContain(
      message,
    )
  expect(await listing()).toBe(before)

  const segment = /<Key>(photos\/segments[^<]*)<\/Key>(?:(?!<Key>).)*<Size>1\d{5}</.exec(before)![1]!
  const body = Buffer.from(await (await remote.request('GET', `/backups/${segment}`)).arrayBuffer())
  body[100]! ^= 1
  await remote.status('PUT', `/backups/${segment}`, body)
  await machine.restore({ env, endsWith: 'failure' })
  expect(
    Object.keys(await machine.restoredObjects({ env, args: ['--skip-damaged'], endsWith: 'problems' })),
  ).toEqual(['dog', 'eel'])

  writeFileSync(join(machine.root, 'backup.key'), env.BACKPACK_BACKUP_KEY, { mode: 0o600 })
  const here = new Map([
    [`${machine.root}/var/lib/backpack`, machine.directory],
    ['/etc/backpack/backup.key', 'backup.key'],
    ['https://s3.example.com', remote.url],
  ])
  const typed = `${readProcedures().get('Backing up off site')!.at(-1)} --verify --json || test $? = 3`
  const report = JSON.parse(await runAsTyped(typed, { root: machine.root, here, env: credentials })) as Report
  expect(report.problems).toEqual([expect.stringContaining('copied again: 1')])
  await machine.restore({ env })
})
