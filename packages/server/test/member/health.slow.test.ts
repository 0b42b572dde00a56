// @module-tag openssl
// @module-tag redis
// @module-tag zookeeper
// Each machine is heard, and is ready only if no other one would serve its clients better.
import type { Core } from '@backpack/coordinator/core'
import { sigV4Time } from '@backpack/protocol'
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { PartitionProxy } from '@backpack/test-cluster/partition-proxy'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { webhookReceiver } from '@backpack/test-cluster/webhook-receiver'
import aws4 from 'aws4'
import { once } from 'node:events'
import { request } from 'node:http'
import { join } from 'node:path'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { dataFiles } from '../../src/directory/data-directory.js'
import { key } from '../start/started.js'
import { clusterOn, type TestMachine } from './machines.js'

const servers = sharedServers({ redis: 2 })
const limits = {
  sizesEveryMs: 200,
  knownPlaceMs: 500,
  nodeRecoveryMs: 500,
  failingAfterMs: 1_500,
  alertsEveryMs: 50,
  heartbeatEveryMs: 300,
}
const statusOf = ({ server }: TestMachine) => (server!.coordinator.core as Core).status
const readiness = (...machines: TestMachine[]) =>
  Promise.all(machines.map(({ client }) => client.status('GET', '/-/ready')))
const spoolOf = ({ directory }: TestMachine) => join(directory, dataFiles.spool)
const problemsOn = async (machine: TestMachine) => (await machine.run('status', '--check')).stdout

/** The first machine is the sender. Each has its own receiver. */
async function twoMachines() {
  const cluster = clusterOn(servers)
  const link = await PartitionProxy.start(Number(cluster.zookeeper.split(':')[1]))
  onTestFinished(() => link.close())
  const [first, second] = [await webhookReceiver(), await webhookReceiver()]
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  await one.start({ limits, alertUrl: first.alertUrl, heartbeatUrl: first.heartbeatUrl })
  await expect.poll(() => problemsOn(one)).toContain('is the only data machine')
  await two.start({ limits, alertUrl: second.alertUrl, member: { ...two.member, zookeeper: link.address } })
  await one.untilHealthy()
  await two.untilHealthy()
  return { cluster, one, two, first, second, link }
}

test('the trouble of one machine reaches the other, which takes its clients unless it has trouble too', async () => {
  const { cluster, one, two, first, second, link } = await twoMachines()
  const [store] = (await cluster.snapshot()).servers.values()
  expect((await fetch(`${store!.url}/-/machine`)).status).toBe(403)
  for (const { client } of [one, two]) await client.status('GET', '/photos/missing')
  await expect
    .poll(async () => JSON.parse(String(await one.client.get('/-/ui/traffic'))) as unknown)
    .toMatchObject({ buckets: [{ name: 'photos', requests: 2 }], machines: { missing: [] } })

  rmSync(spoolOf(two), { recursive: true })
  await first.untilLine(/On localhost: The job spool-check keeps failing/)
  await expect.poll(() => problemsOn(one)).toContain('On localhost')
  await expect.poll(() => readiness(one, two)).toEqual([200, 503])

  // The sender cannot deliver, so the other machine sends for itself.
  first.status = 500
  rmSync(spoolOf(one), { recursive: true })
  await expect.poll(() => readiness(one, two)).toEqual([200, 200])
  await second.untilLine(/On 127.0.0.1: The job spool-check/)
  await second.untilLine(/On 127.0.0.1: The job alerts/)
  first.status = 200
  for (const machine of [one, two]) mkdirSync(spoolOf(machine))
  await one.untilHealthy()

  link.set('refused')
  await first.untilLine(/On localhost: ZooKeeper is unreachable/)
  await expect.poll(() => readiness(one, two)).toEqual([200, 503])
  // Nobody can be elected now.
  await one.stop()
  await second.untilLine(/WARNING: ZooKeeper is unreachable/)
  link.set('none')
})

test('a planned stop fails the check from its beginning, and sends no alert until its time is over', async () => {
  const { one, two, first } = await twoMachines()
  const { url } = two.server!
  const headers = { 'Content-Length': '3', 'X-Amz-Content-Sha256': 'UNSIGNED-PAYLOAD' }
  const signed = aws4.sign(
    { method: 'PUT', path: '/photos/slow', host: new URL(url).host, service: 's3', headers },
    key,
  )
  const upload = request(`${url}/photos/slow`, {
    method: 'PUT',
    agent: false,
    headers: { ...(signed.headers as Record<string, string>), Expect: '100-continue' },
  })
  await once(upload, 'continue')
  const stopping = two.stop()
  await expect.poll(() => problemsOn(one)).toContain('The machine localhost is stopping')
  const { expected } = await statusOf(one).alarms.look()
  expect(expected.map(({ code }) => code)).toContain('MACHINE_STOPPING')
  upload.end('cat')
  await stopping
  await one.put('cat')
  await expect.poll(() => problemsOn(one)).toContain('is unreachable')
  const beats = first.heartbeats
  await expect.poll(() => first.heartbeats).toBeGreaterThan(beats + 5)
  const isAlerted = () => first.changesOf('NODE_DOWN').at(-1) === '+NODE_DOWN'
  expect(isAlerted()).toBe(false)
  await one.start({ limits: { ...limits, plannedStopMs: 1 }, alertUrl: first.alertUrl })
  await expect.poll(isAlerted).toBe(true)

  // The crash loop of a machine reaches the sender, and does not end while that machine is down.
  writeFileSync(join(two.directory, `${dataFiles.running}2`), '')
  await two.start({ limits })
  await first.untilLine(/On localhost: Backpack has crashed/)
  await two.stop()
  await expect
    .poll(() => statusOf(one).alarms.codes)
    .toEqual(expect.arrayContaining(['NODE_DOWN', 'CRASH_LOOP']))
})

test('a server that refuses correct signatures for their time raises an alarm, and stays ready', async () => {
  const machine = await clusterOn(servers).machine()
  const { url, coordinator } = await machine.start({ member: undefined, limits })
  const { outcomes } = (coordinator.core as Core).served
  const sendLate = async (credentials: typeof key) => {
    const headers = { 'X-Amz-Date': sigV4Time(Date.now() - 1_200_000) }
    const signed = aws4.sign(
      { path: '/photos/cat', host: new URL(url).host, service: 's3', headers },
      credentials,
    )
    const response = await fetch(`${url}/photos/cat`, { headers: signed.headers as Record<string, string> })
    expect(await response.text()).toContain('RequestTimeTooSkewed')
    return statusOf(machine).alarms.codes
  }
  await expect.poll(() => readiness(machine)).toEqual([200])
  await sendLate({ ...key, secretAccessKey: 'the guess of a stranger' })
  outcomes.endRound(limits.failingAfterMs)
  expect(outcomes.hasFailures).toBe(false)
  await expect.poll(() => sendLate(key)).toContain('REQUESTS_FAILING')
  expect(await readiness(machine)).toEqual([200])
})

test('an expired certificate raises an alarm, although no request arrives', async () => {
  const machine = await clusterOn(servers).machine()
  const tls = makeCertificate(machine.root, 'server')
  const realNow = Date.now
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => realNow() + 2 * 86_400_000)
  onTestFinished(() => clock.mockRestore())
  await machine.start({ member: undefined, limits, tls })
  const jobs = async () => (await statusOf(machine).alarms.look()).alarms.map(({ job }) => job)
  await expect.poll(jobs).toEqual(['certificate-check'])
  await machine.stop()
})
