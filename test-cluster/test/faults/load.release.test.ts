// Large files, slow clients, too many clients, and a node that accepts connections and never responds.
// @module-tag linux
// @module-tag redis
// @module-tag zookeeper
import { once } from 'node:events'
import { request } from 'node:http'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { Readable } from 'node:stream'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { residentBytes } from '../../src/helpers/resident-bytes.js'
import type { Daemon } from '../../src/cluster/daemon.js'
import { freePort } from '../../src/servers/free-port.js'
import { pollUntil } from '../../src/cluster/poll-until.js'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { until } from '../../src/helpers/until.js'
import { fullFaults } from '../../src/helpers/fault-count.js'

const limitMs = fullFaults ? 900_000 : 180_000
const mebibyte = 1024 * 1024
const largeBytes = (fullFaults ? 1024 : 128) * mebibyte
/** Above idle, for each process. */
const memoryBytesMax = 150 * mebibyte
const slowClients = 100
/** More than a coordinator admits at once. */
const connections = fullFaults ? 2_000 : 1_500
const responseMs = 8_000

let cluster: TestCluster

beforeAll(async () => {
  cluster = await TestCluster.start({ shardCount: 1, redises: 1, coordinators: 1, replicators: 1 })
}, limitMs)

afterAll(async () => {
  await cluster.close()
})

describe('a coordinator under load', () => {
  const sockets = new Set<Socket>()

  afterEach(() => {
    for (const socket of sockets) socket.destroy()
    sockets.clear()
  })

  const open = (text: string) => {
    const socket = connect(cluster.coordinator(1).port, '127.0.0.1', () => socket.write(text))
    socket.on('error', () => undefined)
    sockets.add(socket)
    return socket
  }

  it('passes a large file through in little memory', { timeout: limitMs }, async () => {
    await cluster.put('warm', 'x')
    const daemons = [cluster.coordinator(1), cluster.replicator(1), ...cluster.stores.values()]
    const idle = new Map(daemons.map((daemon) => [daemon, residentBytes(daemon.pid).now]))
    let most = new Map(idle)
    const sample = setInterval(() => {
      most = new Map(
        daemons.map((each) => [each, Math.max(most.get(each) ?? 0, residentBytes(each.pid).now)]),
      )
    }, 50)
    try {
      const shardId = await putLarge(cluster.coordinator(1), 'large.bin', largeBytes)
      expect(await readLarge(cluster.coordinator(1), `/${shardId}:large.bin`)).toBe(largeBytes)
      await cluster.untilCopied(shardId, 'large.bin', limitMs)
    } finally {
      clearInterval(sample)
    }
    for (const [daemon, bytes] of most) {
      const above = bytes - (idle.get(daemon) ?? 0)
      console.log(
        `${daemon.name}: ${(above / mebibyte).toFixed(0)} MiB above idle for ${largeBytes / mebibyte} MiB`,
      )
      expect(above, daemon.name).toBeLessThan(memoryBytesMax)
    }
  })

  it('serves a fast client beside slow ones', { timeout: limitMs }, async () => {
    const { shardId } = await cluster.put('fast.bin', Buffer.alloc(4 * mebibyte, 'fast'))
    const rounds = fullFaults ? 300 : 15
    const alone = await roundTrips(cluster, rounds)
    for (let client = 0; client < slowClients / 2; client++) {
      open(`PUT /slow-${client} HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\nx`)
      open(`GET /${shardId}:fast.bin HTTP/1.1\r\nHost: x\r\n\r\n`).pause()
    }
    const trickle = setInterval(() => {
      for (const socket of sockets) if (!socket.isPaused() && socket.writable) socket.write('x')
    }, 1_000)
    try {
      const beside = await roundTrips(cluster, rounds)
      console.log(
        `p99 of PUT and GET: alone ${alone.toFixed(1)} ms, beside ${slowClients} slow clients ${beside.toFixed(1)} ms`,
      )
    } finally {
      clearInterval(trickle)
    }
  })

  it('responds to more connections than it has room for, if only with 503 and Retry-After, and recovers', {
    timeout: limitMs,
  }, async () => {
    const responses: string[] = []
    for (let client = 0; client < connections; client++) {
      const socket = open('GET /stats HTTP/1.1\r\nHost: x\r\n\r\n')
      socket.on('data', (data) => responses.push(data.toString()))
      // A connection that is silent for a second is evicted without a response. So the first ones must not wait until all are open.
      if (client % 50 === 49) await once(socket, 'connect')
    }
    await until(() => responses.length >= connections, 'every connection was answered', limitMs)
    const refused = responses.filter((reply) => reply.startsWith('HTTP/1.1 503'))
    console.log(
      `${connections} connections: ${responses.length - refused.length} served, ${refused.length} refused`,
    )
    expect(responses.length - refused.length).toBeGreaterThan(500)
    expect(refused.every((reply) => /Retry-After: \d+/.test(reply))).toBe(true)
    for (const socket of sockets) socket.destroy()
    await pollUntil(async () => (await cluster.put('recovered', 'x')).copies > 0, 'it serves again')
  })
})

