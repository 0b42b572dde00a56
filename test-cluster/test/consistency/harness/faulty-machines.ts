// The cluster of docs/guides/failover.md under load through its proxy, with a receiver for its alerts and a log of its outages.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { expect, onTestFinished } from 'vitest'
import { range } from '../../../src/cluster/cluster-layout.js'
import type { SeededRandom } from '../../../src/helpers/seeded-random.js'
import { until } from '../../../src/helpers/until.js'
import { alertPort, dataMachines, GuideCluster, proxyAddress } from '../../../src/machines/guide-cluster.js'
import { type MachineName, Network } from '../../../src/machines/network.js'
import { probeKinds, Probes } from '../../../src/machines/probes.js'
import { atOnce, passed } from '../../helpers/at-once.js'
import { checkHistory } from '../checker/check-history.js'
import type { Fault } from '../checker/history.js'
import { checkAtRest } from './run-history.js'
import { VolumeWatch } from './volume-watch.js'
import { Workload } from './workload.js'

interface Alarm {
  readonly code: string
  readonly message: string
  readonly node?: string
}

interface Status {
  readonly alarms: readonly Alarm[]
  readonly servers: readonly unknown[]
  readonly queue: { readonly figures?: { readonly total: number } }
}

const bucket = 'history'
const clientCount = 4
/** The load leaves room for the eight servers that share the cores with it. */
const clientPauseMs = 80
const clientTimeoutMs = 5_000
const healingMsMax = 240_000

export class FaultyMachines {
  readonly network: Network
  readonly cluster: GuideCluster
  readonly probes: Probes
  /** The alarms whose beginning the receiver has got, but not their end, with the time of the last such alert. */
  readonly announced = new Map<string, Alarm & { readonly atMs: number }>()
  readonly #volumes: VolumeWatch
  readonly #workload: Workload
  readonly #faults: Fault[] = []
  #clients: Promise<void>[] = []
  #isOver = false

  private constructor(network: Network, cluster: GuideCluster, socketPath: string, random: SeededRandom) {
    this.network = network
    this.cluster = cluster
    this.probes = new Probes({ socketPath, key: cluster.key, bucket: 'photos', kinds: probeKinds })
    const disks = dataMachines.map((name) => network.machine(name).pathOf('/mnt/a/backpack'))
    const volumes = new VolumeWatch(new Map(disks.map((path, at) => [at + 1, path])))
    this.#volumes = volumes
    const [s3Url, observe] = [() => `http://${proxyAddress}`, () => this.observe()]
    this.#workload = new Workload({ volumes, socketPath, hasDefaultLimits: true, s3Url, observe }, random)
  }

  /** Everything ends with the test. */
  static async start(random: SeededRandom): Promise<FaultyMachines> {
    const network = await Network.create()
    onTestFinished(() => network.close())
    const cluster = await GuideCluster.start(network)
    const socketPath = await network.socketTo(proxyAddress)
    const machines = new FaultyMachines(network, cluster, socketPath, random)
    onTestFinished(() => machines.#close())
    await machines.#receiveAlerts()
    await machines.untilQuiet()
    await until(async () => (await machines.probes.send('PUT', 'first')) === '200', 'the proxy serves')
    const creator = new Probes({ socketPath, key: cluster.key, bucket, kinds: [] })
    const outcome = await creator.send('PUT', '')
    await creator.close()
    expect(outcome).toBe('200')
    await cluster.run('two', `backpack bucket allow ${bucket} '*' --write --file /var/lib/backpack`)
    machines.probes.start()
    machines.#clients = range(clientCount).map(async () => {
      for (; !machines.#isOver; await passed(clientPauseMs))
        await machines.#workload.step({ coordinator: 1, bucket, timeoutMs: clientTimeoutMs })
    })
    return machines
  }

  observe(): number {
    const nowMs = performance.now()
    this.#volumes.scan(nowMs)
    return nowMs
  }

  /** Tells the history checker that the machine was unreachable from `startMs` until now. */
  logOutage(name: MachineName, startMs: number): void {
    const nodes = dataMachines.flatMap((each, at) => (each === name ? at + 1 : []))
    this.#faults.push({ label: `${name} is away`, nodes, startMs, endMs: this.observe() })
  }

