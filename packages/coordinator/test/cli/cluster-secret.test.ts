import { runHosted } from '@backpack/test-cluster/command-host'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { expect, test } from 'vitest'

test('an unreadable cluster secret stops the daemon before it sends any request', async () => {
  const place = [`127.0.0.1:${await freePort()}`, '/root', '127.0.0.1', '0']
  const ended = await runHosted('backpack-coordinator', [
    ...place,
    '--cluster-secret-file',
    '/does/not/exist',
  ])
  expect(ended).toMatchObject({ code: 1, stdout: '' })
  expect(ended.stderr).toContain('The cluster secret cannot be read from /does/not/exist: ENOENT.')
})
