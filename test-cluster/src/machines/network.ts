// The machines of docs/machines/cluster.md and one for the application, on a switch. The switch has a namespace of its own, and nothing
// is connected to an interface of the host. This process reaches the application's machine through Unix sockets.
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { TemporaryDirectory } from '../servers/temporary-directory.js'
import { Machine } from './machine.js'

export const addresses = { one: '10.0.0.1', two: '10.0.0.2', three: '10.0.0.3', app: '10.0.0.10' }
export type MachineName = keyof typeof addresses

/** The packets from one machine to another. */
export interface Route {
  readonly from: MachineName
  readonly to: MachineName
  /** Only those to these TCP ports, such as `6379, 12011-12099`. Connections in the other direction then still work. */
  readonly ports?: string
  /** The sender gets a reset, and so notices at once. By default, it gets nothing. */
  readonly isRefused?: boolean
}

export class Network {
  readonly #directory = new TemporaryDirectory()
  readonly #machines = new Map<MachineName | 'switch', Machine>()
  #relays = 0
  #cuts = 0

  static async create(): Promise<Network> {
    const network = new Network()
    try {
      await network.#build()
    } catch (error) {
      await network.close()
      throw error
    }
    return network
  }

  machine(name: MachineName | 'switch'): Machine {
    const machine = this.#machines.get(name)
    if (machine === undefined) throw new Error(`There is no machine ${name}`)
    return machine
  }

  /** Pulls or plugs in its cable. */
  async setLink(name: MachineName, state: 'up' | 'down'): Promise<void> {
    await this.machine('switch').run(`ip link set dev ${name} ${state}`)
  }

  /** These packets are dropped until the returned function is called. Cuts may overlap. */
  async cut(routes: readonly Route[]): Promise<() => Promise<unknown>> {
    const heals = await Promise.all(routes.map((route) => this.#drop(route)))
    return () => Promise.all(heals.map((heal) => heal()))
  }

  /** The link goes down first, so that nobody sees a connection being closed. */
  async cutPower(name: MachineName): Promise<void> {
    await this.setLink(name, 'down')
    await this.machine(name).kill()
  }

  /** Returns a Unix socket whose connections go from the application's machine to `address`. */
  async socketTo(address: string): Promise<string> {
    const path = join(this.#directory.path, `relay-${this.#relays + 1}.sock`)
    await this.#relay(path, address, () => existsSync(path))
    return path
  }

  /** Returns the path of a Unix socket. Whoever listens on it gets the connections to this port of the application's machine. */
  async socketFrom(port: number): Promise<string> {
    const path = join(this.#directory.path, `port-${port}.sock`)
    await this.#relay(`${addresses.app}:${port}`, path, () => true)
    return path
  }

  exited(): string[] {
    return [...this.#machines.values()].flatMap((machine) => machine.exited())
  }

  async close(): Promise<void> {
    await Promise.all([...this.#machines.values()].map((machine) => machine.close()))
    this.#directory.remove()
  }

  async #build(): Promise<void> {
    const create = async (name: MachineName | 'switch') => {
      const machine = await Machine.create(name, join(this.#directory.path, name))
      this.#machines.set(name, machine)
      return machine
    }
    const center = await create('switch')
    await center.run('ip link add name switch up type bridge')
    for (const [name, address] of Object.entries(addresses) as [MachineName, string][]) {
      const machine = await create(name)
      await center.run(`ip link add name ${name} type veth peer name eth0 netns ${machine.pid}
        ip link set dev ${name} master switch up`)
      await machine.run(`ip address add ${address}/24 dev eth0; ip link set dev eth0 up`)
    }
  }

  async #drop({ from, to, ports, isRefused = false }: Route): Promise<() => Promise<unknown>> {
    // The switch sends no resets, and does not see what a machine sends to itself.
    const [place, family, hook] =
      isRefused || from === to ? [to, 'ip', 'input'] : (['switch', 'bridge', 'forward'] as const)
    const table = `${family} cut${++this.#cuts}`
    const action = isRefused ? 'tcp flags & rst == 0 reject with tcp reset' : 'drop'
    const toPorts = ports === undefined ? '' : `tcp dport { ${ports} }`
    await this.machine(place).run(`nft 'add table ${table}
      add chain ${table} cut { type filter hook ${hook} priority 0; }
      add rule ${table} cut ip saddr ${addresses[from]} ip daddr ${addresses[to]} ${toPorts} ${action}'`)
    // A reboot may have removed the table, and deleting a missing one fails.
    return () => this.machine(place).run(`nft 'add table ${table}; delete table ${table}'`)
  }

  async #relay(from: string, to: string, isReady: () => boolean): Promise<void> {
    const label = `relay-${++this.#relays}`
    const path = join(this.#directory.path, `${label}.cfg`)
    const timeouts = ['connect', 'client', 'server'].map((kind) => `timeout ${kind} 1h`)
    writeFileSync(path, ['listen relay', `bind ${from}`, ...timeouts, `server target ${to}`, ''].join('\n'))
    const relay = this.machine('app').start(label, ['haproxy', '-db', '-f', path])
    await relay.serves(label, () => Promise.resolve(isReady()))
  }
}
