// @module-tag linux
import { builtCommand } from '@backpack/test-cluster/built-command'
import { startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { jpegOf } from '../../../coordinator/test/api/images/small-images.js'

test('a server and its workers start and serve with 256 open files', async () => {
  const script = join(temporaryDirectory(), 'limited.sh')
  writeFileSync(script, 'ulimit -n 256 && exec "$@"')
  const words = ['start', temporaryDirectory(), '--port=0', '--workers=2']
  const command = startCommand(script, [process.execPath, builtCommand('backpack'), ...words])
  const [, url] = await command.printed(/Serving \S+ at (\S+)[^]*Ctrl-C stops it/)
  const statusOf = async (path: string, init?: RequestInit) => {
    const response = await fetch(`${url}${path}`, init)
    await response.arrayBuffer()
    return response.status
  }
  await expect.poll(() => statusOf('/-/ready')).toBe(200)
  expect(await statusOf('/photos/cat.jpg', { method: 'PUT', body: await jpegOf(64, 64) })).toBe(200)
  for (const path of ['/photos/cat.jpg?w=20', '/photos', '/-/ui', '/-/metrics'])
    expect(await statusOf(path), path).toBe(200)
  command.kill('SIGTERM')
  expect((await command.ended()).code).toBe(0)
})