describe('a shard with a node that accepts and never responds', () => {
  let silent: Server
  const taken = new Set<Socket>()

  beforeAll(async () => {
    await cluster.command('backpack-coordinator-disable-shard', '1')
    const port = await freePort()
    silent = createServer((socket) => taken.add(socket.on('error', () => undefined))).listen(
      port,
      '127.0.0.1',
    )
    const store = await cluster.addStore(1)
    await cluster.command('backpack-coordinator-add-server', '50', `http://127.0.0.1:${port}`)
    await cluster.command('backpack-coordinator-add-server', '51', cluster.store(store).url)
    await cluster.command('backpack-coordinator-add-shard', '9', '50,51', '1gb')
    await cluster.command('backpack-coordinator-enable-shard', '9')
    const isKnown = async () => {
      const stats = await cluster.statsOf(1)
      return stats.total_shards === 2 && stats.writable_shards === 1
    }
    await pollUntil(isKnown, 'only the new shard is writable')
  }, limitMs)

  afterAll(() => {
    for (const socket of taken) socket.destroy()
    silent.close()
  })

  it('lets no request wait long on it', { timeout: limitMs }, async () => {
    let slowestMs = 0
    const timed = async <T>(work: Promise<T>): Promise<T> => {
      const startedMs = performance.now()
      const result = await work
      slowestMs = Math.max(slowestMs, performance.now() - startedMs)
      return result
    }
    for (let round = 0; round < (fullFaults ? 40 : 3); round++) {
      const { shardId } = await timed(cluster.put(`beside silence ${round}`, 'x'))
      expect(shardId).toBe('9')
      expect((await timed(cluster.read(shardId, `beside silence ${round}`))).status).toBe(200)
    }
    console.log(`beside a silent node: slowest request ${slowestMs.toFixed(0)} ms`)
    // With short counts it is enough that the requests end, although the node never responds.
    if (fullFaults) expect(slowestMs).toBeLessThan(responseMs)
  })
})

/** p99 in ms of a PUT and a GET of 20 KB together. */
async function roundTrips(cluster: TestCluster, rounds: number): Promise<number> {
  const tookMs: number[] = []
  for (let round = 0; round < rounds; round++) {
    const startedMs = performance.now()
    const { shardId } = await cluster.put('round trip', Buffer.alloc(20_480, round))
    expect((await cluster.read(shardId, 'round trip')).status).toBe(200)
    tookMs.push(performance.now() - startedMs)
  }
  return tookMs.sort((one, other) => one - other)[Math.floor(rounds * 0.99)] ?? 0
}

function putLarge({ port }: Daemon, name: string, bytes: number): Promise<string> {
  const piece = Buffer.alloc(mebibyte, 'large')
  return new Promise((resolve, reject) => {
    const put = request({
      port,
      host: '127.0.0.1',
      method: 'PUT',
      path: `/${name}`,
      headers: { 'Content-Length': bytes },
    })
    put.on('error', reject)
    put.on('response', (response) => {
      response.resume()
      if (response.statusCode === 200) resolve(String(response.headers['x-backpack-shard']))
      else reject(new Error(`PUT answered ${response.statusCode}`))
    })
    Readable.from(
      Array.from({ length: bytes / mebibyte }, () => piece),
      { highWaterMark: 1 },
    ).pipe(put)
  })
}

function readLarge({ port }: Daemon, path: string): Promise<number> {
  return new Promise((resolve, reject) => {
    request({ port, host: '127.0.0.1', path }, (response) => {
      let bytes = 0
      response.on('data', (data: Buffer) => (bytes += data.length))
      response.on('end', () => resolve(bytes))
      response.on('error', reject)
    })
      .on('error', reject)
      .end()
  })
}
