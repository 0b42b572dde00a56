// What every server must do while the disk of its data directory is frozen.
import { runHosted } from '@backpack/test-cluster/command-host'
import type { mountFreezableDisk } from '@backpack/test-cluster/small-disk'
import { webhookReceiver } from '@backpack/test-cluster/webhook-receiver'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect } from 'vitest'
import { keyVariables, startedCommand } from './started.js'

/** With these variables, an alert takes seconds. */
export const shortLimits = {
  NODE_OPTIONS: `--import ${new URL('frozen-preload.mjs', import.meta.url).href}`,
  // The preload creates the thread pool before the command can size it.
  UV_THREADPOOL_SIZE: '128',
}
export const alertInTime = { timeout: 180_000, interval: 1_000 }
const cors =
  '<CORSConfiguration><CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule></CORSConfiguration>'

export async function watchedServer(directory: string, args: readonly string[], env = {}) {
  const receiver = await webhookReceiver()
  const variables = { ...keyVariables, BACKPACK_ALERT_URL: receiver.alertUrl, ...env }
  return {
    ...(await startedCommand([directory, ...args], variables)),
    alerts: () => receiver.alerts.map(({ text }) => text).join('\n'),
    problems: async () => (await runHosted('backpack', ['status', '--check', '--file', directory])).stdout,
  }
}

export async function expectServiceWhileFrozen(
  disk: ReturnType<typeof mountFreezableDisk>,
  args: readonly string[],
  env = {},
): Promise<void> {
  const { signed, command, alerts, problems, stop } = await watchedServer(join(disk.path, 'data'), args, env)
  const picture = sharp({ create: { width: 80, height: 60, channels: 3, background: 'red' } })
  expect(await signed.status('PUT', '/photos/picture.jpg', await picture.jpeg().toBuffer())).toBe(200)
  expect(await signed.status('PUT', '/photos/cat', 'a cat')).toBe(200)
  expect(await signed.keys('photos')).toEqual(['cat', 'picture.jpg'])

  await disk.freeze()
  expect(await signed.status('GET', '/photos/picture.jpg?w=40')).toBe(200)
  const put = async (path: string, body: string, headers = {}) => {
    const response = await signed.request('PUT', path, body, { headers, signal: AbortSignal.timeout(90_000) })
    await response.arrayBuffer()
    return { path, body, status: response.status }
  }
  const uploads = Promise.all([
    put('/photos/cat', 'a cat'),
    put('/photos/small', 'small'),
    put('/photos/once', 'once', { 'if-none-match': '*' }),
    ...Array.from({ length: 40 }, (_, at) => put(`/photos/large-${at}`, 'large'.repeat(20_000))),
  ])
  const edit = put('/photos?cors', cors)
  let isOver = false
  const alerted = (async () => expect.poll(alerts, alertInTime).toContain('the data directory hangs'))()
  const outage = Promise.all([uploads, edit, alerted]).finally(() => (isOver = true))
  const failures: string[] = []
  let round = 0
  const readRound = async () => {
    for (const path of ['/cat', '/picture.jpg', `/picture.jpg?w=${10 + (round++ % 3)}`, '?list-type=2']) {
      const signal = AbortSignal.timeout(30_000)
      const result = await signed
        .request('GET', `/photos${path}`, undefined, { signal })
        .then(
          async (response) => ((await response.arrayBuffer()).byteLength > 0 ? response.status : 'empty'),
          String,
        )
      if (result !== 200) failures.push(`${path} ${result}`)
    }
    return isOver
  }
  await Promise.all([outage, expect.poll(readRound, alertInTime).toBe(true)])
  expect(failures).toEqual([])
  await expect.poll(problems).toContain('the data directory hangs')
  expect(blockedThreadsOf(command.pid)).toBeLessThan(40)

  await disk.thaw()
  for (const { path, body, status } of await uploads)
    if (status !== 503) expect([status, await signed.get(path)]).toEqual([200, body])
  await expect.poll(async () => (await put('/photos?cors', cors)).status).toBe(200)
  await expect.poll(async () => (await put('/photos/new', 'large'.repeat(20_000))).status).toBe(200)
  expect((await put('/photos/new-once', 'once', { 'if-none-match': '*' })).status).toBe(200)
  await expect.poll(problems, alertInTime).not.toContain('hangs')
  expect((await stop()).code).toBe(0)
}

function blockedThreadsOf(pid: number): number {
  const folder = `/proc/${pid}/task`
  return readdirSync(folder).filter((id) => readFileSync(`${folder}/${id}/stat`, 'latin1').includes(') D '))
    .length
}
