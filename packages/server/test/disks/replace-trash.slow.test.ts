import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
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
