// Without a cluster secret, a client still uses only the store whose UUID is in the configuration.
import { randomUUID } from 'node:crypto'
import type { ServerResponse } from 'node:http'
import { text } from 'node:stream/consumers'
import { describe, expect, onTestFinished, test } from 'vitest'
import { StoreRequests } from '../../src/dispatch/store-requests.js'
import { httpNode } from '../listening-node.js'

describe.each(['freely', undefined] as const)('with mayRepeat %s and no secret', (mayRepeat) => {
  const storeUuid = randomUUID()

  async function connect(identify: (response: ServerResponse) => void) {
    const paths: string[] = []
    const node = await httpNode(({ url = '' }, response) => {
      paths.push(url.replace(/\?.*/, ''))
      if (url.startsWith('/-/identity?')) identify(response)
      else response.end('photo')
    })
    const requests = new StoreRequests({ connectionsPerNodeMax: 1, connectMs: 10_000, silenceMsMax: 10_000 })
    onTestFinished(() => requests.close())
    const get = async (path = '/a') =>
      text(
        (await requests.request({ ...node, storeUuid }, { method: 'GET', path, headers: {}, mayRepeat }))
          .body,
      )
    return { get, paths }
  }

  const identity =
    (uuid: string | undefined, headers = {}) =>
    (response: ServerResponse) =>
      void response.writeHead(200, headers).end(JSON.stringify({ uuid }))

  test('a connection is checked once', async () => {
    const { get, paths } = await connect(identity(storeUuid))
    expect([await get(), await get(), paths]).toEqual(['photo', 'photo', ['/-/identity', '/a', '/a']])
  })

  test.each([{}, { Connection: 'close' }])(
    'another store with the headers %j gets only the requests by which it is recognised',
    async (headers) => {
      const { get, paths } = await connect(identity(randomUUID(), headers))
      await expect(get()).rejects.toThrow('another store has this address')
      await get('/-/stats')
      await get('/-/lineage?wait=0')
      expect(paths).toEqual(['/-/identity', '/-/stats', '/-/lineage'])
    },
  )

  test('a proxy without its store counts as unreachable', async () => {
    const { get } = await connect((response) => response.writeHead(502).end())
    await expect(get()).rejects.toMatchObject({ code: 'NODE_AWAY' })
  })

  test.each<[string, (response: ServerResponse) => void]>([
    ['has no such route', (response) => response.writeHead(404).end('Not found')],
    ['has no UUID', identity(undefined)],
    ['closes the connection', identity(storeUuid, { Connection: 'close' })],
  ])('a server that %s is used, and is not asked for each request', async (_, identify) => {
    const { get, paths } = await connect(identify)
    expect([await get(), await get(), paths.slice(-2)]).toEqual(['photo', 'photo', ['/a', '/a']])
  })
})
