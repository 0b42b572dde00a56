import { runHosted } from '@backpack/test-cluster/command-host'
import { startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { startedCommand } from '../start/started.js'

const refusal = { code: 1, stderr: expect.stringContaining('photos/cat') as string }

async function serverWithTrash(directory: string) {
  const { anonymous } = await startedCommand([directory])
  const startedAtMs = Date.now()
  await anonymous.status('PUT', '/photos/cat', 'cat')
  await anonymous.status('DELETE', '/photos/cat')
  // Stores that are created within a second count as equally old.
  await expect.poll(() => Date.now() - startedAtMs).toBeGreaterThan(1_000)
  return (program: string, ...words: string[]) => runHosted(program, [...words, '--file', directory])
}

test('replacing a disk that has the only trash needs --force', async () => {
  const [directory, next] = [temporaryDirectory(), temporaryDirectory()]
  const { anonymous, stop } = await startedCommand([directory])
  const replace = (...options: string[]) =>
    runHosted('backpack', [
      'disk',
      'replace',
      join(directory, 'store-1'),
      next,
      '--file',
      directory,
      ...options,
    ])
  await anonymous.status('PUT', '/photos/cat', 'cat')
  expect(await replace('--dry-run')).toMatchObject({ code: 0 })
  await anonymous.status('DELETE', '/photos/cat')
  await stop()
  expect(await replace()).toMatchObject(refusal)
  expect(readdirSync(next)).toEqual([])
  expect(await replace('--force', '--dry-run')).toMatchObject({ code: 0 })
})

test('after another disk has joined, removing or draining the old one names its trash', async () => {
  const [directory, next] = [temporaryDirectory(), temporaryDirectory()]
  const run = await serverWithTrash(directory)
  expect(await run('backpack', 'disk', 'add', next, '--shard', '1')).toMatchObject({ code: 0 })
  await untilSettled(directory)
  expect(await run('backpack', 'disk', 'remove', join(directory, 'store-1'))).toMatchObject(refusal)
  expect(await run('backpack-cluster', 'server', 'drain', '1', '--copies', '1')).toMatchObject(refusal)
  expect(await run('backpack', 'undelete', 'photos/cat')).toMatchObject({ code: 0 })
})

test('a replica that has joined later does not count as a copy of the trash', async () => {
  const directory = temporaryDirectory()
  const run = await serverWithTrash(directory)
  const secret = ['--cluster-secret-file', join(directory, 'cluster-secret')]
  const replica = startCommand('backpack', ['serve', temporaryDirectory(), '--port', '0', ...secret])
  const [url] = await replica.printed(/http:\/\/127\.0\.0\.1:\d+/)
  expect(await run('backpack', 'disk', 'add', url, '--shard', '1')).toMatchObject({ code: 0 })
  await untilSettled(directory)
  const disks = [join(directory, 'store-1'), temporaryDirectory()]
  expect(await run('backpack', 'disk', 'replace', ...disks, '--dry-run')).toMatchObject(refusal)
  const replace = (...words: string[]) =>
    run('backpack-cluster', 'server', 'replace', ...words, 'http://127.0.0.1:1', '--dry-run')
  expect(await replace('1')).toMatchObject(refusal)
  expect([await replace('2'), await replace('1', '--force')]).toMatchObject([{ code: 0 }, { code: 0 }])
})
