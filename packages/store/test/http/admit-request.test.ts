// What each state of a store allows, and that every entry path gives the same response in it.
import {
  batchHeadTarget,
  batchTarget,
  encodeBatch,
  fenceHeader,
  formatFence,
  readBatch,
} from '@backpack/protocol'
import type { DirectCall } from '@backpack/store-client'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { once } from 'node:events'
import { Agent, request as httpRequest, type IncomingMessage } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { describe, expect, onTestFinished, test } from 'vitest'
import { type Admission, admitRequest, kindOfRequest } from '../../src/http/admit-request.js'
import type { Store } from '../../src/index.js'
import { type RunningDaemon, runDaemon } from '../helpers/daemon.js'
import { openStore } from '../helpers/open-store.js'

/** The configuration version that the requests were planned with. */
const model = 5

/** Each changes a store that a replicator has verified. */
const states = {
  healthy: () => undefined,
  starting: (store: Store) => store.lineage.expectVerdict(3_600_000),
  unverified: (store: Store) => store.lineage.markUnverified('1', {}),
  'unverified and alone': (store: Store) => store.lineage.markUnverified('1', { isAlone: true }),
  misplaced: (store: Store) => store.lineage.markUnverified('1', { isMisplaced: true }),
  'ahead of the sender': (store: Store) => store.fences.learn({ model: model + 1 }),
}

type State = keyof typeof states

/** It has the blob `old` from before its start. */
async function restartedStore(): Promise<Store> {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  await first.lineage.markVerified('1')
  await first.put('old', Buffer.from('old'))
  await first.close()
  return openStore({ path })
}

describe('admitRequest()', () => {
  const ok = 'admitted'
  const columns = ['starting', 'unverified', 'misplaced', 'ahead of the sender'] as const
  // biome-ignore format: a table
  const table: [request: string, raisesModel: boolean, ...admissions: Admission[]][] = [
    ['GET /cat',             false, 'wait', 'unverified', 'misplaced',  'outdated'],
    ['HEAD /-/b/photos/cat', false, 'wait', 'unverified', 'misplaced',  'outdated'],
    ['GET /-/sizes/w4/cat',  false, 'wait', 'unverified', 'unverified', 'outdated'],
    ['GET /-/names?limit=1', true,  'wait', 'unverified', 'unverified', 'outdated'],
    ['POST /-/blobs/read',   true,  ok,     ok,           'misplaced',  'outdated'],
    ['POST /-/blobs/head',   true,  ok,     ok,           'misplaced',  'outdated'],
    ['GET /-/undelete/cat',  false, ok,     ok,           'misplaced',  'outdated'],
    ['PUT /cat',             true,  ok,     ok,           'misplaced',  ok],
    ['DELETE /cat',          true,  ok,     ok,           'misplaced',  ok],
    ['POST /-/blobs',        true,  ok,     ok,           'misplaced',  ok],
    ['POST /-/blobs/tombstones', true, ok,  ok,           'misplaced',  ok],
    ['POST /-/undelete/cat', true,  ok,     ok,           'misplaced',  ok],
    ['GET /-/stats',         true,  ok,     ok,           ok,           ok],
    ['GET /-/digest',        false, ok,     ok,           ok,           'outdated'],
    ['POST /-/lineage',      true,  ok,     ok,           ok,           ok],
  ]
  const kindOf = (request: string) => kindOfRequest(...(request.split(' ') as [string, string]))

  test.each(Object.keys(states) as State[])('in a store that is %s', async (state) => {
    const store = await restartedStore()
    await states[state](store)
    const column = (columns as readonly State[]).indexOf(state)
    for (const [request, , ...admissions] of table)
      expect(admitRequest(store, kindOf(request), { model }), request).toBe(admissions[column] ?? ok)
  })

  test('raises the configuration version only for some requests', async () => {
    const store = await restartedStore()
    for (const [request, raisesModel] of table) {
      const newer = store.fences.report().model + 1
      admitRequest(store, kindOf(request), { model: newer })
      expect(store.fences.report().model === newer, request).toBe(raisesModel)
    }
  })

  test.each([
    ['starting', ok],
    ['unverified', ok],
    ['misplaced', 'misplaced'],
    ['ahead of the sender', 'outdated'],
  ] as const)("a replicator's read of a store that is %s is %s", async (state, admission) => {
    const store = await restartedStore()
    await states[state](store)
    expect(admitRequest(store, 'read', { model }, true)).toBe(admission)
  })
})

