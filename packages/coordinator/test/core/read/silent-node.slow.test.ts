// A node that never responds delays the first requests until its deadline. Later requests do not try it.
import { send } from '@backpack/test-cluster/http-request'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { storeStats } from '@backpack/test-cluster/store-stats'
import { createServer } from 'node:http'
import { expect, test } from 'vitest'
import { coordinatorLimits } from '../../../src/core/limits.js'

const names = Array.from({ length: 12 }, (_, at) => `photo-${at}.jpg`)

/** `requests` has what node 12 was sent, except for probes, reports and statistics. */
async function clusterWithSilentNode() {
  const requests: string[] = []
  let isSilent = false
  const silent = createServer(({ url = '' }, response) => {
    // A write needs the node's statistics first, so the node falls silent with the first request for a photo.
    if (url === '/-/stats' && !isSilent)
      response.setHeader('content-type', 'application/json').end(JSON.stringify(storeStats()))
    if (url === '/-/live' || url === '/-/stats' || url.startsWith('/-/lease')) return
    isSilent = true
    requests.push(url)
  })
  const otherNodes = { 12: `http://127.0.0.1:${await listenOnFreePort(silent)}` }
  // Only the deadline of a request can find out that the node is silent.
  const limits = { probeAnswerMs: 3_600_000, statsAnswerMs: 3_600_000, furtherCopiesMs: 3_600_000 }
  return { ...(await smallCluster({ otherNodes, limits })), requests }
}

test('uploads give up on a silent node, and later ones skip it', async () => {
  const { port, node, requests } = await clusterWithSilentNode()
  const putAll = async (body: string) => {
    const responses = await Promise.all(names.map((name) => send(port, 'PUT', `/${name}`, { body })))
    expect(responses.map(({ status }) => status)).toEqual(names.map(() => 200))
    for (const name of names) expect((await node('11').read(name))?.toString()).toBe(body)
  }
  await putAll('first')
  expect(requests.splice(0)).not.toEqual([])
  await putAll('second')
  expect(requests).toEqual([])
})

test('reads give up on a silent node, and later ones skip it', async () => {
  const { port, node, requests } = await clusterWithSilentNode()
  for (const name of names) await node('11').store.put(name, Buffer.from(name))
  // The manual guarantees that a silent node costs at most 5 s.
  expect(coordinatorLimits.readSilenceMsMax).toBeLessThanOrEqual(4_500)
  const readAll = async () => {
    const responses = await Promise.all(names.map((name) => send(port, 'GET', `/1:${name}`)))
    expect(responses.map(({ body }) => body.toString())).toEqual(names)
  }
  await readAll()
  expect(requests.splice(0)).not.toEqual([])
  await readAll()
  expect(requests).toEqual([])
})
