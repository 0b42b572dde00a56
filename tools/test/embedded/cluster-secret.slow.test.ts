// `npm start` with a cluster secret: its stores accept writes only from its own coordinator and replicator.
import { ServerProcess } from '@backpack/test-cluster/servers/server-process'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'

const bin = join(dirname(dirname(dirname(fileURLToPath(import.meta.url)))), 'bin', 'embedded.cjs')
const limitMs = 120_000

test('with a secret uploads are copied, and the stores reject all other clients', async () => {
  const directory = temporaryDirectory()
  const secretFile = join(directory, 'secret')
  writeFileSync(secretFile, 'correct horse battery staple\n')
  const ports = ['--port', '0', '--store-port', '0']
  const data = join(directory, 'data')
  const server = new ServerProcess(process.execPath, [
    bin,
    data,
    ...ports,
    '--cluster-secret-file',
    secretFile,
  ])
  onTestFinished(() => server.stop())
  const [, url = '', stores = ''] = await server.printed(
    /at (http:\S+) \(one shard on two stores: ([^)]*)\)/,
    limitMs,
  )
  expect((await fetch(`${url}hi.txt`, { method: 'PUT', body: 'hello' })).status).toBe(200)
  for (const store of stores.split(' ')) {
    await until(async () => (await fetch(`${store}hi.txt`)).status === 200, `${store} has it`)
    expect((await fetch(`${store}hi.txt`, { method: 'DELETE' })).status).toBe(403)
  }
  expect((await fetch(`${url}1:hi.txt`, { method: 'DELETE' })).status).toBe(204)
})

test('when it listens on all interfaces, it prints how to try it from this machine', async () => {
  const directory = temporaryDirectory()
  const options = ['--port', '0', '--store-port', '0', '--host', '0.0.0.0']
  const server = new ServerProcess(process.execPath, [bin, directory, ...options])
  onTestFinished(() => server.stop())
  const [, put = '', got = ''] = await server.printed(/Plain API: .* '(\S+)' && curl '(\S+)'/, limitMs)
  expect([put, got].map((each) => new URL(each).hostname)).toEqual(['127.0.0.1', '127.0.0.1'])
  expect((await fetch(put, { method: 'PUT', body: 'hello' })).status).toBe(200)
  expect(await (await fetch(got)).text()).toBe('hello')
})
