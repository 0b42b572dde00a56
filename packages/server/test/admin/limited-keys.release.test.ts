// What version 1.6.0 does with limited keys and quotas, and that neither version widens such a key.
// @module-tag release-1-6-0
import { runHosted } from '@backpack/test-cluster/command-host'
import { runCommand, startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { releaseFolder } from '../../../../tools/setup/releases.mjs'
import { s3Client } from '../start/s3-client.js'
import { keyVariables, startedCommand } from '../start/started.js'

const released = join(releaseFolder('1.6.0'), 'packages/store/bin/backpack.cjs')
const secretIn = (json: string) => (JSON.parse(json) as { secretKey: string }).secretKey

test('1.6.0 serves the bucket of a limited key but not the key, and refuses a bucket with a quota', async () => {
  const directory = temporaryDirectory()
  const run = async (words: string) => {
    const { code, stdout, stderr } = await runHosted('backpack', [...words.split(' '), '--file', directory])
    expect(code, stderr).toBe(0)
    return stdout
  }
  async function startReleased(env: Record<string, string>) {
    const command = startCommand(released, ['start', '--port', '0', directory], { env })
    const [, url = ''] = await command.printed(/Serving \S+ at (\S+)[^]*Ctrl-C stops it/)
    const stop = () => {
      command.kill('SIGTERM')
      return command.ended()
    }
    return { url, stop }
  }
  const first = await startedCommand([directory])
  await first.anonymous.status('PUT', '/photos/theirs', 'theirs')
  const secretKey = secretIn(await run('key create uploader --bucket photos --prefix own/ --json'))
  const uploader = { accessKeyId: 'uploader', secretAccessKey: secretKey }
  const sameKey = { BACKPACK_ACCESS_KEY: 'uploader', BACKPACK_SECRET_KEY: secretKey }
  await first.stop()

  const old = await startReleased(sameKey)
  for (const client of [s3Client(old.url), s3Client(old.url, uploader)])
    expect([await client.get('/photos/theirs'), await client.status('PUT', '/photos/own/a', 'a')]).toEqual([
      403, 403,
    ])
  await old.stop()
  const edited = await startReleased(keyVariables)
  const created = await runCommand(released, [
    'key',
    'create',
    'old',
    '--bucket=photos',
    '--json',
    '--file',
    directory,
  ])
  const ordinary = { accessKeyId: 'old', secretAccessKey: secretIn(created.stdout) }
  expect(await s3Client(edited.url, ordinary).get('/photos/theirs')).toBe('theirs')
  await edited.stop()

  const again = await startedCommand([directory], sameKey)
  const limited = s3Client(again.url, uploader)
  expect([await limited.get('/photos/theirs'), await limited.status('PUT', '/photos/own/a', 'a')]).toEqual([
    403, 200,
  ])
  await run('bucket quota photos 1gb')
  await again.stop()

  const listTrash = () => runCommand(released, ['trash', 'list', 'photos', '--file', directory])
  expect(await listTrash()).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('bucket-quota') as unknown,
  })
  await run('bucket quota photos --off')
  expect(await listTrash()).toMatchObject({ code: 0 })

  const status = async () => (await runCommand(released, ['status', '--json', '--file', directory])).stdout
  await run('alarm threshold photos 5%')
  expect(await status()).toContain('/mass-deletions/')
  await run('alarm threshold photos default')
  expect(await status()).not.toContain('/mass-deletions/')
})
