// Backups to a real MinIO behind a link that is slow and breaks.
// @module-tag minio
import { runCommand, startCommand } from '@backpack/test-cluster/run-command'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { runHosted } from '@backpack/test-cluster/command-host'
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { s3Client } from '../../start/s3-client.js'
import { key } from '../../start/started.js'
import { filesBelow, Machine, serve } from '../machine.js'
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
  const latest = ['rewind', 'photos/secret', '--to', 'now', '--from-backup', machine.target]
  const { stdout } = await runCommand('backpack', [...latest, '--file', machine.directory], { env })
  expect(stdout).not.toContain(env.BACKPACK_BACKUP_KEY)
  const [, printed = ''] = /^ {2}backpack (rewind .*)$/m.exec(stdout) ?? []
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${printed} --yes`], { encoding: 'utf8' })
  const rewind = words.trim().split('\n')
  expect(Date.parse(rewind[3]!)).toBe(Date.parse(createdAt))
  const bytesBefore = link.passedBytes
  const rewound = await runCommand('backpack', rewind, { env })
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