  /** The status of /-/ready, as the machine itself sees it. It is 000 if nothing responds. */
  readiness(name: MachineName): Promise<string> {
    const options = "--silent --max-time 10 --output /dev/null --write-out '%{http_code}'"
    return this.cluster.run(name, `curl ${options} http://127.0.0.1:12002/-/ready || true`)
  }

  /** Undefined while its ZooKeeper server is outside the quorum. */
  async zooKeeperMode(name: MachineName): Promise<string | undefined> {
    const query = "bash -c 'exec 3<>/dev/tcp/127.0.0.1/2181; echo srvr >&3; cat <&3'"
    return /^Mode: (\w+)/m.exec(await this.cluster.run(name, query))?.[1]
  }

  untilReady(name: MachineName): Promise<void> {
    return this.#poll(`${name} is ready`, async () => expect(await this.readiness(name)).toBe('200'))
  }

  /** Until both data machines are ready, and report no alarm and an empty queue. */
  async untilQuiet(): Promise<void> {
    for (const name of dataMachines) await this.untilReady(name)
    for (const name of dataMachines)
      await this.#poll(`${name} reports no trouble`, async () => {
        const output = await this.cluster.run(name, 'backpack status --json --file /var/lib/backpack')
        const { alarms, queue, servers } = JSON.parse(output) as Status
        const found = { alarms, tasks: queue.figures?.total, stores: servers.length }
        expect(found).toEqual({ alarms: [], tasks: 0, stores: dataMachines.length })
      })
  }

  /** Ends the load. Checks the history, and that each data machine has every acknowledged upload while the other one is off. */
  async verify(): Promise<void> {
    this.#isOver = true
    await Promise.all([...this.#clients, this.probes.stop()])
    await this.untilQuiet()
    expect(await this.cluster.follow('Checking the cluster', 'one')).toBe('')
    await checkAtRest(this.#workload, this.#volumes, bucket)
    const { operations, problems, outcomes } = this.#workload
    const { replicas } = this.#volumes
    const verdict = checkHistory({ operations, replicas, faults: this.#faults, shards: [[1, 2]] })
    const { acknowledged } = this.probes
    console.log({ steps: operations.length, ...verdict, uploads: acknowledged.length, outcomes })
    expect([...problems, ...verdict.violations, ...this.network.exited()]).toEqual([])
    expect(verdict.exemptOperations).toBeLessThan(operations.length / 10)
    expect(Object.keys(outcomes).filter((outcome) => / 40[03]/.test(outcome))).toEqual([])

    for (const [off, left] of [dataMachines, dataMachines.toReversed()]) {
      if (off === undefined || left === undefined) continue
      await this.network.cutPower(off)
      const isServed = async () => (await this.probes.send('GET', 'first')) === '200'
      await until(async () => (await isServed()) && (await isServed()), `${left} serves alone`)
      await atOnce(8, acknowledged, async (name) => {
        expect(await this.probes.send('GET', name), `${name} on ${left}`).toBe('200')
      })
      await this.cluster.boot(off)
      await this.untilQuiet()
    }
  }

  /** Each attempt starts a process, so they are far apart. */
  async #poll(what: string, check: () => Promise<void>): Promise<void> {
    await expect
      .poll(async () => this.network.exited().length > 0 || check().then(() => true), {
        message: what,
        interval: 1_000,
        timeout: healingMsMax,
      })
      .toBe(true)
    expect(this.network.exited()).toEqual([])
  }

  async #receiveAlerts(): Promise<void> {
    const receiver = createServer((request, response) => {
      json(request).then(
        (body) => {
          const { begun, ended, text } = body as { begun: Alarm[]; ended: Alarm[]; text: string }
          const keyOf = ({ code, node, message }: Alarm) => `${code} ${node ?? message}`
          for (const alarm of begun) this.announced.set(keyOf(alarm), { ...alarm, atMs: performance.now() })
          for (const alarm of ended) this.announced.delete(keyOf(alarm))
          console.log(text.replaceAll(/\. .*/g, ''))
          response.end()
        },
        () => undefined,
      )
    })
    await once(receiver.listen(await this.network.socketFrom(alertPort)), 'listening')
    onTestFinished(() => void receiver.close().closeAllConnections())
  }

  async #close(): Promise<void> {
    this.#isOver = true
    await Promise.all([this.probes.close(), this.#workload.close(), ...this.#clients])
    this.#volumes.close()
  }
}
