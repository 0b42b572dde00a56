// Draws the faults of a cluster of machines, and the commands of its owner. Within a burst, each fault begins before the previous one
// has ended, so the cluster never heals in between.
import { cpSync, existsSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { SeededRandom } from '../../../src/helpers/seeded-random.js'
import { until } from '../../../src/helpers/until.js'
import { clusterMachines, dataMachines, startUnit } from '../../../src/machines/guide-cluster.js'
import type { MachineName, Route } from '../../../src/machines/network.js'
import { passed } from '../../helpers/at-once.js'
import {
  bucket,
  type DataMachine,
  diskPath,
  type FaultyMachines,
  numbers,
  otherThan,
  patientClient,
} from './faulty-machines.js'
import { drawWeighted } from './run-history.js'

const faultWeights = {
  'cut the power': 8,
  'kill backpack': 12,
  'kill Redis': 4,
  'pause a machine': 6,
  'pause backpack': 10,
  'cut off a machine': 6,
  'split the data machines': 10,
  'drop the packets to the other machine': 6,
  'cut the link to the other store': 16,
  'cut the link to the other Redis': 4,
  'cut the links to ZooKeeper': 8,
  'cut the link to three': 5,
  'cut the power of three': 3,
}
/** One of these can begin a burst. Later, it might destroy the only copy of a write. */
const lossKinds = ['wipe the disk', 'roll back the disk', 'replace the machine'] as const

type LossKind = (typeof lossKinds)[number]
type Kind = keyof typeof faultWeights | LossKind
type Heal = () => unknown

interface Plan {
  /** Faults that stop processes do not overlap on one machine. */
  readonly claim?: MachineName
  readonly begin: () => Heal | Promise<Heal>
}

const failoverMs = 7_000
const dataDirectory = '/var/lib/backpack'
const snapshotPath = '/mnt/snapshot'
/** A version can be a little ahead of the clock. */
const rewindMarginMs = 250

export class MachineNemesis {
  /** How often each fault was injected, and each command had each exit code. */
  readonly counts: Record<string, number> = {}
  readonly #machines: FaultyMachines
  readonly #random: SeededRandom
  /** Those that are running, by name. */
  readonly #commands = new Map<string, Promise<unknown>>()

  constructor(machines: FaultyMachines, random: SeededRandom) {
    this.#machines = machines
    this.#random = random
  }

  /** Needs two current copies. Resolves when all faults have ended, with the period in which there was at least one. */
  async burst(count: number): Promise<{ fromMs: number; toMs: number }> {
    const [machines, random] = [this.#machines, this.#random]
    const active: { claim: Plan['claim']; end: () => Promise<void> }[] = []
    let fromMs = Infinity
    for (let done = 0; done < count;) {
      const [drawn = 'kill backpack'] = drawWeighted(faultWeights, random, 1)
      const kind = done === 0 && random.chance(0.4) ? random.pick(lossKinds) : drawn
      const name = random.pick(dataMachines)
      const { claim, begin } = this.#plan(kind, name)
      if (claim !== undefined && active.some((each) => each.claim === claim)) continue
      const startMs = machines.observe()
      const heal = await begin()
      const end = async () => {
        await heal()
        machines.log(`${claim ?? name}: ${kind}`, startMs)
      }
      fromMs = Math.min(fromMs, machines.observe())
      active.push({ claim, end })
      console.log(
        `${new Date().toISOString().slice(11, -1)} (${Math.round(startMs)} ms) ${claim ?? name}: ${kind}`,
      )
      this.#count(kind)
      done++
      await passed(random.between(0, 400))
      // Any earlier fault may stay, so some last long enough for sessions to expire.
      for (const kept = random.pick([1, 1, 1, 2, 2, 3]); active.length > kept;)
        await active.splice(random.between(0, active.length - 2), 1)[0]?.end()
      if (random.chance(0.25)) this.#startCommand()
      await passed(random.between(300, 1_500))
      if (random.chance(0.5)) await this.#awaitAnswers()
    }
    for (const { end } of active) await end()
    const toMs = machines.observe()
    await Promise.all(this.#commands.values())
    return { fromMs, toMs }
  }

  /** Gives the cluster the time to fail over, or to answer wrongly. With some faults, it rightly answers nothing. */
  async #awaitAnswers(): Promise<void> {
    const { workload } = this.#machines
    const [goal, endMs] = [workload.completed + 20, performance.now() + failoverMs]
    await until(() => workload.completed >= goal || performance.now() > endMs, 'the fault has lasted')
  }

  #plan(kind: Kind, name: DataMachine): Plan {
    const { network, cluster } = this.#machines
    const [machine, other] = [network.machine(name), otherThan(name)]
    // Silence takes seconds to notice, and most faults are shorter. A refusal makes the machines act on each.
    const isRefused = this.#random.chance(0.6)
    const cut = (...routes: Route[]): Plan => ({
      begin: () => network.cut(routes.map((route) => ({ ...route, isRefused }))),
    })
    const between = (to: MachineName): Route[] => [
      { from: name, to },
      { from: to, to: name },
    ]
    const powerCut = (claim: MachineName): Plan => ({
      claim,
      begin: () => network.cutPower(claim).then(() => () => cluster.boot(claim)),
    })
    const kill = (unit: string, meanwhile?: () => unknown): Plan => ({
      claim: name,
      async begin() {
        await machine.kill(unit)
        await meanwhile?.()
        return () => startUnit(machine, unit)
      },
    })
    const pause = (unit?: string): Plan => ({
      claim: name,
      begin() {
        machine.setPaused(true, unit)
        return () => machine.setPaused(false, unit)
      },
    })
    switch (kind) {
      case 'cut the power':
        return powerCut(name)
      case 'cut the power of three':
        return powerCut('three')
      case 'kill backpack':
        return kill('backpack', () => this.#takeSnapshot(name))
      case 'kill Redis':
        return kill('redis-server')
      case 'pause a machine':
        return pause()
      case 'pause backpack':
        return pause('backpack')
      case 'cut off a machine':
        // Clients still reach it, which is the harder case.
        return cut(...between(other), ...between('three'))
      case 'split the data machines':
        return cut(...between(other))
      case 'drop the packets to the other machine':
        return cut({ from: name, to: other })
      case 'cut the link to the other store':
        return cut({ from: name, to: other, ports: '12011-12099' })
      case 'cut the link to the other Redis':
        return cut({ from: name, to: other, ports: '6379' })
      case 'cut the links to ZooKeeper':
        return cut(...clusterMachines.map((to) => ({ from: name, to, ports: '2181' })))
      case 'cut the link to three':
        return cut(...between('three'))
      case 'wipe the disk':
      case 'roll back the disk':
      case 'replace the machine':
        return kill('backpack', () => this.#loseDisk(kind, name))
    }
  }

  #takeSnapshot(name: DataMachine): void {
    const machine = this.#machines.network.machine(name)
    if (!existsSync(machine.pathOf(snapshotPath)))
      cpSync(machine.pathOf(diskPath), machine.pathOf(snapshotPath), { recursive: true })
  }

  async #loseDisk(kind: LossKind, name: DataMachine): Promise<void> {
    const machines = this.#machines
    const [machine, other] = [machines.network.machine(name), otherThan(name)]
    // A slow moment can have made the other copy outdated since the cluster has healed. Then it cannot list.
    if ((await machines.workload.list(patientClient(other))) === undefined)
      return this.#count('a disk is spared')
    const [disk, snapshot] = [machine.pathOf(diskPath), machine.pathOf(snapshotPath)]
    // Without an earlier snapshot, the disk returns as a copy of itself.
    this.#takeSnapshot(name)
    if (kind === 'replace the machine') {
      await machines.cluster.run(other, `backpack machine remove ${name} --force --file ${dataDirectory}`)
      empty(machine.pathOf(dataDirectory))
      rmSync(machine.pathOf('/mnt/saved'), { recursive: true, force: true })
    }
    machines.volumes.forget(numbers[name], machines.observe())
    empty(disk)
    const isRolledBack = kind === 'roll back the disk'
    if (isRolledBack) cpSync(snapshot, disk, { recursive: true })
    rmSync(snapshot, { recursive: true, force: true })
    if (isRolledBack) return
    // The owner completes the replacement, but the next faults come while the new disk is being filled.
    await startUnit(machine, 'backpack')
    await machines.untilReady(name)
    if (kind !== 'replace the machine')
      await machines.cluster.run(
        name,
        `backpack disk replace ${diskPath} ${diskPath} --force --file ${dataDirectory}`,
      )
    await machine.kill('backpack')
  }

  /** Call it after the faults. A backup that has failed during one keeps its alarm until the owner has followed the printed remedy. */
  async repeatFailedBackups(): Promise<void> {
    for (const name of dataMachines) {
      const run = (command: string) => this.#machines.cluster.run(name, `backpack ${command} 2>&1 || true`)
      if (!(await run(`status --check --file ${dataDirectory}`)).includes(`of ${name} failed`)) continue
      const output = await run(`backup ${dataDirectory} /mnt/saved`)
      console.log(output)
      if (!output.includes('back up to a new target')) continue
      console.log(await run(`backup ${dataDirectory} /mnt/saved-anew`))
      console.log(await run(`backup ${dataDirectory} /mnt/saved --forget`))
    }
  }

  /** The faults go on meanwhile, so the command may fail. */
  #startCommand(): void {
    const name = this.#random.pick(dataMachines)
    const command = this.#random.pick(['rewind', 'rewind', 'backup', 'remove'] as const)
    if (this.#commands.has(command)) return
    const run = {
      rewind: () => this.#rewind(name),
      backup: () => this.#run(name, 'backup', `${dataDirectory} /mnt/saved --keep 1 --wait 0`),
      remove: async () => {
        if (await this.#run(name, 'machine remove', `${otherThan(name)} --file ${dataDirectory}`))
          this.#machines.workload.problems.push(`${name} has removed the other machine without --force`)
      },
    }
    const running = run[command]().then(() => this.#commands.delete(command))
    // A command that hangs stays, and fails the burst at its end.
    running.catch(() => undefined)
    this.#commands.set(command, running)
  }

  /** Overwrites a photo, and rewinds it. In the history, that is a write of the earlier value. */
  async #rewind(name: DataMachine): Promise<void> {
    const machines = this.#machines
    const upload = machines.album.takeUpload(Date.now() - 2 * rewindMarginMs)
    if (upload === undefined) return
    const { key, value, atMs } = upload
    await machines.workload.put(patientClient(name), key, 'none')
    const options = `--to ${new Date(atMs + rewindMarginMs).toISOString()} --delete-newer --yes`
    const startMs = machines.observe()
    const isDone = await this.#run(name, 'rewind', `${bucket}/${key} ${options} --file ${dataDirectory}`)
    const span = { coordinator: numbers[name], startMs, endMs: machines.observe() }
    machines.workload.operations.push({
      key,
      label: 'rewind',
      ...span,
      writes: value,
      isIndeterminate: !isDone,
    })
  }

  /** Returns whether the command has succeeded. */
  async #run(name: DataMachine, command: string, words: string): Promise<boolean> {
    const startMs = this.#machines.observe()
    const code = Number(await this.#machines.cluster.run(name, `backpack ${command} ${words} >&2 || echo $?`))
    this.#machines.log(`${name}: ${command} exits with ${code}`, startMs)
    this.#count(`${command} exits with ${code}`)
    return code === 0
  }

  #count(what: string): void {
    this.counts[what] = (this.counts[what] ?? 0) + 1
  }
}

/** The directory stays, because it may be a mount point. */
function empty(directory: string): void {
  for (const name of readdirSync(directory)) rmSync(join(directory, name), { recursive: true })
}
