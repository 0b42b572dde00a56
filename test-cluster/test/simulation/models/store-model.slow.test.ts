// The contract of the model: a real store and the model get the same generated calls of the real client, and must give the same results.
import { createServer } from 'node:http'
import { buffer, text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import {
  attributeHeaders,
  codeOf,
  detailOf,
  formatVersion,
  noVersion,
  type PackedHead,
  type PackedPage,
  pathOfName,
} from '../../../../packages/protocol/src/index.js'
import {
  HttpNodeClient,
  StoreFences,
  type StoreNode as Node,
} from '../../../../packages/store-client/src/index.js'
import { listenOnFreePort } from '../../../src/helpers/listen-on-free-port.js'
import { printedRandom, type SeededRandom } from '../../../src/helpers/seeded-random.js'
import { StoreNode } from '../../../src/helpers/store-node.js'
import { StoreFiles, StoreModel } from './store-model.js'
import { respond } from './store-routes.js'

interface Side {
  readonly node: Node
  readonly restart: () => Promise<void>
  /** Of the last report. */
  cursor?: number
}

type Call = (client: HttpNodeClient, side: Side) => Promise<unknown>

const prefix = '-/b/photos/'
const names = ['a', 'b', 'c', 'd', 'e', 'f'].map((key) => prefix + key)
const steps = 1_500

test('the model responds like a real store', async () => {
  const random = printedRandom('calls of a store')
  const real = await StoreNode.start({ store: { nameIndex: true } })
  const sides: Side[] = [{ node: real, restart: () => real.restart() }, await startModel()]
  const configuration = { newest: 5, sent: 5 }
  const client = new HttpNodeClient({ fences: new StoreFences({ model: () => configuration.sent }) })
  onTestFinished(() => client.close())
  const outcomes = new Set<string>()
  const firstMs = Date.now() - 60_000
  for (const { node } of sides) await client.getJson(node, '/-/stats')
  for (let step = 0; step < steps; step++) {
    if (random.chance(0.02)) configuration.newest++
    configuration.sent = configuration.newest - (random.chance(0.1) ? 1 : 0)
    const versionOf = () => formatVersion(BigInt(firstMs + step + random.between(0, 40)) << 16n)
    const [kind, call] = random.pick(Object.entries(callsOf(random, versionOf)))
    const [expected, actual] = await Promise.all(sides.map((side) => call(client, side).catch(describeError)))
    expect(actual, `${kind} in step ${step}`).toEqual(expected)
    outcomes.add(`${kind} ${(expected as { outcome?: string } | undefined)?.outcome}`)
  }
  const refusals = ['older', 'MODEL_OUTDATED'].flatMap((outcome) => [`put ${outcome}`, `delete ${outcome}`])
  expect([...outcomes]).toEqual(
    expect.arrayContaining([...refusals, 'put stored', 'get found', 'get deleted', 'list MODEL_OUTDATED']),
  )
})

function callsOf(random: SeededRandom, versionOf: () => string): Record<string, Call> {
  const name = random.pick(names)
  const path = pathOfName(name)
  const version = versionOf()
  const fence = { expected: random.pick([undefined, undefined, noVersion, versionOf()]) }
  const put = (client: HttpNodeClient, node: Node, each: string) => {
    const [body, metadata] = [
      Buffer.from(version + each),
      { headers: { [attributeHeaders.etag]: version }, expiresAtMs: undefined },
    ]
    const options = { sizeBytes: body.length, contentType: 'text/plain', version, metadata, fence }
    return client.put(node, pathOfName(each), body, options)
  }
  const page = `prefix=${prefix}&after=&limit=${random.pick([2, 1_000])}&format=packed&hidden=1&sum=`
  const before = `before=${2 ** 48}`
  const isRare = random.chance(0.05)
  return {
    put: (client, { node }) => put(client, node, name),
    'put several': (client, { node }) =>
      Promise.all(names.slice(2).map((each) => put(client, node, each).catch(describeError))),
    delete: (client, { node }) => client.delete(node, path, version, undefined, fence),
    get: async (client, { node }) => {
      const result = await client.get(node, path)
      if (result.outcome !== 'found') return result
      return { ...result, blob: { ...result.blob, lastModified: undefined }, body: await text(result.body) }
    },
    'look up': (client, { node }) => client.lookUp(node, name),
    list: async (client, { node }) => {
      const lines = (await untilListed(() => client.getNames(node, page))).trim().split('\n')
      const [{ sum }, listed] = lines.map((line) => JSON.parse(line) as object) as [PackedHead, PackedPage]
      // The name index may keep the earlier tombstone of a listed name, which coordinators ignore.
      return { sum, ...listed, hidden: listed.hidden?.filter(([each]) => !listed.names.includes(each)) }
    },
    report: async (client, side) => {
      const after = side.cursor === undefined ? '' : `&after=${side.cursor}`
      const report = (await client.post(side.node, `/-/lease?term=0${after}`)) as Record<
        string,
        number[] | undefined
      >
      side.cursor = Number(report['cursor'])
      // The writes of a batch end in any order.
      return ['changed', 'versions', 'sums'].map((field) => report[field]?.toSorted()).concat(report['model'])
    },
    digest: async (client, { node }) =>
      linesOf(await text(await client.getStream(node, `/-/digest?${before}`))),
    needles: async (client, { node }) =>
      linesOf(await text(await client.getStream(node, `/-/digest/0-0?${before}&to=9999999-15`))),
    restart: async (client, side) => {
      if (!isRare) return
      await side.restart()
      await expect.poll(() => client.getJson(side.node, '/-/stats')).toMatchObject({ ready: true })
    },
  }
}

async function startModel(): Promise<Side> {
  const files = new StoreFiles()
  let store = new StoreModel(files, { cacheMs: 60_000 })
  const server = createServer((request, response) => {
    const { method = '', url: path = '', headers } = request
    void buffer(request)
      .then((body) =>
        respond(store, { method, path, headers: headers as Record<string, string>, body }, 'test'),
      )
      .then(({ status, headers: sent, body }) => response.writeHead(status, sent).end(body))
  })
  const node = { id: '2', url: `http://127.0.0.1:${await listenOnFreePort(server)}` }
  return { node, restart: async () => void (store = new StoreModel(files, { cacheMs: 60_000 })) }
}

/** A real store cannot list until it has opened its name index. */
async function untilListed(list: () => Promise<string>): Promise<string> {
  await expect
    .poll(() => list().catch((error: unknown) => detailOf(error, 'code')))
    .not.toBe('NAME_INDEX_BEHIND')
  return list()
}

function linesOf(body: string): string[] {
  return body.split('\n').filter(Boolean).sort()
}

function describeError(error: unknown): object {
  if (codeOf(error) === undefined) throw error
  return { outcome: codeOf(error), status: detailOf(error, 'status'), code: detailOf(error, 'code') }
}
