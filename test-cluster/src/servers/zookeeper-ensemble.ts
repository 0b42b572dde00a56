// One or three real ZooKeeper servers, as plain Java processes with their own directories.
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { freePort } from './free-port.js'
import { ServerProcess } from './server-process.js'
import { TemporaryDirectory } from './temporary-directory.js'

const jars = ['/usr/share/java/zookeeper.jar', '/usr/share/java/slf4j-nop.jar']
const tickMs = 500

export interface ZooKeeperOptions {
  readonly servers?: 1 | 3
  /** Where its own directory is made. Default: the system's directory for temporary files. */
  readonly parentDirectory?: string
  /** More lines for zoo.cfg. */
  readonly settings?: readonly string[]
  /** The file for the output of a server. */
  readonly logPathOf?: (id: number) => string | undefined
}

interface Member {
  readonly id: number
  readonly port: number
  readonly quorumPort: number
  readonly electionPort: number
}

export class ZooKeeperEnsemble {
  readonly #members: readonly Member[]
  readonly #directory: TemporaryDirectory
  readonly #logPathOf: (id: number) => string | undefined
  readonly #settings: readonly string[]
  readonly #processes = new Map<number, ServerProcess>()

  private constructor(
    members: readonly Member[],
    { parentDirectory, logPathOf, settings = [] }: ZooKeeperOptions,
  ) {
    this.#settings = settings
    this.#members = members
    this.#directory = new TemporaryDirectory({ parent: parentDirectory })
    this.#logPathOf = logPathOf ?? (() => undefined)
  }

  /** Resolves when it serves. */
  static async start(options: ZooKeeperOptions = {}): Promise<ZooKeeperEnsemble> {
    const { servers = 1 } = options
    const members: Member[] = []
    for (let id = 1; id <= servers; id++) {
      members.push({
        id,
        port: await freePort(),
        quorumPort: await freePort(),
        electionPort: await freePort(),
      })
    }
    const ensemble = new ZooKeeperEnsemble(members, options)
    try {
      await ensemble.restartAll()
    } catch (error) {
      await ensemble.close()
      throw error
    }
    return ensemble
  }

  /** `host:port,host:port`, as clients take it. */
  get connectString(): string {
    return this.#members.map(({ port }) => `127.0.0.1:${port}`).join(',')
  }

  /** Ids of its servers, from 1. */
  get ids(): readonly number[] {
    return this.#members.map(({ id }) => id)
  }

  addressOf(id: number): string {
    return `127.0.0.1:${this.#memberOf(id).port}`
  }

  pidOf(id: number): number {
    return this.#processes.get(id)?.pid ?? 0
  }

  isRunning(id: number): boolean {
    return this.#processes.get(id)?.running === true
  }

  /** The id of the current leader. Undefined if there is none. A single server is its own leader. */
  async leader(): Promise<number | undefined> {
    for (const { id, port } of this.#members) {
      const mode = await queryMode(port)
      if (mode === 'leader' || mode === 'standalone') return id
    }
    return undefined
  }

  /** Sends SIGKILL to one server. */
  async kill(id: number): Promise<void> {
    const server = this.#processes.get(id)
    server?.kill('SIGKILL')
    await server?.ended()
  }

  /** Kills a server and removes its data. It can be started again. */
  async loseData(id: number): Promise<void> {
    await this.kill(id)
    rmSync(this.#dataOf(id), { recursive: true, force: true })
  }

  /** Copies the data of a server, as a backup of its machine would. Returns a function that restarts the server with that copy. */
  backUp(id: number): () => Promise<void> {
    const copy = mkdtempSync(`${this.#dataOf(id)}-`)
    cpSync(this.#dataOf(id), copy, { recursive: true })
    return async () => {
      await this.loseData(id)
      cpSync(copy, this.#dataOf(id), { recursive: true })
      await this.restart(id)
    }
  }

  async killAll(): Promise<void> {
    await Promise.all(this.ids.map((id) => this.kill(id)))
  }

  /**
   * Starts a server again. Kills it first if it runs. Resolves when it serves. One of three servers only serves together with
   * another one.
   */
  async restart(id: number): Promise<void> {
    await this.kill(id)
    this.#launch(id)
    await this.#serving(id)
  }

  async restartAll(): Promise<void> {
    await this.killAll()
    for (const id of this.ids) this.#launch(id)
    for (const id of this.ids) await this.#serving(id)
  }

  async close(): Promise<void> {
    await this.killAll()
    this.#directory.remove()
  }

  #dataOf(id: number): string {
    return join(this.#directory.path, `server-${id}`)
  }

  #launch(id: number): void {
    const member = this.#memberOf(id)
    const dataDirectory = this.#dataOf(id)
    const configPath = join(this.#directory.path, `server-${id}.cfg`)
    mkdirSync(dataDirectory, { recursive: true })
    writeFileSync(join(dataDirectory, 'myid'), String(id))
    writeFileSync(configPath, this.#describe(member, dataDirectory))
    // Perf data is off, because a killed server would leave its file in the system's directory for temporary files.
    const flags = ['-Xms8m', '-Xmx128m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData']
    const args = [...flags, '-cp', jars.join(':')]
    const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain'
    const server = new ServerProcess('java', [...args, main, configPath], { logPath: this.#logPathOf(id) })
    this.#processes.set(id, server)
  }

  #describe({ port }: Member, dataDirectory: string): string {
    const lines = [
      `tickTime=${tickMs}`,
      'minSessionTimeout=1000',
      'initLimit=20',
      'syncLimit=10',
      `dataDir=${dataDirectory}`,
      `clientPort=${port}`,
      'clientPortAddress=127.0.0.1',
      'maxClientCnxns=0',
      'admin.enableServer=false',
      '4lw.commands.whitelist=*',
      ...this.#settings,
    ]
    if (this.#members.length > 1) {
      for (const { id, quorumPort, electionPort } of this.#members) {
        lines.push(`server.${id}=127.0.0.1:${quorumPort}:${electionPort}`)
      }
    }
    return `${lines.join('\n')}\n`
  }

  async #serving(id: number): Promise<void> {
    const { port } = this.#memberOf(id)
    const responses = async () => (await queryMode(port)) !== undefined
    await this.#processes.get(id)?.serves(`ZooKeeper ${id}`, responses)
  }

  #memberOf(id: number): Member {
    const member = this.#members.find((each) => each.id === id)
    if (member === undefined) throw new TypeError(`There is no server ${id}`)
    return member
  }
}

/** The mode that `srvr` reports: leader, follower or standalone. Undefined while the server does not serve. */
function queryMode(port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    let text = ''
    const socket = connect(port, '127.0.0.1', () => socket.write('srvr'))
    socket.setTimeout(2_000, () => socket.destroy())
    socket.on('data', (data) => {
      text += data.toString()
    })
    socket.on('error', () => resolve(undefined))
    socket.on('close', () => resolve(/^Mode: (\w+)/m.exec(text)?.[1]))
  })
}
