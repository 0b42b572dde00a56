// What /proxy_stat reports to an administrator, and what /update_local_config accepts from one.
import { describe, expect, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { RawConnection, requestOnce } from '@backpack/test-cluster/raw-http'
import { type BufferedResponse, jsonOf, send } from '@backpack/test-cluster/http-request'
import { aclLine, authorizationOf, linkOf, type SmallGateway, smallGateway } from './small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const token = 'the token of redirects'
const admins = [aclLine('root', 'admin'), aclLine('mary', 'write')]

const sharedGateway = sharedFixture(() => smallGateway({ admins }))

interface Statistics {
  readonly BucketCtlStat: Record<string, unknown> & {
    readonly ProxyConfig: { proxy: Record<string, unknown> }
  }
  readonly handlers: Record<string, { RS: Record<string, { BPS: number[]; RPS: number[] }> }>
  readonly errors: Record<string, unknown>[]
}

function asAdmin(
  gateway: SmallGateway,
  method: string,
  path: string,
  body?: string,
  user = 'root',
): Promise<BufferedResponse> {
  const headers = { Authorization: authorizationOf({ user, method, path }) }
  return send(gateway.gatewayPort, method, path, { headers, ...(body === undefined ? {} : { body }) })
}

const statistics = async (gateway: SmallGateway) =>
  jsonOf<Statistics>(await asAdmin(gateway, 'GET', '/proxy_stat/'))

describe('/proxy_stat/', () => {
  test('reports the gateway and its configuration, without secrets', async () => {
    const gateway = await smallGateway({
      admins,
      proxy: { 'redirect-token': token, 'redirect-port': 'node', 'bucket-update-interval': 7 },
    })
    const response = await asAdmin(gateway, 'GET', '/proxy_stat/')
    expect([response.status, response.headers['content-type']]).toEqual([
      200,
      'application/json; charset=utf-8',
    ])
    expect(response.body.toString()).not.toContain(token)
    const { BucketCtlStat: stat, errors } = jsonOf<Statistics>(response)
    for (const name of ['StartTime', 'StatTime', 'ConfigTime', 'CurrentTime']) {
      const seconds = stat[name] as number
      expect(Math.floor(Date.parse(stat[`${name}String`] as string) / 1000), name).toBe(seconds)
    }
    expect(stat).toMatchObject({ BucketNum: 1, ConfigUpdateInterval: 7, StatUpdateInterval: 3 })
    expect(stat.ProxyConfig.proxy).toMatchObject({
      address: '127.0.0.1:0',
      'free-space-ratio-soft': 0.2,
      'redirect-port': 'node',
      'redirect-token': '********',
    })
    expect(errors).toEqual([])
  })

  test('counts requests by handler and status class', async () => {
    const gateway = await smallGateway({ admins })
    await send(gateway.gatewayPort, 'PUT', '/upload/1/cat', { body: 'meow' })
    await send(gateway.gatewayPort, 'GET', '/get/1/cat')
    await send(gateway.gatewayPort, 'GET', '/get/1/dog')
    const shown = async () => (await statistics(gateway)).handlers
    await expect.poll(shown).toMatchObject({ upload: { RS: { 200: {} } }, get: { RS: { 200: {}, 400: {} } } })
    const { upload, get, lookup } = await shown()
    expect([Object.keys(upload?.RS ?? {}), Object.keys(get?.RS ?? {}), lookup]).toEqual([
      ['200'],
      ['200', '400'],
      { RS: {} },
    ])
    expect([get?.RS['200']?.BPS.length, get?.RS['200']?.RPS.length]).toEqual([3, 3])
  })

  test('counts bytes received and sent once, and not those that a client only announces', async () => {
    const gateway = await smallGateway({ admins })
    const { gatewayPort: port } = gateway
    const large = 'Content-Length: 1000000000'
    expect((await requestOnce(port, `PUT /upload/9/a HTTP/1.1\r\nHost: x\r\n${large}\r\n\r\n`)).status).toBe(
      400,
    )
    const startedAtMs = performance.now()
    await send(port, 'PUT', '/upload/1/cat', { body: Buffer.alloc(1_000_000) })
    const connection = await RawConnection.open(port)
    const head = 'HEAD /get/1/cat HTTP/1.1\r\nHost: x\r\n\r\n'
    const get = 'GET /get/1/cat HTTP/1.1\r\nHost: x\r\n\r\n'
    // The second response is sent when the first is done, and must not be counted towards the first.
    connection.write(
      `GET /ping/ HTTP/1.1\r\nHost: x\r\n\r\n${get}${head}GET /lookup/1/cat HTTP/1.1\r\nHost: x\r\n\r\n`,
    )
    for (const isHead of [false, false, true, false])
      expect((await connection.read({ head: isHead }))?.status).toBe(200)
    const shown = async () => (await statistics(gateway)).handlers
    await until(async () => (await shown())['lookup']?.RS['200'] !== undefined, 'all are counted')
    const { ping, upload, get: gets, lookup } = await shown()
    const most = ({ RS }: { RS: Record<string, { BPS: number[] }> } = { RS: {} }, name = '200') =>
      Math.max(...(RS[name]?.BPS ?? []))
    expect(most(upload, '400')).toBeLessThan(10_000)
    expect([most(ping), most(lookup)].every((bytes) => bytes < 10_000)).toBe(true)
    // The least that remains of a million in the 3-second average after this time.
    const elapsedSeconds = (performance.now() - startedAtMs) / 1000
    const leastBytes = (1_000_000 / 3) * Math.exp(-elapsedSeconds / 3)
    for (const bytes of [most(upload), most(gets)]) {
      expect(bytes).toBeGreaterThan(leastBytes - 1)
      expect(bytes).toBeLessThan(1_100_000)
    }
  })

  test('lists errors, without the signature of a link', async () => {
    const gateway = await smallGateway({ admins, acls: { 1: [aclLine('mary')] } })
    const link = linkOf({ user: 'mary', method: 'GET', path: '/get/1/none' })
    expect((await send(gateway.gatewayPort, 'GET', link)).status).toBe(404)
    const { errors } = await statistics(gateway)
    expect(errors).toHaveLength(1)
    const { Tsec, Tnsec, Time, RemoteAddr, Error: text, ...rest } = errors[0]!
    expect(rest).toEqual({
      Method: 'GET',
      Status: 404,
      URL: link.replace(/signature=[0-9a-f]{128}/, 'signature='),
    })
    expect(Date.parse(String(Time))).toBe(Number(Tsec) * 1_000 + Number(Tnsec) / 1_000_000)
    expect([RemoteAddr, typeof text]).toEqual([expect.stringMatching(/^127\.0\.0\.1:\d+$/), 'string'])
  })

  test.each([
    ['nobody', {}],
    ['a writer', { Authorization: authorizationOf({ user: 'mary', method: 'GET', path: '/proxy_stat/' }) }],
  ])('is denied to %s', async (_name, headers) => {
    const gateway = await sharedGateway()
    expect((await send(gateway.gatewayPort, 'GET', '/proxy_stat/', { headers })).status).toBe(403)
  })
})

describe('/update_local_config/', () => {
  test('accepts the modified output of /proxy_stat/', async () => {
    const gateway = await smallGateway({
      admins,
      proxy: { 'redirect-token': token, headers: { 'X-A': 'b' } },
    })
    const { ProxyConfig: config } = (await statistics(gateway)).BucketCtlStat
    Object.assign(config.proxy, { headers: { 'X-A': 'c' }, 'disable-config-update-for-seconds': 3_600 })
    const response = await asAdmin(gateway, 'POST', '/update_local_config/', JSON.stringify(config))
    expect([response.status, response.body.toString()]).toEqual([200, expect.stringContaining('3600 s')])
    expect((await send(gateway.gatewayPort, 'GET', '/ping/')).headers['x-a']).toBe('c')
  })

  test('reports every problem as text, shows no secret, and changes nothing', async () => {
    const gateway = await smallGateway({ admins, proxy: { headers: { 'X-A': 'b' } } })
    const body = JSON.stringify({ proxy: { frob: 1, 'redirect-token': 'hush', headers: { 'X-A': 'c' } } })
    const response = await asAdmin(gateway, 'POST', '/update_local_config/', body)
    expect([response.status, response.headers['content-type']]).toEqual([400, 'text/plain; charset=utf-8'])
    expect(response.body.toString()).toMatch(/proxy\.redirect-token: .*proxy\.frob: /s)
    expect(response.body.toString()).not.toContain('hush')
    expect((await send(gateway.gatewayPort, 'GET', '/ping/')).headers['x-a']).toBe('b')
    expect(JSON.stringify(await statistics(gateway))).not.toContain('hush')
  })

  test.each([
    ['no JSON', '{"proxy":'],
    ['no body', undefined],
    ['too much', JSON.stringify({ proxy: { root: 'x'.repeat(1024 * 1024) } })],
  ])('refuses %s', async (_name, body) => {
    const gateway = await sharedGateway()
    expect((await asAdmin(gateway, 'POST', '/update_local_config/', body)).status).toBe(400)
  })

  test('rejects writers, everybody if there is no admin ACL, and GET', async () => {
    const gateway = await sharedGateway()
    const post = (user: string) => asAdmin(gateway, 'POST', '/update_local_config/', '{"proxy":{}}', user)
    expect([(await post('mary')).status, (await post('eve')).status]).toEqual([403, 403])
    expect((await asAdmin(gateway, 'GET', '/update_local_config/')).status).toBe(400)
    const open = await smallGateway()
    expect((await asAdmin(open, 'POST', '/update_local_config/', '{"proxy":{}}')).status).toBe(403)
  })
})
