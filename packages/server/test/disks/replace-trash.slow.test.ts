import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { startedCommand } from '../start/started.js'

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
  expect(await replace()).toMatchObject({ code: 1, stderr: expect.stringContaining('photos/cat') as string })
  expect(readdirSync(next)).toEqual([])
  expect(await replace('--force', '--dry-run')).toMatchObject({ code: 0 })
})

test('after another disk has joined, removing or draining the old one names its trash', async () => {
  const [directory, next] = [temporaryDirectory(), temporaryDirectory()]
  const { anonymous } = await startedCommand([directory])
  await anonymous.status('PUT', '/photos/cat', 'cat')
  await anonymous.status('DELETE', '/photos/cat')
  const run = (program: string, ...words: string[]) => runHosted(program, [...words, '--file', directory])
  expect(await run('backpack', 'disk', 'add', next, '--shard', '1')).toMatchObject({ code: 0 })
  await untilSettled(directory)
  const refusal = { code: 1, stderr: expect.stringContaining('photos/cat') as string }
  expect(await run('backpack', 'disk', 'remove', join(directory, 'store-1'))).toMatchObject(refusal)
  expect(await run('backpack-cluster', 'server', 'drain', '1', '--copies', '1')).toMatchObject(refusal)
  expect(await run('backpack', 'undelete', 'photos/cat')).toMatchObject({ code: 0 })
})
