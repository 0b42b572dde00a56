// The cluster of docs/machines/cluster.md under load, through its proxy and directly, with a receiver for its alerts and a log of its outages.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { expect, onTestFailed, onTestFinished } from 'vitest'
import { SeededRandom } from '../../../src/helpers/seeded-random.js'
import { until } from '../../../src/helpers/until.js'
import { alertPort, dataMachines, GuideCluster, proxyAddress } from '../../../src/machines/guide-cluster.js'
import { addresses, type MachineName, Network } from '../../../src/machines/network.js'
import { probeKinds, Probes } from '../../../src/machines/probes.js'
import { atOnce, passed } from '../../helpers/at-once.js'
import { checkHistory } from '../checker/check-history.js'
import { type Fault, groupByKey } from '../checker/history.js'
import { Album } from './album.js'
import { checkAtRest, saveReport } from './run-history.js'
import { VolumeWatch } from './volume-watch.js'
import { type Client, Workload } from './workload.js'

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

export type DataMachine = (typeof dataMachines)[number]

export const bucket = 'history'
export const diskPath = '/mnt/a/backpack'
/** In the history, a data machine and its store have the same number, and the proxy counts as a third coordinator. */
export const numbers = { one: 1, two: 2, proxy: 3 }
/** One client gives up early, and so keeps sending. The other outlasts a failover, and so sees the responses that come late. */
const clientTimeoutsMs = [1_500, 12_000]
const healingMsMax = 150_000
/** A copy that is down, new or restored has the alarm of its node instead of COPY_OUTDATED. */
const unhealedCodes = /^(COPY_OUTDATED|NODE_.*|ZOOKEEPER_AWAY)$/

export class FaultyMachines {
  readonly network: Network
  readonly cluster: GuideCluster
  readonly probes: Probes
  /** The alarms whose beginning the receiver has got, but not their end, with the time of the last such alert. */
  readonly announced = new Map<string, Alarm & { readonly atMs: number }>()
  readonly volumes: VolumeWatch
  readonly workload: Workload
  readonly album: Album
  readonly #seed: number
  readonly #faults: Fault[] = []
  readonly #clients: Promise<void>[] = []
  #isOver = false

  private constructor(
    network: Network,
    cluster: GuideCluster,
    socketPaths: ReadonlyMap<number, string>,
    random: SeededRandom,
  ) {
    const socketPath = socketPaths.get(numbers.proxy) ?? ''
    this.#seed = random.seed
    this.network = network
    this.cluster = cluster
    this.probes = new Probes({ socketPath, key: cluster.key, bucket: 'photos', kinds: probeKinds })
    const disks = dataMachines.map((name) => network.machine(name).pathOf(diskPath))
    const volumes = new VolumeWatch(new Map(disks.map((path, at) => [at + 1, path])))
    this.volumes = volumes
    const [s3Url, observe] = [() => `http://${proxyAddress}`, () => this.observe()]
    this.workload = new Workload({ volumes, socketPaths, hasDefaultLimits: true, s3Url, observe }, random)
    this.album = new Album(this.workload, random)
  }

  /** Everything ends with the test. The probes are not started. By default, the load leaves room for them and the eight servers. */
  static async start(random: SeededRandom, clientPauseMs = 1_500): Promise<FaultyMachines> {
    const network = await Network.create()
    onTestFinished(() => network.close())
    const cluster = await GuideCluster.start(network)
    const socketPath = await network.socketTo(proxyAddress)
    const socketPaths = new Map([[numbers.proxy, socketPath]])
    for (const name of dataMachines)
      socketPaths.set(numbers[name], await network.socketTo(`${addresses[name]}:12002`))
    // The timing of requests must not change what the caller draws.
    const machines = new FaultyMachines(network, cluster, socketPaths, new SeededRandom(random.seed))
    onTestFinished(() => machines.#close())
    await machines.#receiveAlerts()
    await machines.untilQuiet()
    await until(async () => (await machines.probes.send('PUT', 'first')) === '200', 'the proxy serves')
    const creator = new Probes({ socketPath, key: cluster.key, bucket, kinds: [] })
    const outcome = await creator.send('PUT', '')
    await creator.close()
    expect(outcome).toBe('200')
    await cluster.run('two', `backpack bucket allow ${bucket} '*' --write --file /var/lib/backpack`)
    for (const coordinator of socketPaths.keys())
      for (const timeoutMs of clientTimeoutsMs) {
        const client = { coordinator, bucket, timeoutMs }
        machines.#clients.push(
          machines.#sendInTurn(client, clientPauseMs),
          machines.#sendSteadily(client, clientPauseMs),
        )
      }
    return machines
  }

  observe(): number {
    const nowMs = performance.now()
    this.volumes.scan(nowMs)
    return nowMs
  }

  /** For the report of a violation: this lasted from `startMs` until now. */
  log(label: string, startMs: number): void {
    this.#faults.push({ label, startMs, endMs: this.observe() })
  }

