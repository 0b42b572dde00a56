// The edge in front of stores of which one is down, faulty, or does not have the photo.
// @module-tag nginx
import { StoreNode } from '@backpack/test-cluster/store-node'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { expect, test } from 'vitest'
import { snapshotOf } from './snapshots.js'
import { startTier } from './start-tier.js'
import { requestBlob, deleteFrom, putOn } from './blob-requests.js'
import { startResponding, startSilent } from './misbehaving-server.js'

/** More failures than it takes to mark a server as down, across all worker processes. */
const rounds = 20

test('a node is down: every request is served by the next one', async () => {
  const [first, second] = [await StoreNode.start(), await StoreNode.start()]
  for (const node of [first, second]) await putOn(node, '/a', Buffer.from('here'))
  const edge = await startTier({}, snapshotOf({ 1: [first, second] }))
  await first.stop()
  for (let round = 0; round < rounds; round++) {
    const { status, body } = await requestBlob(edge.port, '/1:a')
    expect([status, body.toString()]).toEqual([200, 'here'])
  }
})

test('a node goes down and comes back under load: no request fails', async () => {
  const [first, second] = [await StoreNode.start(), await StoreNode.start()]
  for (const node of [first, second]) await putOn(node, '/a', Buffer.from('here'))
  const edge = await startTier({}, snapshotOf({ 1: [first, second] }))
  const statuses = new Set<number>()
  let going = true
  const load = async () => {
    while (going) statuses.add((await requestBlob(edge.port, '/1:a')).status)
  }
  const clients = [load(), load(), load(), load()]
  await first.stop()
  for (let round = 0; round < rounds; round++) statuses.add((await requestBlob(edge.port, '/1:a')).status)
  going = false
  await Promise.all(clients)
  expect([...statuses]).toEqual([200])
})

test('all nodes are down: 502', async () => {
  const dead = { host: '127.0.0.1', port: await freePort() }
  const edge = await startTier({}, snapshotOf({ 1: [dead, dead] }))
  expect((await requestBlob(edge.port, '/1:a')).status).toBe(502)
})

test('a photo that only one of three nodes has is found', async () => {
  const nodes = [await StoreNode.start(), await StoreNode.start(), await StoreNode.start()]
  const [, , third] = nodes
  if (third !== undefined) await putOn(third, '/a?b//c', Buffer.from('here'))
  const edge = await startTier({}, snapshotOf({ 1: nodes }))
  for (let round = 0; round < rounds; round++) {
    const { status, body } = await requestBlob(edge.port, '/1:a?b//c')
    expect([status, body.toString()]).toEqual([200, 'here'])
  }
})

test('a photo that no node has: 404, and no node is marked as down for it', async () => {
  const nodes = [await StoreNode.start(), await StoreNode.start()]
  const edge = await startTier({}, snapshotOf({ 1: nodes }))
  for (let round = 0; round < rounds; round++) {
    const { status, body } = await requestBlob(edge.port, '/1:none')
    expect(status).toBe(404)
    expect(JSON.parse(body.toString())).toMatchObject({ code: 'NOT_FOUND' })
  }
})

test('410 is final: the next node, which still has the photo, is not tried', async () => {
  const [first, second] = [await StoreNode.start(), await StoreNode.start()]
  for (const node of [first, second]) await putOn(node, '/a', Buffer.from('here'))
  await deleteFrom(first, '/a')
  const edge = await startTier({}, snapshotOf({ 1: [first, second] }))
  expect((await requestBlob(edge.port, '/1:a')).status).toBe(410)
  expect(second.store.gets.count).toBe(0)
})

test.each([502, 504])('a node responds with %i: the next one is tried', async (status) => {
  const sick = await startResponding(status)
  const node = await StoreNode.start()
  await putOn(node, '/a', Buffer.from('here'))
  const edge = await startTier({}, snapshotOf({ 1: [sick, node] }))
  expect((await requestBlob(edge.port, '/1:a')).status).toBe(200)
  expect(sick.asked).toEqual(['/a'])
})

test.each([500, 503])('a node responds with %i: that response is final', async (status) => {
  const sick = await startResponding(status, { 'Retry-After': '7' })
  const node = await StoreNode.start()
  await putOn(node, '/a', Buffer.from('here'))
  const edge = await startTier({}, snapshotOf({ 1: [sick, node] }))
  const response = await requestBlob(edge.port, '/1:a')
  expect([response.status, response.headers['retry-after']]).toEqual([status, '7'])
  expect(node.store.gets.count).toBe(0)
})

test('a node accepts the request and never responds: the next one is tried', async () => {
  const silent = await startSilent()
  const node = await StoreNode.start()
  await putOn(node, '/a', Buffer.from('here'))
  const edge = await startTier({}, snapshotOf({ 1: [silent, node] }), (text) =>
    text.replace('proxy_read_timeout 10s;', 'proxy_read_timeout 3s;'),
  )
  expect((await requestBlob(edge.port, '/1:a')).status).toBe(200)
  expect(silent.asked).toEqual(['GET /a HTTP/1.1'])
})
