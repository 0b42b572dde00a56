// The lines of the manual for the services that it names. ntfy is real. The others stand in with the rules that their documentation states.
// @module-tag ntfy
import { runHosted } from '@backpack/test-cluster/command-host'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import * as z from 'zod'
import { findProgram } from '../../../../tools/setup/commands.mjs'
import { startedCommand } from './started.js'

const manual = readFileSync(new URL('../../../../docs/server/alerts.md', import.meta.url), 'utf8')

const contracts = {
  Slack: z.object({ text: z.string().min(1).max(40_000) }),
  Discord: z.object({ text: z.string().min(1).max(2_000) }),
  Gotify: z.object({
    message: z.string().min(1),
    title: z.string().optional(),
    priority: z.int().optional(),
  }),
  'Google Chat': z.strictObject({ text: z.string().min(1).max(4_096) }),
}

function secretFile(text: string): string {
  const path = join(temporaryDirectory(), 'secret')
  writeFileSync(path, `${text}\n`, { mode: 0o600 })
  return path
}

/** Sends a test alert, and the last alert of a server that loses its disk. */
async function sendAlerts(service: string, origin: string, ...more: string[]): Promise<void> {
  const row = manual.split('\n').find((line) => line.startsWith(`| ${service}`))!
  const [url = '', options] = [...row.matchAll(/`(.*?)`/g)].map(([, text]) => text)
  const [directory, disk] = [join(temporaryDirectory(), 'data'), join(temporaryDirectory(), 'disk')]
  mkdirSync(disk)
  const file = secretFile(origin + url.slice(new URL(url).origin.length))
  const words = [directory, '--disk', disk, '--alert-url-file', file, ...(options?.split(' ') ?? []), ...more]
  const { command } = await startedCommand(words)
  const tested = await runHosted('backpack', ['alarm', 'test', '--file', directory])
  expect(tested).toMatchObject({ code: 0 })
  expect(manual).toContain(`text\n${tested.stdout}`)
  renameSync(disk, `${disk}-dead`)
  await command.ended()
}

test.for(Object.entries(contracts))('%s accepts the alerts', async ([service, contract]) => {
  const accepted: unknown[] = []
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      const { data } = contract.safeParse(body)
      accepted.push(data)
      response.writeHead(data === undefined ? 400 : 200).end()
    })
  })
  await sendAlerts(service, `http://127.0.0.1:${await listenOnFreePort(server)}`)
  expect(JSON.stringify(accepted)).toMatch(/TEST.*CRITICAL/)
})

test('an ntfy that requires a login shows the text of the alerts', async () => {
  const address = `127.0.0.1:${await freePort()}`
  const env = {
    ...process.env,
    NTFY_AUTH_FILE: join(temporaryDirectory(), 'users.db'),
    NTFY_AUTH_DEFAULT_ACCESS: 'deny-all',
    NTFY_PASSWORD: 'a password',
  }
  const ntfy = spawn(findProgram('ntfy')!, ['serve', '--listen-http', address], { env, stdio: 'ignore' })
  onTestFinished(async () => void (ntfy.kill() && (await once(ntfy, 'exit'))))
  await expect.poll(async () => (await fetch(`http://${address}/v1/health`)).status).toBe(200)
  execFileSync(findProgram('ntfy')!, ['user', 'add', '--role=admin', 'owner'], { env })
  const authorization = `Basic ${btoa('owner:a password')}`
  await sendAlerts('ntfy', `http://${address}`, '--alert-authorization-file', secretFile(authorization))
  const shown = await fetch(`http://${address}/YOUR-TOPIC/raw?poll=1`, { headers: { authorization } })
  expect(await shown.text()).toMatch(/^Backpack on \S+ TEST.*\nBackpack on \S+ CRITICAL/s)
})
