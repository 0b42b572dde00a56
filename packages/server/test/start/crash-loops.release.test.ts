// @module-tag redis
// @module-tag zookeeper
import { runHosted } from '@backpack/test-cluster/command-host'
import { startCommand } from '@backpack/test-cluster/run-command'
import { freePorts } from '@backpack/test-cluster/servers/free-port'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { webhookReceiver } from '@backpack/test-cluster/webhook-receiver'
import { join } from 'node:path'
import { expect, onTestFailed, test } from 'vitest'

const servers = sharedServers({ redis: 1 })

/** The fourth run continues. */
async function killThreeTimes(program: string, args: readonly string[], ready: RegExp): Promise<void> {
  for (let crashes = 0; ; crashes++) {
    const command = startCommand(program, args)
    await command.printed(ready)
    if (crashes === 3) return
    command.kill('SIGKILL')
    await command.ended()
  }
}

test('a server sends its alert within 20 s of the start after its third crash', async () => {
  const receiver = await webhookReceiver()
  const args = ['start', join(temporaryDirectory(), 'data'), '--port=0', `--alert-url=${receiver.alertUrl}`]
  await killThreeTimes('backpack', args, /Ctrl-C stops it/)
  const startedAtMs = performance.now()
  await expect.poll(() => receiver.changesOf('CRASH_LOOP'), { timeout: 20_000 }).toEqual(['+CRASH_LOOP'])
  console.log(`The alert took ${Math.round(performance.now() - startedAtMs)} ms`)
})

test('the crash loop of each separate daemon is announced', async () => {
  const [zookeeper, root] = [servers.zooKeeper.connectString, '/crash-loops']
  const run = async (...words: string[]) =>
    expect(
      await runHosted('backpack-cluster', [...words, '--zookeeper', zookeeper, '--root', root]),
    ).toMatchObject({ code: 0 })
  const [port, receiver] = [await freePorts(3), await webhookReceiver()]
  onTestFailed(() => console.log(receiver.alerts.map(({ text }) => text)))
  await run('init', servers.redis[0]!.address)
  await killThreeTimes('backpack', ['serve', temporaryDirectory(), `--port=${port}`], /Ctrl-C stops it/)
  await run('server', 'add', '1', `http://127.0.0.1:${port}`)
  await killThreeTimes(
    'backpack-replicator',
    [zookeeper, root, '--host=127.0.0.1', `--port=${port + 1}`],
    /is ready/,
  )
  const args = [zookeeper, root, '127.0.0.1', String(port + 2), `--alert-url=${receiver.alertUrl}`]
  await killThreeTimes('backpack-coordinator', args, /is ready/)
  for (const program of ['backpack-coordinator', 'backpack serve'])
    await receiver.untilLine(new RegExp(`${program} has crashed or was killed 3 times`))
  const status = async () => (await fetch(`http://127.0.0.1:${port + 2}/-/cluster`)).text()
  await expect.poll(status, { interval: 1_000, timeout: 90_000 }).toContain('backpack-replicator has crashed')
})
