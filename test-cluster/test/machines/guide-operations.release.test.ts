// @module-tag curl
// @module-tag flock
// @module-tag haproxy
// @module-tag namespaces
// @module-tag openssl
// @module-tag redis
// @module-tag zookeeper
// What the owner does with the running cluster of docs/machines/cluster.md.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { Agent } from 'undici'
import { expect, onTestFinished, test } from 'vitest'
import { until } from '../../src/helpers/until.js'
import {
  alertPort,
  dataMachines,
  GuideCluster,
  proxyAddress,
  startUnit,
} from '../../src/machines/guide-cluster.js'
import { type MachineName, Network } from '../../src/machines/network.js'
import { describeOutcomes, probeKinds, Probes, recoveryMs } from '../../src/machines/probes.js'
import { Load, type LoadClient } from './s3-load.js'

/** Each attempt starts a process, so they are far apart. */
const patiently = { interval: 2_000, timeout: 180_000 }
const file = '--file /var/lib/backpack'

interface Site {
  readonly network: Network
  readonly cluster: GuideCluster
  readonly probes: Probes
  /** Leads to the proxy. */
  readonly socketPath: string
  /** The paths that the receiver of alerts and heartbeats has got. */
  readonly received: readonly string[]
}

async function startSite(): Promise<Site> {
  const network = await Network.create()
  onTestFinished(() => network.close())
  const received: string[] = []
  const receiver = createServer(({ url = '' }, response) => response.end(() => received.push(url)))
  await once(receiver.listen(await network.socketFrom(alertPort)), 'listening')
  onTestFinished(() => void receiver.close().closeAllConnections())
  const cluster = await GuideCluster.start(network)
  const socketPath = await network.socketTo(proxyAddress)
  const probes = new Probes({ socketPath, key: cluster.key, bucket: 'photos', kinds: probeKinds })
  onTestFinished(() => probes.close())
  await untilHealed(cluster)
  await expect.poll(() => probes.send('PUT', 'first'), patiently).toBe('200')
  return { network, cluster, probes, socketPath, received }
}

async function untilHealed(cluster: GuideCluster): Promise<void> {
  for (const name of dataMachines)
    await expect
      .poll(() => cluster.run(name, 'curl -s http://127.0.0.1:12002/-/ready'), patiently)
      .toContain('true')
  await expect.poll(() => cluster.follow('Checking the cluster', 'one'), patiently).toBe('')
}

/** What the guide's check reports. */
async function obstaclesToRestart(cluster: GuideCluster, name: MachineName): Promise<string[]> {
  const output = await cluster.run(name, `backpack status --check ${file} 2>&1 || true`)
  console.log(`The check on ${name}: ${output || 'silent'}`)
  return output.split('\n').filter((line) => /^\S/.test(line))
}

async function untilMoreUploads({ acknowledged }: Probes): Promise<void> {
  const before = acknowledged.length
  await until(() => acknowledged.length > before + 20, 'uploads succeed')
}

/** Sends each request once, without a key. A server error or a broken connection fails the test. */
function clientWithoutRetries(socketPath: string): LoadClient {
  const agent = new Agent({ connect: { socketPath } })
  onTestFinished(() => agent.destroy())
  const ask: LoadClient['ask'] = async (_through, line, sent) => {
    const [method = '', path = ''] = line.split(' ')
    const response = await agent.request({ origin: `http://${proxyAddress}`, method, path, ...sent })
    const text = await response.body.text()
    if (response.statusCode >= 500) throw new Error(`${line} gets ${response.statusCode}: ${text}`)
    return { status: response.statusCode, etag: String(response.headers['etag']), text, tries: 1 }
  }
  return { ask, once: ask }
}

