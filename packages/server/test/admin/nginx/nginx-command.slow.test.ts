// `backpack-cluster nginx` with a real nginx: what it writes, checks and follows.
// @module-tag nginx
import { NginxProcess } from '@backpack/test-cluster/servers/nginx-process'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { requestBlob, putOn } from './blob-requests.js'
import { addShardOn, describeCluster, run } from './run-nginx-command.js'
import { unresolvableHost } from './snapshots.js'

test('the written configuration is served, with all nginx files in the work directory', async () => {
  const node = await StoreNode.start()
  await putOn(node, '/a?b', Buffer.from('here'))
  const { file } = await describeCluster([node])
  const nginx = await NginxProcess.start(({ directory, port }) => {
    return `pid "${directory}/nginx.pid"; events {} http { access_log off; server { listen 127.0.0.1:${port}; return 204; } }`
  })
  onTestFinished(() => nginx.close())
  await nginx.stop()
  const place = ['--work-dir', nginx.directory, '--output', nginx.configPath, '--check']
  const { exitCode, stdout, stderr } = await run(
    '--file',
    file,
    '--listen',
    `127.0.0.1:${nginx.port}`,
    ...place,
  )
  expect([exitCode, stdout, stderr]).toEqual([0, '', `${nginx.configPath} is written.\n`])
  await nginx.restart()
  expect((await requestBlob(nginx.port, '/1:a?b')).body.toString()).toBe('here')
})

test('--check: a configuration that nginx rejects is neither printed nor written', async () => {
  const directory = temporaryDirectory()
  const output = join(directory, 'nginx.conf')
  writeFileSync(output, 'as it was')
  const bad = ['--tier', 'frontend', '--caches', `${unresolvableHost}:1`, '--work-dir', directory, '--check']
  const printed = await run(...bad)
  expect([printed.exitCode, printed.stdout]).toEqual([1, ''])
  expect(printed.stderr).toContain('nothing is printed')
  const written = await run(...bad, '--output', output)
  expect(written.exitCode).toBe(1)
  expect(written.stderr).toContain(`${output} is unchanged`)
  expect(written.stderr).toContain('host not found in upstream')
  expect(readFileSync(output, 'utf8')).toBe('as it was')
})

test('--watch lets a running nginx follow the model until Ctrl-C', async () => {
  const [first, second] = [await StoreNode.start(), await StoreNode.start()]
  await putOn(first, '/a', Buffer.from('of the first'))
  await putOn(second, '/a', Buffer.from('of the second'))
  const { file, tree } = await describeCluster([first])
  const nginx = await NginxProcess.start(({ directory, port }) => {
    return `pid "${directory}/nginx.pid"; events {} http { access_log off; server { listen 127.0.0.1:${port}; return 204; } }`
  })
  onTestFinished(() => nginx.close())
  const place = ['--work-dir', nginx.directory, '--output', nginx.configPath]
  const listen = ['--listen', `127.0.0.1:${nginx.port}`]
  const running = run('--file', file, '--watch', ...listen, ...place)
  const response = async (target: string) => (await requestBlob(nginx.port, target)).body.toString()
  await expect.poll(() => response('/1:a')).toBe('of the first')
  await addShardOn(tree, '2', second)
  await expect.poll(() => response('/2:a')).toBe('of the second')
  process.emit('SIGINT')
  const { exitCode, stdout, stderr } = await running
  expect([exitCode, stdout]).toEqual([0, ''])
  expect(stderr).toContain('nginx reloads.')
  expect(existsSync(nginx.configPath)).toBe(true)
})
