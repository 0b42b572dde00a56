// @module-tag linux
// @module-tag redis
// @module-tag zookeeper
import { runHosted } from '@backpack/test-cluster/command-host'
import { startCommand } from '@backpack/test-cluster/run-command'
import { freePorts } from '@backpack/test-cluster/servers/free-port'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const servers = sharedServers({ redis: 1 })
const patiently = { interval: 3_000, timeout: 120_000 }

/** The environment in which a process fills most of its heap, if the expression is true there. */
function withFullHeap(condition: string): Record<string, string> {
  const preload = join(temporaryDirectory(), 'fill-heap.cjs')
  writeFileSync(
    preload,
    `if (${condition}) globalThis.held = Array.from({ length: 52 }, () => new Array(2 ** 20))`,
  )
  const quick = join(import.meta.dirname, 'quick-limit-checks.mjs')
  return {
    BACKPACK_LIMIT_WARNINGS: 'on',
    NODE_OPTIONS: `--max-old-space-size=560 --max-semi-space-size=8 --require ${preload} --import ${quick}`,
  }
}

test('a member reports that the heap of a worker is nearly full', async () => {
  const env = withFullHeap('process.argv[1].endsWith("/worker.js")')
  const server = await new TestServer({ args: ['--reserve-bytes=0'], env }).start()
  await server.untilReady()
  await (await server.migrate(servers)).start('--workers=2')
  await expect
    .poll(() => server.run('status'), patiently)
    .toContain('On 127.0.0.1: The heap of a worker uses')
})

test('the nearly full heap of each separate daemon raises an alarm', async () => {
  const [zookeeper, root] = [servers.zooKeeper.connectString, '/limit-warnings']
  const run = (...words: string[]) =>
    runHosted('backpack-cluster', [...words, '--zookeeper', zookeeper, '--root', root])
  const start = (program: string, ...args: string[]) =>
    startCommand(program, args, { env: withFullHeap('!process.send') }).printed(/is ready|Ctrl-C stops it/)
  const port = await freePorts(3)
  await run('init', servers.redis[0]!.address)
  await start('backpack', 'serve', temporaryDirectory(), `--port=${port}`)
  await run('server', 'add', '1', `http://127.0.0.1:${port}`)
  await start('backpack-replicator', zookeeper, root, '--host=127.0.0.1', `--port=${port + 1}`)
  await start('backpack-coordinator', zookeeper, root, '127.0.0.1', String(port + 2))
  for (const program of ['backpack serve', 'backpack-coordinator', 'backpack-replicator'])
    await expect
      .poll(async () => (await run('status', '--check')).stdout, patiently)
      .toMatch(new RegExp(`WARNING: .*The heap of ${program} uses`))
})
