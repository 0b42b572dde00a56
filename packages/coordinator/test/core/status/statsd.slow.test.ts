// What a statsd server gets over UDP.
import { isIPv4 } from 'node:net'
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { createSocket } from 'node:dgram'
import dns from 'node:dns'
import { once } from 'node:events'
import { hostname } from 'node:os'
import { expect, onTestFinished, test, vi } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { send } from '@backpack/test-cluster/http-request'

/** A UDP socket that records the lines it receives, without their prefix; fails on any other prefix. */
async function statsdServer() {
  const socket = createSocket('udp4')
  const lines: string[] = []
  const prefix = `backpack-coordinator.${hostname()}.`
  socket.on('message', (message) => {
    for (const line of message.toString().trim().split('\n')) {
      if (!line.startsWith(prefix)) throw new Error(`A line without the prefix: ${line}`)
      lines.push(line.slice(prefix.length))
    }
  })
  socket.bind(0, '127.0.0.1')
  await once(socket, 'listening')
  onTestFinished(() => void socket.close())
  return { lines, address: { host: '127.0.0.1', port: socket.address().port } }
}

/** The latest gauges. */
function gaugesIn(lines: readonly string[]): Record<string, number> {
  const gauges = lines.flatMap((line) => {
    const [, name, value] = /^(.+):(\d+)\|g$/.exec(line) ?? []
    return name === undefined ? [] : [[name, Number(value)] as const]
  })
  return Object.fromEntries(gauges)
}

test('gauges and counters are sent with the names of 2013', async () => {
  const { lines, address } = await statsdServer()
  const { port, tree, coordinator } = await smallCluster({
    nodesPerShard: [2, 3],
    capacityBytes: 1_000_000_000,
    options: { statsd: address, copies: 1 },
    limits: { statsdEveryMs: 50 },
  })
  const { setShardWritable } = await import('@backpack/cluster-model')
  await setShardWritable(tree, { id: '2', writable: false }, {})
  await until(() => coordinator.snapshot.shards.get('2')?.readOnly === true, 'the edit is seen')
  expect((await send(port, 'PUT', '/a', { body: 'meow' })).status).toBe(200)
  expect(
    (await send(port, 'PUT', '/b', { body: 'meow', headers: { 'X-Backpack-Copies': '3' } })).status,
  ).toBe(503)
  const count = (pattern: RegExp) => lines.filter((line) => pattern.test(line)).length
  await until(() => count(/^files\.failed:1\|c$/) === 1, 'the failure is reported')
  await until(() => gaugesIn(lines)['2.ro.available_size'] !== undefined, 'the read-only shard is reported')
  await until(() => gaugesIn(lines)['queue_length'] === 1, 'the task is reported')
  expect(count(/^add_photo\.ok:1\|c$/)).toBe(1)
  expect(count(/^add_photo\.ok:[\d.]+\|ms$/)).toBe(1)
  expect(count(/^add_photo\.error:1\|c$/)).toBe(1)
  expect(count(/^add_photo\.error:[\d.]+\|ms$/)).toBe(1)
  expect(count(/^files\.uploaded:1\|c$/)).toBe(1)
  // One sample of gauges sometimes spans two datagrams, and the next sample may have arrived only in part.
  const isWhole = ({ used_size: used = 0, available_space: available = 0 }) =>
    used + available === 2_000_000_000
  await until(() => isWhole(gaugesIn(lines)), 'what is used and what is available make up the whole')
  const gauges = gaugesIn(lines)
  expect(gauges).toMatchObject({
    total_size: 2_000_000_000,
    total_shards: 2,
    '1.rw.capacity_size': 1_000_000_000,
  })
  for (const name of [
    '1.rw.current_size',
    '1.rw.available_size',
    '2.ro.current_size',
    '2.ro.capacity_size',
  ]) {
    expect(gauges, name).toHaveProperty([name])
  }
})

test('a name that has an IPv6 address first is reached over IPv4', async () => {
  const { lines, address } = await statsdServer()
  const lookup = vi.spyOn(dns, 'lookup')
  onTestFinished(() => lookup.mockRestore())
  // Like the system's lookup, with both addresses for this name.
  lookup.mockImplementation((name: string, options: unknown, response = options) => {
    const found = options === 4 && name !== '::1' ? ['127.0.0.1', 4] : ['::1', 6]
    process.nextTick(response as (...found: unknown[]) => void, null, ...found)
  })
  await smallCluster({
    options: { statsd: { ...address, host: 'statsd.test' } },
    limits: { statsdEveryMs: 50 },
  })
  await until(() => gaugesIn(lines)['total_shards'] === 1, 'the shard is reported')
})

test('a missing statsd server, or a name that does not resolve, does no harm', async () => {
  const socket = createSocket('udp4')
  await once(socket.bind(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void socket.close())
  const { port: closedPort } = socket.address()
  // Connected to itself, it refuses all other senders, and no other process can take its port.
  socket.connect(closedPort, '127.0.0.1')
  await once(socket, 'connect')
  const lookup = vi.spyOn(dns, 'lookup')
  onTestFinished(() => lookup.mockRestore())
  lookup.mockImplementation((name: string, options: unknown, callback = options) => {
    const notFound = Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND' })
    process.nextTick(
      callback as (...found: unknown[]) => void,
      ...(isIPv4(name) ? [null, name, 4] : [notFound]),
    )
  })
  for (const statsd of [{ host: '127.0.0.1', port: closedPort }, { host: 'no-such-host.invalid' }]) {
    const { port } = await smallCluster({ options: { statsd }, limits: { statsdEveryMs: 5 } })
    for (let at = 0; at < 20; at++) {
      expect((await send(port, 'PUT', `/${at}`, { body: 'meow' })).status).toBe(200)
    }
  }
})
