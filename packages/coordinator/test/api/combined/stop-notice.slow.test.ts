import { Client } from 'undici'
import { expect, onTestFinished, test } from 'vitest'
import { smallS3 } from '../s3/small-s3.js'

const check = '/-/ready?stopping=404'

/** `statusOf` uses a new connection each time, as a health check does. */
async function openPort() {
  const { coordinator } = await smallS3({ lists: true, limits: { drainMs: 600_000 } })
  const { url, drain } = await coordinator.listenCombined({ host: '127.0.0.1', port: 0 })
  await coordinator.whenReady()
  const statusOf = async (path: string) => {
    const client = new Client(url)
    onTestFinished(() => client.destroy())
    return (await client.request({ method: 'HEAD', path, reset: true })).statusCode
  }
  return { url, drain, statusOf }
}

test('a proxy that asks for it is told of a stop, and is served until it closes its connections', async () => {
  const { url, drain, statusOf } = await openPort()
  const proxy = new Client(url)
  onTestFinished(() => proxy.destroy())
  const { body } = await proxy.request({ method: 'GET', path: check })
  expect(await body.json()).toMatchObject({ ready: true })

  const drained = drain()
  // Longer than the shortest notice, after which only the proxy's connection keeps the port open.
  const untilMs = performance.now() + 2_500
  const statuses = new Set<string>()
  await expect
    .poll(async () => {
      statuses.add((await Promise.all([check, '/-/ready', '/-/live'].map(statusOf))).join())
      return performance.now()
    })
    .toBeGreaterThan(untilMs)
  expect([...statuses]).toEqual(['404,503,200'])
  await proxy.close()
  await drained
  await expect(statusOf(check)).rejects.toMatchObject({ code: 'ECONNREFUSED' })
})

test('without such a proxy, the port closes at once', async () => {
  const { drain, statusOf } = await openPort()
  expect(await statusOf('/-/ready')).toBe(200)
  const drained = drain()
  await expect(statusOf('/-/live')).rejects.toMatchObject({ code: 'ECONNREFUSED' })
  await drained
})
