// The steps of the cluster's model test: faults that last until a later step ends them, and the owner's commands in between.
import { type Machine, machinesOf, openTree, readCluster, treePaths } from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import type { CommandResult } from '@backpack/test-cluster/run-command'
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { cpSync, existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, vi } from 'vitest'
import { s3Client } from '../../start/s3-client.js'
import { clusterOutages, findWrongReadiness } from './cluster-outages.js'
import { type Bodies, ClusterPhotos, names, send } from './cluster-photos.js'
import { type DoubleFault, playDoubleFault } from './double-faults.js'
import { followRemedies, readAlarms } from './follow-remedies.js'
import { clusterSecret, key, MemberProcess, type Places } from './member-process.js'
import { fillSpool, type FreezableDisk, tryRequests } from './outages.js'
import { eventually, type FindFault } from './violation.js'

interface Fault {
  readonly machine: MemberProcess
  readonly label: string
  readonly end: () => unknown
}

type Choice = [weight: number, run: () => unknown]

const faultsMax = 3
const shardsMax = 3
/** Long enough for an alert, or for a machine to step back, with the shortened limits. */
const observedMs = 20_000
const healing = { interval: 1_000, timeout: 120_000 }
/** How `machine remove` says that changes are lost, and not merely that they may be. */
const namesLoss = /has changes that no other copy has/

export class ClusterOwner {
  readonly violations: string[] = []
  readonly photos = new ClusterPhotos((violation) => this.#report(violation))
  readonly #places: Places
  readonly #random: SeededRandom
  #machines: MemberProcess[] = []
  readonly #wiped = new Map<string, MemberProcess>()
  #faults: Fault[] = []
  /** The machines that have got an empty disk since the cluster last healed. */
  readonly #unfilled = new Set<MemberProcess>()
  /** The times to which the owner can rewind. */
  #marks: { readonly time: string; readonly bodies: Bodies }[] = []

  constructor(places: Places, random: SeededRandom) {
    this.#places = places
    this.#random = random
  }

  get #running(): MemberProcess[] {
    return this.#machines.filter(({ state }) => state === 'running')
  }

