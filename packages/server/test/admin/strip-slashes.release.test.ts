// @module-tag release-1-6-0
import { runHosted } from '@backpack/test-cluster/command-host'
import { runCommand, startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { releaseFolder } from '../../../../tools/setup/releases.mjs'
import { s3Client } from '../start/s3-client.js'
import { key, keyVariables, startedCommand } from '../start/started.js'

const released = join(releaseFolder('1.6.0'), 'packages/store/bin/backpack.cjs')

test('1.6.0 neither serves nor recovers a bucket that strips slashes, and keeps its record', async () => {
  const directory = temporaryDirectory()
  const wordsOf = (words: string) => [...words.split(' '), '--file', directory]
  const run = async (words: string) => {
    const { code, stdout, stderr } = await runHosted('backpack', wordsOf(words))
    expect(code, stderr).toBe(0)
    return stdout
  }
  const first = await startedCommand([directory], keyVariables)
  for (const name of ['kept', 'removed', 'other']) await run(`bucket add ${name}`)
  for (const name of ['kept', 'removed']) {
    await run(`bucket strip-slashes ${name}`)
    await first.signed.status('PUT', `/${name}//a`, 'a')
  }
  const rewind = `rewind removed --to ${new Date().toISOString()} --yes`
  for (const path of ['/removed/a', '/removed']) expect(await first.signed.status('DELETE', path)).toBe(204)
  await first.stop()

  const old = startCommand(released, ['start', '--port', '0', directory], { env: keyVariables })
  const [, url = ''] = await old.printed(/Serving \S+ at (\S+)[^]*Ctrl-C stops it/)
  const client = s3Client(url, key)
  expect([await client.get('/kept/a'), await client.status('PUT', '/kept//b', 'b')]).toEqual([503, 503])
  expect(await client.status('DELETE', '/other')).toBe(204)
  expect(await runCommand(released, wordsOf(rewind))).toMatchObject({ code: 1 })
  old.kill('SIGTERM')
  await old.ended()

  const again = await startedCommand([directory], keyVariables)
  expect(await again.signed.get('/kept//a')).toBe('a')
  await run(rewind)
  expect(await run('bucket show removed')).toContain('strips leading slashes')
})