test('the restarts that begin the backups and the heartbeat cut no request', async () => {
  const { network, cluster, probes, received } = await startSite()
  const url = `http://${proxyAddress}/photos`
  const curl = (options: string) =>
    cluster.run('app', `curl -sS -o /dev/null -w '%{http_code}' ${options} 2>&1 || true`)
  await cluster.run('one', `backpack bucket allow photos '*' --write ${file}`)
  await cluster.run('app', 'head -c 3000000 /dev/urandom > /run/photo')
  await expect.poll(() => curl(`-T /run/photo ${url}/large`), patiently).toBe('200')
  for (const name of dataMachines)
    for (const heading of ['Backups', 'The heartbeat']) await cluster.follow(heading, name)
  // The second stop of this machine is then one with workers.
  await cluster.run('one', `sed -i 's|^BACKPACK_OPTIONS="|&--workers 2 |' /etc/default/backpack`)
  // Unlike curl's --limit-rate, this never empties the socket buffers in a burst.
  const readSlowly =
    'for part in $(seq 60); do head -c 50000; sleep 0.25; done | cmp - /run/photo && printf 200'
  const download = (options: string) =>
    cluster.run('app', `curl -s ${options} ${url}/large | ${readSlowly} || printf cut`)
  const transfers = [
    () => curl(`--limit-rate 300k -T /run/photo ${url}/slow`),
    () => download(''),
    // As nginx sends it by default.
    () => download(`--http1.0 -H 'Connection: close'`),
  ]

  for (const name of ['two', 'one', 'one'] as const) {
    await expect.poll(() => cluster.follow('Restarting a machine', name), patiently).toBe('')
    probes.start()
    const slow = Promise.all(transfers.flatMap((start) => Array.from({ length: 4 }, start)))
    await untilMoreUploads(probes)
    const startMs = performance.now()
    expect(await network.machine(name).terminate('backpack')).toBe(0)
    console.log(`${name} has stopped after ${Math.round(performance.now() - startMs)} ms`)
    expect.soft(await slow, name).toEqual(Array(12).fill('200'))
    await untilMoreUploads(probes)
    await startUnit(network.machine(name), 'backpack')
    await untilHealed(cluster)
    await probes.stop()
  }
  for (const kind of probeKinds) {
    const affected = await probes.affected(kind, { fromMs: 0, toMs: Infinity })
    expect.soft(describeOutcomes(affected.filter(({ outcome }) => outcome !== '200')), kind).toBe('')
  }
  await expect.poll(() => received, patiently).toContain('/heartbeat')
  await cluster.run('one', `backpack alarm test ${file}`)
  for (const name of dataMachines)
    await expect
      .poll(() => cluster.run(name, 'backpack restore /mnt/backup/photos --list'), patiently)
      .toMatch(/\d{4}-\d\d-\d\d/)
})

test('a restart of one machine after the other fails no request, although no client retries', async () => {
  const { network, cluster, probes, socketPath } = await startSite()
  const client = clientWithoutRetries(socketPath)
  const load = new Load(client)
  const list = async () => (await client.ask(1, 'GET /old?list-type=2')).status
  await cluster.run('one', `backpack bucket add old ${file}`)
  await cluster.run('one', `backpack bucket allow old '*' --write ${file}`)
  for (const name of dataMachines)
    await cluster.run(name, 'backpack backup /var/lib/backpack /mnt/backup/photos')
  await expect.poll(list).toBe(200)

  // Each client waits for its response. A fixed rate would overload a busy host, even without a restart.
  let isLoading = true
  onTestFinished(() => void (isLoading = false))
  const repeat = async (send: (at: number) => Promise<unknown>) => {
    const outcomes: string[] = []
    for (; isLoading; await sleep(200)) outcomes.push(await send(outcomes.length).then(String, String))
    return outcomes
  }
  const clients = Promise.all([
    repeat((at) => probes.send('PUT', `photo-${at}`)),
    repeat(() => probes.send('GET', 'first')),
    repeat(list),
  ])
  await load.during(async (moreRounds) => {
    for (const name of dataMachines) {
      await moreRounds()
      await expect.poll(() => obstaclesToRestart(cluster, name), patiently).toEqual([])
      expect(await network.machine(name).terminate('backpack')).toBe(0)
      await startUnit(network.machine(name), 'backpack')
    }
    await untilHealed(cluster)
    await moreRounds()
  })
  isLoading = false

  const [uploads, reads, listings] = await clients
  console.log(
    `${uploads.length} uploads, ${reads.length} reads, ${listings.length} listings, ${load.rounds} rounds`,
  )
  for (const [kind, outcomes] of Object.entries({ uploads, reads, listings }))
    expect.soft([...new Set(outcomes)], kind).toEqual(['200'])
  for (const at of uploads.keys()) expect(await probes.send('GET', `photo-${at}`)).toBe('200')
  await load.verify(1)
})

test('a machine dies while it stops, the third one is lost too, and a new third one restores the service', async () => {
  const { network, cluster, probes } = await startSite()
  probes.start()
  await untilMoreUploads(probes)
  const stopping = network.machine('two').terminate('backpack')
  await expect.poll(() => cluster.run('two', 'curl -s http://127.0.0.1:12002/-/ready')).toContain('false')
  const fromMs = performance.now()
  await Promise.all([network.cutPower('two'), stopping])
  await untilMoreUploads(probes)
  await probes.stop()
  for (const kind of ['read', 'upload'] as const)
    expect
      .soft(recoveryMs(await probes.affected(kind, { fromMs, toMs: Infinity }), fromMs), kind)
      .toBeLessThan(10_000)

  await network.cutPower('three')
  await expect.poll(() => probes.send('GET', 'first'), patiently).toBe('503')
  await cluster.run('three', 'rm -r /var/lib/zookeeper/version-2')
  await cluster.boot('three')
  await expect.poll(() => probes.send('PUT', 'afterwards'), patiently).toBe('200')
  for (const name of probes.acknowledged) expect(await probes.send('GET', name), name).toBe('200')

  await expect
    .poll(() => cluster.run('one', `backpack machine remove two --force ${file}`), patiently)
    .toContain('two')
  await cluster.run(
    'two',
    'find /var/lib/zookeeper/version-2 /var/lib/redis /var/lib/backpack /mnt/a/backpack -mindepth 1 -delete',
  )
  await cluster.boot('two')
  await untilHealed(cluster)
})
