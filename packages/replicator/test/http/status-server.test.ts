// Metrics and health while one client tries to monopolise the server.
// @module-tag linux
import { send } from '@backpack/test-cluster/http-request'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { until } from '@backpack/test-cluster/until'
import { silentLog } from '@backpack/system'
import { expect, onTestFinished, test } from 'vitest'
import { startStatusServer } from '../../src/http/status-server.js'

const count = 500

test('the requests of a connection are served one after the other', async () => {
  const waiting: ((text: string) => void)[] = []
  const source = {
    metricsType: 'text/plain',
    metrics: () => new Promise<string>((resolve) => waiting.push(resolve)),
    jobs: () => [],
    ready: () => true,
  }
  const server = await startStatusServer(source, { host: '127.0.0.1', port: 0, log: silentLog })
  onTestFinished(() => server.close())
  const port = Number(new URL(server.url).port)
  const hasty = await RawConnection.open(port)
  hasty.write('GET /-/metrics HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(count))
  await until(() => waiting.length > 0, 'the first one is served')
  expect((await fetch(`${server.url}/-/live`)).status).toBe(200)
  expect(waiting).toHaveLength(1)
  for (let at = 0; at < 20; at++) {
    await until(() => waiting.length > at, 'the next one is served')
    waiting[at]?.(`answer ${at}`)
    expect((await hasty.read())?.body.toString()).toBe(`answer ${at}`)
  }
})

const greedy = '127.0.0.2'
const other = '127.0.0.3'

test('health checks always get a response, and other clients are fully served', async () => {
  const source = {
    metricsType: 'text/plain',
    metrics: () => Promise.resolve('up 1\n'),
    jobs: () => [],
    ready: () => true,
  }
  const server = await startStatusServer(source, { host: '127.0.0.1', port: 0, log: silentLog })
  onTestFinished(() => server.close())
  const port = Number(new URL(server.url).port)
  await Promise.all(Array.from({ length: 200 }, () => RawConnection.open(port, { from: greedy })))
  const statuses = async (from: string) => {
    const responses = ['/-/live', '/-/ready', '/-/metrics'].map((path) => send(port, 'GET', path, { from }))
    return (await Promise.all(responses)).map(({ status }) => status)
  }
  expect(await statuses(other)).toEqual([200, 200, 200])
  expect((await statuses(greedy)).slice(0, 2)).toEqual([200, 200])
})