  /** Changes the faults, sends requests to every machine that runs, and may run a command. */
  async step(): Promise<void> {
    const random = this.#random
    const isAlone = this.#machines.length === 1
    await this.#choose([
      [isAlone ? 0 : 14, () => this.#addFault()],
      [this.#faults.length, () => this.#end(random.pick(this.#faults))],
      [this.#faults.length, () => this.heal()],
      [isAlone ? 10 : this.#machines.length < 3 ? 0.5 : 0, () => this.heal().then(() => this.join())],
    ])
    await this.#replaceWiped()
    await this.write()
    await this.#read()
    // Not after every step, because the next fault must also come before the cluster has noticed this one.
    if (random.chance(0.3)) await this.#checkRequests()
    if (random.chance(0.4)) return
    await this.#command(random.pick(this.#running))
    await this.#read()
  }

  async join(dataDisk?: FreezableDisk): Promise<void> {
    const place = this.#places.places.find(
      (each) => !this.#machines.some((machine) => machine.place === each),
    )!
    const machine = await MemberProcess.create(this.#places, place, dataDisk)
    const shards = this.#machines.length === 0 ? [] : [...(await this.#snapshot()).shards].slice(1)
    note(`${machine.name} joins`)
    await machine.start('--disk', machine.newDisk(), ...shards.flatMap(() => ['--grow', machine.newDisk()]))
    this.#machines.push(machine)
    this.#unfilled.add(machine)
  }

  async write(): Promise<void> {
    const random = this.#random
    const writes = names
      .filter(() => random.chance(0.5))
      .map(async (name) => {
        const machine = random.pick(this.#running)
        const kind = random.pick(['upload', 'upload', 'create', 'delete'] as const)
        note(`  ${machine.name}: ${await this.photos.write(machine.client, name, kind)}`)
      })
    await Promise.all(writes)
  }

  async checkStatus(): Promise<CommandResult[]> {
    const results: CommandResult[] = []
    for (const machine of this.#running) results.push(await machine.admin('status', '--check'))
    return results
  }

  /** For a healthy cluster. Clients keep using the other machine, and no alert may be sent. */
  async stopAsPlanned(): Promise<void> {
    const machine = this.#random.pick(this.#machines)
    note(`${machine.name} stops as planned`)
    await machine.stop('SIGTERM')
    await observe(() => findWrongReadiness(this.#running, this.#running))
    await machine.start()
    await this.heal()
    this.#places.monitor.requireNoAlert()
    await this.#places.monitor.requireAllClear()
  }

  /** For a healthy cluster of two machines, in which no other alarm can hide a missing one. */
  async playOutage(name: string): Promise<void> {
    const { monitor } = this.#places
    const sender = await this.#findSender()
    const follower = this.#machines.find((machine) => machine !== sender)!
    const [victim, other] = this.#random.chance(0.75) ? [follower, sender] : [sender, follower]
    note(`The outage ${name} begins on ${victim.name}, while ${sender.name} sends the alerts`)
    const scene = { sender, victim, other, disksOfVictim: await this.#disksOf(victim) }
    const { attempt, end, thaw, faultless } = await clusterOutages[name]!(scene)
    try {
      await eventually(async () => ((await attempt()) ? undefined : `Test: ${name} has no effect`))
      note(`Fails: ${await monitor.requireTold(attempt)}. Alerts: ${monitor.unresolved.join()}`)
      if (faultless) await eventually(() => findWrongReadiness(this.#running, [faultless]))
      else await observe(() => findWrongReadiness(this.#running, []))
    } finally {
      await thaw?.()
    }
    note('The outage ends')
    await end()
    // A proxy sends no request to a machine that is not ready, so it must return without one.
    for (const machine of this.#machines)
      await eventually(async () =>
        (await machine.isReady()) ? undefined : `Readiness: ${machine.name} does not return`,
      )
    await monitor.requireAllClear(attempt)
  }

  /** Ends all faults. The cluster must then recover without its owner. */
  async heal(): Promise<void> {
    for (const fault of this.#faults) await this.#end(fault)
    await expect.poll(() => this.#replaceWiped(), healing).toBe(0)
    for (const machine of this.#machines) {
      const unhealed = async () =>
        (await readAlarms(machine)).filter(({ code }) => /^(COPY_OUTDATED|NODE_)/.test(code))
      await expect.poll(unhealed, healing).toEqual([])
      await expect.poll(() => this.photos.check(machine.client, machine.name), healing).toBe(true)
    }
    this.photos.mayBeStale = false
    this.#unfilled.clear()
    note('The cluster has healed')
  }

  /** The machines that are off stay off, and the other faults end. The printed remedies must make the rest serve. */
  async serveWithoutStopped(): Promise<void> {
    for (const fault of this.#faults) if (fault.machine.state !== 'off') await this.#end(fault)
    const machine = this.#running.find((each) => !this.#unfilled.has(each))
    if (machine === undefined) return
    const onDone = (command: string) => {
      note(`${machine.name}: backpack ${command}, as advised`)
      this.photos.mayBeStale ||= command.startsWith('machine promote')
    }
    const findFault = async () =>
      (await this.photos.check(machine.client, machine.name))
        ? tryRequests(machine)
        : `${machine.name} fails reads`
    await followRemedies(machine, findFault, { onDone })
    await this.write()
  }

  /** For a healthy cluster. */
  async playDoubleFault(fault: DoubleFault): Promise<void> {
    const shardCount = (await this.#snapshot()).shards.size
    const all = await Promise.all(
      this.#machines.map(async (machine) => ({ machine, disks: await this.#disksOf(machine) })),
    )
    const { machine: server, disks } = this.#random.pick(
      all.filter((each) => each.disks.length >= shardCount),
    )
    const others = all.filter(({ machine }) => machine !== server)
    const start = async (machine: MemberProcess, paths: string[] = []) => {
      if (machine.state === 'off') await machine.start(...paths.flatMap((path) => ['--disk', path]))
    }
    const setting = {
      server,
      disks,
      otherDisks: others.flatMap((other) => other.disks),
      note,
      stop: () => server.stop('SIGTERM'),
      start: (paths: string[]) => start(server, paths),
      removeOthers: () => Promise.all(others.map(({ machine }) => machine.stop('SIGKILL'))),
      returnOthers: () => Promise.all(others.map(({ machine }) => start(machine))).then(() => []),
    }
    await playDoubleFault(setting, fault)
    await this.heal()
  }

  /** Every machine must end with every photo on its own disks. */
  async finish(): Promise<void> {
    await this.heal()
    await this.#read()
    for (const machine of this.#machines) await expect.poll(() => this.#backUp(machine), healing).toBe(0)
  }

  /** What the machines have printed since their last start. */
  describe(): string {
    return this.#machines.map(({ name, output }) => `${name}:\n${output.slice(-6_000)}`).join('\n')
  }

  /** Whichever faults overlap, requests must succeed, or the owner must be told. */
  async #checkRequests(): Promise<void> {
    const { monitor } = this.#places
    const running = this.#running
    const failure = await monitor.requireTold(async () =>
      (await Promise.all(running.map(tryRequests))).find(Boolean),
    )
    if (failure !== undefined) note(`Fails: ${failure}. Alerts: ${monitor.unresolved.join()}`)
    const faulty = [...this.#faults.map(({ machine }) => machine), ...this.#wiped.values()]
    const faultless = running.filter((machine) => machine.cuts.size === 0 && !faulty.includes(machine))
    await eventually(() => findWrongReadiness(running, faultless))
  }

  async #findSender(): Promise<MemberProcess> {
    await using tree = await this.#openTree()
    const find = async () => {
      const holder = (await tree.get(treePaths.alertSender))?.data.toString()
      return this.#machines.find(({ pid }) => holder?.endsWith(`:${pid}`))
    }
    return await vi.waitUntil(find, healing)
  }

  async #read(): Promise<void> {
    await Promise.all(this.#running.map(({ client, name }) => this.photos.check(client, name)))
    const nowMs = Date.now()
    this.#marks.push({ time: new Date(nowMs + 1).toISOString(), bodies: this.photos.bodies })
    // No write may share its millisecond with the mark.
    await expect.poll(Date.now).toBeGreaterThan(nowMs + 2)
  }

  /** The new fault begins before an earlier one ends, so nothing is copied in between. */
  async #addFault(): Promise<void> {
    const random = this.#random
    const machine = random.pick(this.#running)
    const other = random.pick(this.#machines.filter((each) => each !== machine))
    const partition = random.pick(['refused', 'refused', 'refused', 'requests lost', 'answers lost'] as const)
    const begin = async (label: string, harm: () => unknown, end: () => unknown = () => machine.start()) => {
      note(`Begins: ${machine.name} ${label}`)
      await harm()
      this.#faults.push({ machine, label, end })
    }
    const cut = (to: string, back?: MemberProcess) => () => {
      const set = (state: typeof partition | 'none') => () => {
        machine.setLink(to, state)
        back?.setLink(machine.name, state)
      }
      return begin(
        `${back ? 'is split from' : 'cannot reach'} ${to} (${partition})`,
        set(partition),
        set('none'),
      )
    }
    await this.#choose([
      [6, () => begin('is dead', () => Promise.all([machine.stop('SIGKILL'), machine.place.redis.kill()]))],
      [2, () => begin('is stopped', () => machine.stop('SIGTERM').then(() => this.#takeSnapshots(machine)))],
      [3, () => begin('is killed', () => machine.stop('SIGKILL').then(() => this.#loseDisk(machine)))],
      [
        1,
        () =>
          begin(
            'is paused',
            () => machine.setPaused(true),
            () => machine.setPaused(false),
          ),
      ],
      [2, cut(other.name)],
      [2, cut(other.name, other)],
      [1, cut('ZooKeeper')],
      [1, () => begin('has a full spool', () => undefined, fillSpool(machine))],
    ])
    const kept = random.between(1, faultsMax)
    while (this.#faults.length > kept || this.#running.length === 0) await this.#end(this.#faults[0]!)
  }

  async #end(fault: Fault): Promise<void> {
    note(`Ends: ${fault.machine.name} ${fault.label}`)
    this.#faults = this.#faults.filter((each) => each !== fault)
    await fault.end()
  }

  async #takeSnapshots(machine: MemberProcess): Promise<void> {
    for (const disk of await this.#disksOf(machine))
      if (!existsSync(`${disk}-snapshot`) && !this.#wiped.has(disk))
        cpSync(disk, `${disk}-snapshot`, { recursive: true })
  }

  /** Only if another machine lists without it, and so claims to have every write. */
  async #loseDisk(machine: MemberProcess): Promise<void> {
    const [disk, [other]] = [this.#random.pick(await this.#disksOf(machine)), this.#running]
    if (other === undefined || this.photos.mayBeStale || (await send(other.client, '/photos')).status !== 200)
      return this.#takeSnapshots(machine)
    const isRolledBack = existsSync(`${disk}-snapshot`)
    note(`${disk} of ${machine.name} is ${isRolledBack ? 'rolled back' : 'wiped'}`)
    rmSync(disk, { recursive: true })
    if (isRolledBack) renameSync(`${disk}-snapshot`, disk)
    else {
      mkdirSync(disk)
      this.#wiped.set(disk, machine)
      this.#unfilled.add(machine)
    }
  }

  /** An empty disk counts as not mounted until the owner replaces it. Returns how many are left, because the command has refused. */
  async #replaceWiped(): Promise<number> {
    for (const [disk, machine] of this.#wiped) {
      const isGone = !this.#machines.includes(machine) || !(await this.#disksOf(machine)).includes(disk)
      if (
        isGone ||
        (machine.state === 'running' && (await run(machine, 'disk', 'replace', disk, disk)).code === 0)
      )
        this.#wiped.delete(disk)
    }
    return this.#wiped.size
  }

  async #command(machine: MemberProcess): Promise<void> {
    const others = this.#machines.filter((each) => each !== machine)
    const disks = await this.#disksOf(machine)
    // These wait for copies, which a fault can hold up for as long as it lasts.
    const whenWhole = this.#faults.length === 0 ? 4 : 0
    const removable = others.filter(({ state }) => state === 'off' || whenWhole > 0)
    const isWaiting = (await send(machine.client, '/photos')).status !== 200
    await this.#choose([
      [isWaiting ? 6 : 1, () => this.#promote(machine)],
      [4, () => this.#rewind(machine)],
      [2, () => this.#backUp(machine)],
      [removable.length > 0 ? 3 : 0, () => this.#remove(machine, this.#random.pick(removable))],
      [disks.length < shardsMax ? 1 + whenWhole : 0, () => run(machine, 'grow', machine.newDisk())],
      [whenWhole, () => run(machine, 'disk', 'replace', this.#random.pick(disks), machine.newDisk())],
    ])
  }

  /** Answers may be stale until the cluster has healed. By then, every acknowledged write must have been merged. */
  async #promote(machine: MemberProcess): Promise<void> {
    const { code } = await run(machine, 'machine', 'promote', '--yes', '--force')
    if (code !== 0) return
    this.photos.mayBeStale = true
    await this.write()
  }

  async #rewind(machine: MemberProcess): Promise<void> {
    const { time, bodies } = this.#random.pick(this.#marks.slice(-5))
    const deletesNewer = this.#random.chance(0.5)
    const options = ['--to', time, '--yes', ...(deletesNewer ? ['--delete-newer'] : [])]
    const { code, output } = await run(machine, 'rewind', 'photos', ...options)
    if (code !== 1 || output.includes('unfinished'))
      this.photos.rewind(bodies, { isDone: code === 0, deletesNewer })
  }

  /** A backup that claims success must restore every photo, also after a promotion. Returns the exit code. */
  async #backUp(machine: MemberProcess): Promise<number | null> {
    const target = join(machine.root, 'backup')
    const { code } = await run(machine, 'backup', machine.directory, target, '--wait', '0')
    if (code !== 0) return code
    const directory = join(temporaryDirectory(), 'restored')
    expect(await runHosted('backpack', ['restore', target, directory])).toMatchObject({ code: 0 })
    const { build } = this.#places
    const { url, error } = await build.order({
      start: { directory, accessKey: key.accessKeyId, secretKey: key.secretAccessKey },
    })
    expect(error).toBeUndefined()
    const { mayBeStale } = this.photos
    this.photos.mayBeStale = false
    if (!(await this.photos.check(s3Client(url!, key), `The backup of ${machine.name}`)))
      this.#report(`The restored backup of ${machine.name} fails requests`)
    this.photos.mayBeStale = mayBeStale
    await build.order({ stop: true })
    return code
  }

  /** Nothing may be lost unless the command says so. The removed machine must then show the way to its photos. */
  async #remove(machine: MemberProcess, other: MemberProcess): Promise<void> {
    const force = this.#random.chance(0.7) ? ['--force'] : []
    const { code, output } = await run(
      machine,
      'machine',
      'remove',
      (await this.#recordOf(other)).id,
      ...force,
    )
    if (code !== 0) return
    await other.stop('SIGKILL')
    this.#machines = this.#machines.filter((each) => each !== other)
    this.#faults = this.#faults.filter((fault) => fault.machine !== other)
    for (const each of this.#machines) each.setLink(other.name, 'none')
    await other.place.redis.restartEmpty()
    const isLeft = (body: string | null) => body === null || this.#machines.some((each) => each.holds(body))
    const lost = [...this.photos.bodies].flatMap(([name, bodies]) => (bodies.some(isLeft) ? [] : name))
    const isAccepted = force.length > 0 && namesLoss.test(output)
    if (lost.length > 0) {
      const fact = `${other.name} has the only copy of ${lost.join(', ')}`
      if (!isAccepted) this.#report(`${fact}, but its removal names no loss: ${output}`)
      const { stderr } = await other.tryStart()
      if (!stderr.includes('backpack export') || stderr.includes('empty disks'))
        this.#report(`${fact}, but its start advises: ${stderr}`)
    }
    if (!isAccepted && lost.length === 0) return
    this.photos.acceptLoss()
    this.#marks = []
  }

  #openTree() {
    return openTree({ zookeeper: this.#places.zookeeper, root: '/backpack' }, { clusterSecret })
  }

  async #snapshot() {
    await using tree = await this.#openTree()
    return await readCluster(tree)
  }

  async #recordOf({ root }: MemberProcess): Promise<Machine> {
    const machines = machinesOf(await this.#snapshot())
    return machines.find(({ nodes }) => nodes.some(({ machine }) => machine?.directory.startsWith(root)))!
  }

  async #disksOf(machine: MemberProcess): Promise<string[]> {
    return (await this.#recordOf(machine)).nodes.map((node) => node.machine!.directory)
  }

  #choose(choices: readonly Choice[]): unknown {
    let draw = this.#random.next() * choices.reduce((sum, [weight]) => sum + weight, 0)
    return choices.find(([weight]) => (draw -= weight) < 0)?.[1]()
  }

  #report(violation: string): void {
    if (this.violations.includes(violation)) return
    note(`VIOLATION: ${violation}`)
    this.violations.push(violation)
  }
}

/** Keeps checking for a while, because a machine may do the wrong thing only after it has noticed its fault. */
async function observe(findFault: FindFault): Promise<void> {
  const untilMs = performance.now() + observedMs
  await eventually(
    async () =>
      (await findFault()) ?? (performance.now() < untilMs ? 'Test: too little patience' : undefined),
  )
}

async function run(machine: MemberProcess, ...words: string[]) {
  const { code, stdout, stderr } = await machine.admin(...words)
  note(`${machine.name}: backpack ${words.join(' ')} exits with ${code} ${stderr.trim()}`)
  return { code, output: stdout + stderr }
}

/** A test that fails shows these lines. */
function note(line: string): void {
  console.log(`${new Date().toISOString().slice(11, -1)} ${line}`)
}
