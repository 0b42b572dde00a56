import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { webhookReceiver } from '@backpack/test-cluster/webhook-receiver'
import { existsSync, mkdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { started, startedCommand } from './started.js'

test.for([
  [['--alert-url', 'ntfy.example/secret-topic'], 'must be a URL'],
  [['--heartbeat-url', 'ftp://example/secret-topic'], 'must be a URL'],
  [['--alert-url', 'http://127.0.0.1/secret-topic', '--alert-url-file', 'file'], 'not both'],
  [['--alert-format', 'gotify'], 'only with a URL'],
] as const)('%j is refused without quoting the URL', async ([args, text]) => {
  const directory = join(temporaryDirectory(), 'data')
  const { code, stderr } = await runHosted('backpack', ['start', directory, ...args])
  expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining(text) as string })
  expect(stderr).not.toContain('secret-topic')
  expect(existsSync(directory)).toBe(false)
})

test('`alarm test` fails unless the receiver accepts the alert', async () => {
  const directory = join(temporaryDirectory(), 'data')
  const failure = async () => {
    const { code, stderr } = await runHosted('backpack', ['alarm', 'test', '--file', directory])
    return code === 1 && stderr
  }
  const silent = await started({ directory })
  expect(await failure()).toContain('has no URL for alerts')
  await silent.close()
  expect(await failure()).toContain(`is not running in ${directory}`)
  const receiver = await webhookReceiver()
  receiver.status = 403
  await started({ directory, alertUrl: receiver.alertUrl })
  expect(await failure()).toContain('responded with status 403')
})

test('a server that loses its only disk sends a last alert', async () => {
  const disk = join(temporaryDirectory(), 'disk')
  mkdirSync(disk)
  const receiver = await webhookReceiver()
  const directory = join(temporaryDirectory(), 'data')
  const { command, message } = await startedCommand([directory, '--disk', disk], {
    BACKPACK_ALERT_URL: receiver.alertUrl,
  })
  expect(message).toContain('Alerts are on')
  expect(message).not.toContain('heartbeat')
  renameSync(disk, `${disk}-dead`)
  expect((await command.ended()).code).toBe(70)
  expect(await receiver.untilLine(/CRITICAL: The server is stopping/)).toContain(disk)
})
