// The commands of docs/server/access.md, on a server that has its first key.
// @module-tag curl
import { findCommand, runAsTyped } from '@backpack/test-cluster/page-commands'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { keyVariables, startedCommand } from './started.js'

test('the guide creates and revokes a key, opens and closes a bucket, and reads the metrics', async () => {
  const root = temporaryDirectory()
  const env = { ...keyVariables, BACKPACK_ACCESS_KEY: 'admin' }
  const { url } = await startedCommand([join(root, 'data')], env)
  const here = new Map([['http://127.0.0.1:12002', url]])
  const run = (text: string) => runAsTyped(findCommand('server/access.md', text), { root, here, env })
  const isPrivate = async () => (await fetch(`${url}/photos/cat.jpg`, { method: 'HEAD' })).status === 403

  expect(await run('key create')).toContain('Access key: app')
  await run('key revoke')
  expect(await run('key list')).not.toMatch(/^app\b/m)

  await run('bucket allow')
  expect(await run('bucket cors')).toContain('may send requests to bucket photos')
  await run('bucket deny')
  expect(await isPrivate()).toBe(true)

  expect(await run('/-/metrics')).toContain('backpack_coordinator_')
})