  /** Empty if the machine knows both copies to be current. */
  async alarmsOfCopies(name: DataMachine): Promise<Alarm[]> {
    const query = `echo "user = $(cat /etc/backpack/access-key):$(cat /etc/backpack/secret-key)" |
      curl --config - --no-progress-meter --fail --max-time 20 http://127.0.0.1:12002/-/cluster`
    const { alarms } = JSON.parse(await this.cluster.run(name, query)) as Status
    return alarms.filter(({ code }) => unhealedCodes.test(code))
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

  /** Until both data machines are ready, and neither reports a copy that is down or outdated. */
  async untilCurrent(): Promise<void> {
    for (const name of dataMachines) {
      await this.untilReady(name)
      await this.#poll(`${name} reports two current copies`, async () => {
        expect(await this.alarmsOfCopies(name)).toEqual([])
      })
    }
  }

  /** Call it when both copies are current. Each disk must then have what was acknowledged before `beforeMs`, or a later version. */
  checkDisks(beforeMs: number): void {
    this.observe()
    const stored = groupByKey(this.volumes.replicas.filter(({ toMs }) => toMs === Infinity))
    for (const { key, writes, version, endMs } of this.workload.operations) {
      if (writes === undefined || version === undefined || endMs > beforeMs) continue
      for (const name of dataMachines)
        if (!stored.get(key)?.some((each) => each.node === numbers[name] && each.version >= version))
          this.workload.problems.push(`${name} is current at ${beforeMs} ms, but lacks ${key} of ${endMs} ms`)
    }
  }

  /** Until both data machines are ready, and report an empty queue. Only the alarm for the repeated kills may remain. */
  async untilQuiet(): Promise<void> {
    for (const name of dataMachines) await this.untilReady(name)
    for (const name of dataMachines)
      await this.#poll(`${name} reports no trouble`, async () => {
        const output = await this.cluster.run(name, 'backpack status --json --file /var/lib/backpack')
        const { alarms, queue, servers } = JSON.parse(output) as Status
        const others = alarms.filter(({ code }) => code !== 'CRASH_LOOP')
        const found = { alarms: others, tasks: queue.figures?.total, stores: servers.length }
        expect(found).toEqual({ alarms: [], tasks: 0, stores: dataMachines.length })
      })
  }

  /** Ends the load, reads everything, and checks the history. Each machine in `alone` is also read while the other one is off. */
  async verify(alone: readonly DataMachine[] = dataMachines): Promise<void> {
    this.#isOver = true
    await Promise.all([...this.#clients, this.probes.stop()])
    try {
      // This comes first, so that the history shows a lost write even if an alarm never ends.
      await this.album.readAll(patientClient('one'))
      await this.untilQuiet()
      await this.#poll('the check reports nothing but the repeated kills', async () => {
        const output = await this.cluster.follow('Checking the cluster', 'one').catch(String)
        expect(output).toMatch(/^$|failed:\n(WARNING: .* has crashed or was killed .*\n.*\n)+$/)
      })
      expect.soft(await checkAtRest(this.workload, this.volumes, bucket), 'objects that lack a part').toBe(0)
      for (const [at, name] of alone.entries()) {
        if (at > 0) {
          await this.cluster.boot(name)
          await this.untilCurrent()
        }
        await this.#readAlone(name)
      }
    } finally {
      this.checkHistory()
    }
  }

  async #readAlone(name: DataMachine): Promise<void> {
    await this.network.cutPower(otherThan(name))
    // The proxy drops a machine for a moment if ZooKeeper has to elect a leader.
    await atOnce(8, ['first', ...this.probes.acknowledged], async (photo) => {
      let outcome = ''
      const isAnswered = async () => /^(200|404|wrong)/.test((outcome = await this.probes.send('GET', photo)))
      await until(isAnswered, `${name} serves alone`)
      expect(outcome, `${photo} on ${name}`).toBe('200')
    })
    await this.album.readAll(patientClient(name))
  }

  /** A violation fails the test at its end. */
  checkHistory(): void {
    const { operations, problems, outcomes, completed } = this.workload
    const history = { operations, replicas: this.volumes.replicas, faults: this.#faults }
    const violations = [...problems, ...checkHistory(history), ...this.network.exited()]
    console.log({ completed, steps: operations.length, violations: violations.length, outcomes })
    onTestFailed(() => saveReport(this.#seed, { violations, history }))
    expect.soft(violations.length, violations.slice(0, 3).join('\n\n')).toBe(0)
    expect.soft(Object.keys(outcomes).filter((outcome) => / 40[03]/.test(outcome))).toEqual([])
  }

  async #sendInTurn(client: Client, clientPauseMs: number): Promise<void> {
    for (; !this.#isOver; await passed(clientPauseMs)) await this.workload.step(client)
  }

  /** Does not wait for responses, so that requests also begin in the middle of a failover. */
  async #sendSteadily(client: Client, clientPauseMs: number): Promise<void> {
    const steps: Promise<void>[] = []
    for (; !this.#isOver; await passed(clientPauseMs)) steps.push(this.album.step(client))
    await Promise.all(steps)
  }

  /** Each attempt starts a process, so they are far apart. */
  async #poll(what: string, check: () => Promise<void>): Promise<void> {
    await expect
      .poll(async () => this.network.exited().length > 0 || check().then(() => true), {
        message: what,
        interval: 500,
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
    await Promise.all([this.probes.close(), this.workload.close(), ...this.#clients])
    this.volumes.close()
  }
}

export function otherThan(name: DataMachine): DataMachine {
  return name === 'one' ? 'two' : 'one'
}

export function patientClient(name: DataMachine): Client {
  return { coordinator: numbers[name], bucket, timeoutMs: Math.max(...clientTimeoutsMs) }
}
