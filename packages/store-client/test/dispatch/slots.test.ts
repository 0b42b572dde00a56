// A client that limits how many requests a node gets at once.
import { DeadlineClock, deadlineMs } from '@backpack/test-cluster/deadline-clock'
import { until } from '@backpack/test-cluster/until'
import type { ServerResponse } from 'node:http'
import { expect, onTestFinished, test } from 'vitest'
import { NodeLoad } from '../../src/dispatch/node-load.js'
import { StoreRequests } from '../../src/dispatch/store-requests.js'
import { httpNode } from '../listening-node.js'

/** The test responds for the node. */
async function nodeWithOneSlot() {
  const paths: string[] = []
  const responses: ServerResponse[] = []
  const node = await httpNode((request, response) => {
    paths.push(request.url!)
    responses.push(response)
  })
  const limits = { connectionsPerNodeMax: 100, connectMs: 60_000, silenceMsMax: deadlineMs }
  const stores = new StoreRequests({ ...limits, slotsPerNode: 1 })
  onTestFinished(() => stores.close())
  const get = (path: string, signal?: AbortSignal) =>
    stores.requestWhole(node, { method: 'GET', path, headers: {}, signal }, 1e6).then(
      () => 'served',
      (error: Error & { code?: string }) => error.code ?? error.message,
    )
  const responseAt = async (index: number) => {
    await until(() => responses.length > index, 'the node has the request')
    return responses[index]!
  }
  return { node, stores, paths, get, responseAt }
}

test('requests are sent in order, except one that is aborted while it waits', async () => {
  const { paths, get, responseAt } = await nodeWithOneSlot()
  const abort = new AbortController()
  const results = Promise.all([get('/a'), get('/b', abort.signal), get('/c'), get('/d')])
  await responseAt(0)
  abort.abort(new Error('aborted'))
  for (const index of [0, 1, 2]) {
    const response = await responseAt(index)
    expect(paths).toHaveLength(index + 1)
    response.end()
  }
  expect(await results).toEqual(['served', 'aborted', 'served', 'served'])
  expect(paths).toEqual(['/a', '/c', '/d'])
})

test('a request waits for as long as the node serves those before it', async () => {
  const clock = new DeadlineClock()
  const { get, responseAt } = await nodeWithOneSlot()
  const results = Promise.all(['/a', '/b', '/c', '/d'].map((path) => get(path)))
  for (const index of [0, 1, 2, 3]) {
    const response = await responseAt(index)
    await clock.advance(0.6 * deadlineMs)
    response.end()
  }
  expect(await results).toEqual(['served', 'served', 'served', 'served'])
})

test('waiting requests time out if the node responds to none', async () => {
  const clock = new DeadlineClock()
  const { get, responseAt } = await nodeWithOneSlot()
  const results = Promise.all(Array.from({ length: 10 }, () => get('/a')))
  await responseAt(0)
  await clock.advance(deadlineMs)
  await clock.advance(deadlineMs)
  expect(new Set(await results)).toEqual(new Set(['NODE_AWAY']))
})

test.each([
  { what: 'long download', bytes: 300_000, isRead: true },
  { what: 'download that nobody reads', bytes: 200_000, isRead: false },
])('a $what gives up its slot', async ({ bytes, isRead }) => {
  const { node, stores, get, responseAt } = await nodeWithOneSlot()
  const ignore = () => undefined
  const handler = { onHead: ignore, onData: () => isRead, onEnd: ignore, onError: ignore }
  stores.dispatch(node, { method: 'GET', path: '/a', headers: {} }, handler)
  const next = get('/b')
  ;(await responseAt(0)).writeHead(200, { 'Content-Length': 900_000 }).write(Buffer.alloc(bytes))
  ;(await responseAt(1)).end()
  expect(await next).toBe('served')
})

test('a long queue of requests that fail at once does not overflow the stack', () => {
  const load = new NodeLoad(1)
  const first = { onSlot: () => undefined }
  load.enter(first)
  let failed = 0
  for (let count = 0; count < 20_000; count++) {
    const request = {
      onSlot: () => {
        failed++
        load.leave(request)
      },
    }
    load.enter(request)
  }
  load.leave(first)
  expect(failed).toBe(20_000)
})