describe('the routes, the fast path, batches and direct calls agree', () => {
  interface Sent {
    readonly method: DirectCall['method']
    readonly target: string
    readonly body?: Buffer
  }
  type Send = (daemon: RunningDaemon, request: Sent) => Promise<{ status: number; body: Buffer }>

  const headersOf = ({ body }: Sent) => ({
    'x-backpack-protocol': '2',
    [fenceHeader]: formatFence({ model }),
    ...(body && { 'content-length': String(body.length) }),
  })

  /** On a new connection, because one that has left the fast path does not return to it. */
  const overHttp: Send = async ({ url }, sent) => {
    const agent = new Agent({ keepAlive: true })
    onTestFinished(() => agent.destroy())
    const options = { agent, method: sent.method, headers: headersOf(sent) }
    const [response] = (await once(
      httpRequest(new URL(sent.target, url), options).end(sent.body),
      'response',
    )) as [IncomingMessage]
    return { status: response.statusCode ?? 0, body: await buffer(response) }
  }

  const directly: Send = ({ direct }, sent) =>
    new Promise((resolve, reject) => {
      const { method, target, body } = sent
      const chunks: Buffer[] = []
      let status = 0
      const call: DirectCall = {
        ...{ method, target, headers: headersOf(sent), checksum: undefined, isOver: false },
        body: body && { pieces: [body], outgoing: () => body },
        onOver: () => undefined,
        noteProgress: () => undefined,
        takeMemory: (bytes) => Buffer.alloc(bytes),
        writeHead: (given) => void (status = given),
        write: (bytes) => chunks.push(Buffer.from(bytes)) > 0,
        end: () => {
          call.onOver()
          resolve({ status, body: Buffer.concat(chunks) })
        },
        fail: reject,
      }
      direct.serve(call)
    })

  /** The status and the error code of the response, or of the only record of a batch. */
  function outcomeOf({ status, body }: Awaited<ReturnType<Send>>, isBatch: boolean): string {
    if (status >= 400) return `${status} ${(JSON.parse(String(body)) as { code: string }).code}`
    const batch = isBatch ? readBatch(body) : undefined
    const record = typeof batch === 'object' ? batch.records[0] : undefined
    if (record === undefined) return String(status)
    return outcomeOf({ status: record.status, body: record.data }, false)
  }

  const data = Buffer.from('new')
  const batchOf = (name: string, more = {}) => Buffer.from(encodeBatch([{ name, ...more }]).bytes)
  const requests: Sent[] = [
    { method: 'GET', target: '/old' },
    { method: 'POST', target: batchHeadTarget, body: batchOf('old') },
    { method: 'PUT', target: '/single', body: data },
    { method: 'POST', target: batchTarget, body: batchOf('batched', { data }) },
  ]
  const paths = [
    { path: 'the routes', fastLane: false, send: overHttp },
    { path: 'the fast path', fastLane: true, send: overHttp },
    { path: 'direct calls', fastLane: true, send: directly },
  ]
  const outcomes: { state: State; read: string; write: string }[] = [
    { state: 'healthy', read: '200', write: '201' },
    { state: 'unverified', read: '502 STORE_IN_DOUBT', write: '201' },
    { state: 'unverified and alone', read: '200', write: '201' },
    { state: 'misplaced', read: '502 STORE_MISPLACED', write: '502 STORE_MISPLACED' },
    { state: 'ahead of the sender', read: '412 MODEL_OUTDATED', write: '412 MODEL_OUTDATED' },
  ]

  test.each(paths.flatMap((path) => outcomes.map((outcome) => ({ ...path, ...outcome }))))(
    '$path of a store that is $state',
    async ({ fastLane, send, state, read, write }) => {
      const store = await restartedStore()
      const daemon = await runDaemon({ store, fastLane })
      store.lineage.recognize(store.lineage.report().run)
      await states[state](store)
      const results: string[] = []
      for (const request of requests)
        results.push(outcomeOf(await send(daemon, request), request.method === 'POST'))
      expect(results).toEqual([read, read, write, write])
    },
  )
})
