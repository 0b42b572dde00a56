// One visitor must not keep the image workers from the others. Visitors are told apart as behind a proxy.
import { send } from '@backpack/test-cluster/http-request'
import { connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import type { ImageOptions } from '../../../src/core/image-options.js'
import { acceptOnly, jpegOf, shown, slowDrawing, smallImages } from './small-images.js'

const host = '127.0.0.1'
const [greedy, modest] = ['192.0.2.1', '192.0.2.2']

async function busyServer(options: ImageOptions, listener = 'listenImages', fastLane = true) {
  const { coordinator, tree, photos, get } = await smallImages(options, { limits: { drainMs: 50 } })
  const { port } = await coordinator[listener as 'listenImages']({ host, port: 0, fastLane })
  for (const name of ['slow1', 'slow2']) await photos.put(name, slowDrawing)
  await photos.put('a', await jpegOf(400, 200))
  const visit = (client: string, target: string) =>
    shown(send(port, 'GET', `/photos/${target}`, { headers: { 'X-Forwarded-For': client } }))
  // The combined port uses its fast path from the second image on.
  expect(await visit(modest, 'a?w=2')).toBe('jpeg 2x1')
  /** Returns the function that hangs up. */
  const begin = (client: string, target: string) => {
    const socket = connect(port, host).on('error', () => undefined)
    onTestFinished(() => void socket.destroy())
    socket.write(`GET /photos/${target} HTTP/1.1\r\nHost: localhost\r\nX-Forwarded-For: ${client}\r\n\r\n`)
    return () => void socket.end()
  }
  const metric = async (name: string) =>
    Number(
      new RegExp(`^backpack_images_${name} (\\d+)`, 'm').exec(String((await get('/-/metrics')).body))?.[1],
    )
  const waiting = (count: number) => expect.poll(() => metric('waiting')).toBe(count)
  return { coordinator, tree, visit, begin, metric, waiting }
}

test.for([
  ['listenImages', true],
  ['listenImages', false],
  ['listenCombined', true],
  ['listenCombined', false],
] as const)('work that nobody waits for is dropped (%s, fast path: %s)', async ([listener, fastLane]) => {
  const { visit, begin, metric, waiting } = await busyServer({}, listener, fastLane)
  const hangUps = [1, 2, 3].map((more) => begin(greedy, `slow1?w=${1_990 + more}`))
  await waiting(2)
  hangUps.push(begin(greedy, 'a?w=10'))
  await waiting(3)
  const shared = visit(modest, 'a?w=10')
  const own = visit(modest, 'a?w=20')
  await waiting(4)
  for (const hangUp of hangUps) hangUp()
  expect(await Promise.all([shared, own])).toEqual(['jpeg 10x5', 'jpeg 20x10'])
  expect(await metric('interrupted_total')).toBe(1)
  expect(await metric('abandoned_total')).toBeGreaterThanOrEqual(3)
})

test('a client that has half-closed its connection is served if a worker is free', async () => {
  const { begin, metric } = await busyServer({})
  begin(modest, 'a?w=10')()
  await expect.poll(() => metric('made_total')).toBe(2)
})

test('a visitor who holds all workers and the whole queue makes way for another, and for an upload', async () => {
  const limits = { workers: 2, waitingMax: 4 }
  const { coordinator, tree, visit, begin, metric, waiting } = await busyServer({ limits })
  for (const more of [1, 2, 3]) {
    for (const name of ['slow1', 'slow2']) begin(greedy, `${name}?w=${1_990 + more}`)
    await waiting(2 * more - 2)
  }
  expect(await visit(greedy, 'a?w=30')).toBe('503 COORDINATOR_BUSY')
  expect(await visit(modest, 'a?w=10')).toBe('jpeg 10x5')
  expect(await metric('interrupted_total')).toBe(1)

  await acceptOnly({ coordinator, tree }, 'image/jpeg')
  const { port } = await coordinator.listenS3({ host, port: 0 })
  const upload = async (client: string) =>
    (
      await send(port, 'PUT', '/photos/b', {
        body: await jpegOf(8, 8),
        headers: { 'X-Forwarded-For': client },
      })
    ).status
  for (const more of [4, 5]) for (const name of ['slow1', 'slow2']) begin(greedy, `${name}?w=${1_990 + more}`)
  await waiting(4)
  expect([await upload(greedy), await upload(modest)]).toEqual([503, 200])
})
