// The gateway's listeners: HTTP, HTTPS or both, certificate changes, idle connections, and shutdown.
// @module-tag openssl
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { type ClusterPlan, type SmallCluster, smallCluster } from '@backpack/test-cluster/small-cluster'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { copyFileSync, renameSync, writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { connect as connectTcp, createServer } from 'node:net'
import { join } from 'node:path'
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls'
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { headerOf, RawConnection } from '@backpack/test-cluster/raw-http'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { send } from '@backpack/test-cluster/http-request'
import type { GatewayListening } from '../../../src/api/gateway/start-gateway.js'
import { watchAccepted } from '../../helpers/accepted-sockets.js'
import { endlessNode } from '../../helpers/false-node.js'

const any = '127.0.0.1:0'
const ping = 'GET /ping/ HTTP/1.1\r\nHost: x\r\n\r\n'

let directory = ''
let logged: string[] = []

beforeEach(() => {
  directory = temporaryDirectory()
  logged = []
})

interface Started {
  readonly cluster: SmallCluster
  readonly gateway: GatewayListening
  readonly port: (scheme: 'http' | 'https') => number
}

const configFile = () => join(directory, 'gateway.json')
const configure = (proxy: object) => writeFileSync(configFile(), JSON.stringify({ proxy }))
const files = { cert_file: 'site.crt', key_file: 'site.key' }

async function started(proxy: object, plan: ClusterPlan = {}): Promise<Started> {
  configure(proxy)
  const note = (_details: object, message: string) => void logged.push(message)
  const log = { info: note, warn: note, error: note }
  const cluster = await smallCluster({ nodesPerShard: [1], ...plan, options: { log } })
  const gateway = await cluster.coordinator.listenGateway({ configFile: configFile() })
  const port = (scheme: 'http' | 'https') => {
    const door = gateway.doors.find(({ secure }) => secure === (scheme === 'https'))
    if (door === undefined) throw new Error('There is no such door')
    return door.port
  }
  return { cluster, gateway, port }
}

async function secured(port: number, options: ConnectionOptions = {}): Promise<TLSSocket> {
  const socket = connect({ port, host: '127.0.0.1', rejectUnauthorized: false, ...options })
  onTestFinished(() => void socket.destroy())
  await once(socket, 'secureConnect')
  return socket
}

/** The common name of the certificate presented to a new connection. */
async function nameMet(port: number): Promise<string> {
  const socket = await secured(port)
  const { subject } = socket.getPeerCertificate()
  socket.destroy()
  return String(subject.CN)
}

function sendSecurely(
  port: number,
  method: string,
  path: string,
  body?: Buffer,
): Promise<{ status: number; body: Buffer }> {
  return new Promise((resolve, reject) => {
    const headers = body === undefined ? {} : { 'Content-Length': body.length }
    const client = request(
      { port, host: '127.0.0.1', method, path, headers, rejectUnauthorized: false, agent: false },
      (response) => {
        const parts: Buffer[] = []
        response.on('data', (part: Buffer) => parts.push(part))
        response.on('error', reject)
        response.on('end', () => resolve({ status: response.statusCode ?? 0, body: Buffer.concat(parts) }))
      },
    )
    client.on('error', reject)
    client.end(body)
  })
}

describe('HTTPS', () => {
  test('alongside HTTP serves the same photos, large ones too', async () => {
    makeCertificate(directory, 'site')
    const { gateway, port } = await started({ address: any, https_address: any, ...files })
    expect(gateway.doors.map(({ url }) => url.replace(/\d+\/$/, ''))).toEqual([
      'http://127.0.0.1:',
      'https://127.0.0.1:',
    ])
    const photo = randomBytes(1_100_000)
    expect((await sendSecurely(port('https'), 'PUT', '/upload/1/a%20b', photo)).status).toBe(200)
    expect((await send(port('http'), 'GET', '/get/1/a%20b')).body.equals(photo)).toBe(true)
    expect((await sendSecurely(port('https'), 'GET', '/get/1/a%20b')).body.equals(photo)).toBe(true)
  })

  test('alone is enough', async () => {
    makeCertificate(directory, 'site')
    const { gateway, port } = await started({ https_address: any, ...files })
    expect(gateway.doors).toHaveLength(1)
    expect((await sendSecurely(port('https'), 'GET', '/ping/')).status).toBe(200)
  })

  test('is TLS 1.2 or later', async () => {
    makeCertificate(directory, 'site')
    const { port } = await started({ https_address: any, ...files })
    expect((await secured(port('https'), { maxVersion: 'TLSv1.2' })).getProtocol()).toBe('TLSv1.2')
    expect((await secured(port('https'))).getProtocol()).toBe('TLSv1.3')
    const old: ConnectionOptions = { minVersion: 'TLSv1', maxVersion: 'TLSv1.1', ciphers: 'ALL@SECLEVEL=0' }
    await expect(secured(port('https'), old)).rejects.toMatchObject({
      code: 'ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION',
    })
  })

  test('loads a new certificate without a restart, and existing connections stay open', async () => {
    const site = makeCertificate(directory, 'site')
    const next = makeCertificate(directory, 'next')
    const { port } = await started({ https_address: any, ...files }, { limits: { headersMs: 3_600_000 } })
    const before = await secured(port('https'))
    expect(await nameMet(port('https'))).toBe('site')
    renameSync(next.certFile, site.certFile)
    renameSync(next.keyFile, site.keyFile)
    await until(async () => (await nameMet(port('https'))) === 'next', 'the new certificate is used')
    before.write('GET /ping/ HTTP/1.1\r\nHost: x\r\n\r\n')
    const [reply] = (await once(before, 'data')) as [Buffer]
    expect(reply.toString()).toMatch(/^HTTP\/1\.1 200 OK\r\n/)
  })

  test('keeps its certificate while the new one is invalid, and logs that once', async () => {
    const site = makeCertificate(directory, 'site')
    const next = makeCertificate(directory, 'next')
    const { gateway, port } = await started({ https_address: any, ...files })
    const refused = () =>
      logged.filter((message) => message.includes('the new certificate was rejected')).length
    // The key of another certificate, then nothing at all.
    copyFileSync(next.certFile, site.certFile)
    await until(() => refused() === 1, 'the pair is refused')
    await gateway.reread()
    expect([await nameMet(port('https')), refused()]).toEqual(['site', 1])
    writeFileSync(site.keyFile, '')
    await gateway.reread()
    expect(await nameMet(port('https'))).toBe('site')
    copyFileSync(next.keyFile, site.keyFile)
    await until(
      async () => (await nameMet(port('https'))) === 'next',
      'the pair that belongs together is used',
    )
  })

  test('loads another key pair when the configuration names one', async () => {
    makeCertificate(directory, 'site')
    makeCertificate(directory, 'next')
    const { gateway, port } = await started({ https_address: any, ...files })
    configure({ https_address: any, cert_file: 'next.crt', key_file: 'next.key' })
    await gateway.reread()
    await until(async () => (await nameMet(port('https'))) === 'next', 'the other certificate is used')
  })

  test('frees the connection slot of a client that disconnects without a request', async () => {
    makeCertificate(directory, 'site')
    const accepted = watchAccepted()
    // Neither a deadline nor eviction of idle connections frees the only slot.
    const limits = { connectionsMax: 1, spareRatio: 0, headersMs: 3_600_000, checkEveryMs: 3_600_000 }
    const { gateway, port } = await started(
      { https_address: any, ...files, 'idle-timeout': 3_600 },
      { limits },
    )
    const status = async () => (await sendSecurely(port('https'), 'GET', '/get/1/none')).status
    const socket = await secured(port('https'))
    expect(await status()).toBe(503)
    socket.destroy()
    await expect.poll(status).toBe(404)
    await expect.poll(() => accepted(port('https')).open.size).toBe(0)
    await gateway.drain()
    expect(logged).not.toContain('closing connections that did not finish in time')
  })

  test('disconnects clients that do not speak TLS, or do not finish the handshake in time', async () => {
    makeCertificate(directory, 'site')
    const { port } = await started({ https_address: any, ...files }, { limits: { headersMs: 300 } })
    const plain = await RawConnection.open(port('https'))
    plain.write('GET / HTTP/1.1\r\nHost: x\r\n\r\n')
    await plain.ended()
    const slow = connectTcp({ port: port('https'), host: '127.0.0.1' })
    // A ClientHello of 512 bytes, byte by byte, until the server disconnects.
    slow.write(Buffer.from('160301020001' + '0001fc0303', 'hex'))
    const drip = setInterval(() => slow.write(Buffer.alloc(1)), 20)
    // Writing to the closed connection raises an error here, which is one way in which it can end.
    slow.on('error', () => undefined)
    await new Promise<void>((resolve) => slow.once('close', () => resolve()))
    clearInterval(drip)
    // On a busy machine a correct handshake can miss this deadline, too.
    await expect.poll(async () => (await sendSecurely(port('https'), 'GET', '/ping/')).status).toBe(200)
  })
})

describe('startup', () => {
  test.each([
    ['without an address', {}, 'proxy.address: is required'],
    [
      'with one address for both',
      { address: ':1', https_address: ':1', ...files },
      'must differ from address',
    ],
    ['without a certificate', { https_address: any, ...files }, 'cannot be read: ENOENT'],
  ])('%s is refused', async (_name, proxy, problem) => {
    const { coordinator } = await smallCluster({ nodesPerShard: [] })
    configure(proxy)
    const error = await thrownBy(() => coordinator.listenGateway({ configFile: configFile() }))
    expect([error.code, error.message]).toEqual(['INVALID_OPTIONS', expect.stringContaining(problem)])
    configure({ address: any })
    await coordinator.listenGateway({ configFile: configFile() })
    expect((await thrownBy(() => coordinator.listenGateway({ configFile: configFile() }))).message).toContain(
      'already',
    )
  })

  test('with a busy HTTPS port leaves the HTTP port free', async () => {
    makeCertificate(directory, 'site')
    const busyPort = await listenOnFreePort(createServer())
    const port = await freePort()
    const { coordinator } = await smallCluster({ nodesPerShard: [] })
    const address = `127.0.0.1:${port}`
    configure({ address, https_address: `127.0.0.1:${busyPort}`, ...files })
    const listening = coordinator.listenGateway({ configFile: configFile() })
    await expect(listening).rejects.toMatchObject({ code: 'EADDRINUSE', port: busyPort })
    configure({ address })
    expect((await coordinator.listenGateway({ configFile: configFile() })).port).toBe(port)
  })
})

describe('connections', () => {
  test('of both listeners are counted together', async () => {
    makeCertificate(directory, 'site')
    const { port } = await started(
      { address: any, https_address: any, ...files },
      { limits: { connectionsMax: 2 } },
    )
    const half = (name: string) =>
      `PUT /upload/1/${name} HTTP/1.1\r\nHost: x\r\nContent-Length: 8\r\nExpect: 100-continue\r\n\r\n`
    const held = await secured(port('https'))
    held.write(half('secure'))
    await once(held, 'data')
    const other = await RawConnection.open(port('http'))
    other.write(half('plain'))
    expect((await other.read())?.status).toBe(100)
    const query = async (path: string) =>
      (await send(port('http'), 'GET', path).catch(() => undefined))?.status
    expect([await query('/get/1/none'), await query('/ping'), await query('/ping/')]).toEqual([503, 200, 200])
    const secure = await secured(port('https'))
    secure.write('GET /ping HTTP/1.1\r\nHost: x\r\n\r\n')
    expect(String(await once(secure, 'data'))).toMatch(/^HTTP\/1\.1 200 /)
    held.destroy()
    await until(async () => (await query('/get/1/none')) === 404, 'one fits again')
    other.close()
  })

  /** Shortens the timeout only after the connection was served once, so that it cannot expire before the first request. */
  async function connectionWithShortTimeout(plan: ClusterPlan = {}) {
    const { gateway, port } = await started({ address: any, 'idle-timeout': 3_600 }, plan)
    const connection = await RawConnection.open(port('http'))
    connection.write(ping)
    expect(headerOf((await connection.read())!, 'Keep-Alive')).toBe('timeout=3600')
    configure({ address: any, 'idle-timeout': 0.2 })
    await gateway.reread()
    return { connection, port: port('http') }
  }

  test('without a request are closed after idle-timeout, which can change', async () => {
    const { connection } = await connectionWithShortTimeout()
    connection.write(ping)
    expect((await connection.read())?.status).toBe(200)
    expect(await connection.ended()).toHaveLength(0)
  })

  test('that do not read their response are closed after idle-timeout', async () => {
    const accepted = watchAccepted()
    const otherNodes = { 11: await endlessNode() }
    const limits = { connectionsMax: 1, answerWindowMs: 3_600_000 }
    const { connection, port } = await connectionWithShortTimeout({ otherNodes, limits })
    connection.socket.pause()
    connection.write('GET /get/1/large HTTP/1.1\r\nHost: x\r\n\r\n')
    await expect.poll(() => accepted(port).open.size).toBe(0)
    await expect.poll(async () => (await send(port, 'GET', '/get/1/none')).status).toBe(404)
    connection.socket.resume()
    expect((await connection.ended()).toString('latin1', 0, 13)).toBe('HTTP/1.1 200 ')
  })

  test('are drained: requests in flight finish over HTTPS too, then all are closed', async () => {
    makeCertificate(directory, 'site')
    const { cluster, gateway, port } = await started({ https_address: any, ...files })
    const upload = await secured(port('https'))
    upload.write('PUT /upload/1/new HTTP/1.1\r\nHost: x\r\nContent-Length: 8\r\n\r\nhalf')
    const idle = await secured(port('https'))
    idle.write('GET /ping/ HTTP/1.1\r\nHost: x\r\n\r\n')
    await once(idle, 'data')
    const closed = once(idle, 'close')
    const drained = gateway.drain()
    await closed
    upload.write('done')
    const [reply] = (await once(upload, 'data')) as [Buffer]
    expect(reply.toString()).toMatch(/^HTTP\/1\.1 200 /)
    await drained
    expect((await cluster.node('11').read('new'))?.toString()).toBe('halfdone')
  })
})
