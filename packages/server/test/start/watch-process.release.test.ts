import { runHosted } from '@backpack/test-cluster/command-host'
import { startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { webhookReceiver } from '@backpack/test-cluster/webhook-receiver'
import { cpSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { started, startedCommand } from './started.js'

const check = (directory: string) => runHosted('backpack', ['status', '--check', '--file', directory])

test('a crash loop sends an alert and no heartbeat, until a clean restart', async () => {
  const directory = join(temporaryDirectory(), 'data')
  const { command } = await startedCommand([directory])
  command.kill('SIGKILL')
  await command.ended()
  renameSync(join(directory, 'running.0'), join(directory, 'running.5'))
  const receiver = await webhookReceiver()
  const options = { directory, alertUrl: receiver.alertUrl, heartbeatUrl: receiver.heartbeatUrl }
  const looping = await started(options)
  await receiver.untilLine(/CRITICAL: Backpack has crashed or was killed 6 times/)
  await expect.poll(() => receiver.changesOf('CRASH_LOOP')).toEqual(['+CRASH_LOOP'])
  expect([(await check(directory)).code, receiver.heartbeats]).toEqual([1, 0])
  await looping.close()
  await started(options)
  await expect.poll(() => receiver.heartbeats).toBe(1)
})

test('a server whose modules were removed asks for a restart', async () => {
  const [root, built] = [temporaryDirectory(), join(import.meta.dirname, '../../../coordinator')]
  for (const name of ['dist', 'package.json'])
    cpSync(join(built, name), join(root, name), { recursive: true })
  symlinkSync(join(built, 'node_modules'), join(root, 'node_modules'))
  const receiver = await webhookReceiver()
  const options = { directory: join(root, 'data'), alertUrl: receiver.alertUrl }
  writeFileSync(
    join(root, 'app.mjs'),
    `import { startBackpack } from './dist/server.js'
    console.log((await startBackpack(${JSON.stringify(options)})).url)`,
  )
  await startCommand(join(root, 'app.mjs'), []).printed(/^http:/m)
  rmSync(join(root, 'dist'), { recursive: true })
  await receiver.untilLine(/was upgraded or removed/)
  expect(await check(options.directory)).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('restart the program') as string,
  })
})
