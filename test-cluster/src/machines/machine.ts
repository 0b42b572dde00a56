// A simulated machine: namespaces with a network interface, a host name, and /etc, /var, /run and /mnt of their own. Needs root. The
// namespaces have no names, so they end with their processes, even if this process is killed.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { workspaceFolder } from '../cluster/workspace-programs.js'
import { runProgram } from '../servers/run-program.js'
import { ServerProcess } from '../servers/server-process.js'

/** These begin empty, whatever is installed on the host. */
const ownFolders = [
  '/etc/backpack',
  '/etc/cloud',
  '/etc/default',
  '/etc/haproxy',
  '/etc/redis',
  '/etc/systemd/system',
  '/etc/zookeeper',
  '/mnt',
  '/run',
  '/var/lib/backpack',
  '/var/lib/redis',
  '/var/lib/zookeeper',
]

const setUp = `
  hostname "$1"
  ip link set dev lo up
  for folder in etc var; do
    mkdir "$2/$folder-changes" "$2/$folder-work"
    mount -t overlay -o "lowerdir=/$folder,upperdir=$2/$folder-changes,workdir=$2/$folder-work" overlay "/$folder"
  done
  for folder in ${ownFolders.join(' ')}; do
    mkdir -p "$folder" "$2$folder"
    mount --bind "$2$folder" "$folder"
  done
  printf '127.0.0.1 localhost\\n127.0.1.1 %s\\n' "$1" > /etc/hosts
  echo isolated
  exec sleep infinity`

type Environment = Readonly<Record<string, string>>

export class Machine {
  readonly name: string
  readonly #directory: string
  /** Keeps the namespaces while the machine is off. */
  readonly #holder: ServerProcess
  readonly #processes = new Map<string, ServerProcess>()

  private constructor(name: string, directory: string, holder: ServerProcess) {
    this.name = name
    this.#directory = directory
    this.#holder = holder
  }

  /** Its files are kept in `directory`. It has only a loopback interface, and Debian's /etc/hosts. */
  static async create(name: string, directory: string): Promise<Machine> {
    mkdirSync(directory)
    const namespaces = ['--net', '--uts', '--mount', '--propagation', 'private']
    const holder = new ServerProcess('unshare', [...namespaces, 'sh', '-ec', setUp, 'sh', name, directory])
    await holder.printed(/^isolated$/m)
    return new Machine(name, directory, holder)
  }

  /** Of a process in its namespaces. */
  get pid(): number {
    // A command must never run in the namespaces of another process that has got this pid.
    if (!this.#holder.running) throw new Error(`The namespaces of ${this.name} have ended`)
    return this.#holder.pid
  }

  /** Where the host sees a file in one of the machine's own folders. */
  pathOf(path: string): string {
    return join(this.#directory, path)
  }

  /** Runs a shell script at the top of the workspace. Returns its output, and rejects if it fails. */
  async run(script: string): Promise<string> {
    const args = [...this.#entry(), 'sh', '-ec', script]
    const { exitCode, stdout, stderr } = await runProgram('nsenter', args, { env: environmentWith({}) })
    if (exitCode !== 0) throw new Error(`On ${this.name}, ${script} failed:\n${stderr}${stdout}`)
    return stdout
  }

  /** With BACKPACK_TEST_LOGS, its output is kept in that directory. */
  start(label: string, command: readonly string[], env: Environment = {}): ServerProcess {
    const logs = process.env['BACKPACK_TEST_LOGS']
    const started = new ServerProcess('nsenter', [...this.#entry(), ...command], {
      env: environmentWith(env),
      logPath: logs === undefined ? undefined : join(logs, `${this.name}-${label}.log`),
    })
    this.#processes.set(label, started)
    return started
  }

  /** Describes the processes that have ended by themselves. */
  exited(): string[] {
    return [...this.#processes].flatMap(([label, { running, output }]) =>
      running ? [] : `${label} on ${this.name} has exited:\n${output.slice(-2_000)}`,
    )
  }

  /** Sends SIGTERM to one process, and returns its exit code. */
  async terminate(label: string): Promise<number | null> {
    const started = this.#processes.get(label)
    if (started === undefined) throw new Error(`${label} does not run on ${this.name}`)
    started.kill('SIGTERM')
    await started.ended()
    this.#processes.delete(label)
    return started.exitCode
  }

  /** Pauses or resumes one of its processes, or all. Their children go on, so that they still end with this process. */
  setPaused(isPaused: boolean, only?: string): void {
    for (const [label, each] of this.#processes)
      if (label === (only ?? label)) each.kill(isPaused ? 'SIGSTOP' : 'SIGCONT')
  }

  /** Sends SIGKILL to one of its processes or to all, and to their children. */
  async kill(only?: string): Promise<void> {
    const labels = only === undefined ? [...this.#processes.keys()] : [only]
    const processes = labels.flatMap((label) => this.#processes.get(label) ?? [])
    for (const label of labels) this.#processes.delete(label)
    for (const { running, pid } of processes) if (running) process.kill(-pid, 'SIGKILL')
    await Promise.all(processes.map((each) => each.ended()))
  }

  async close(): Promise<void> {
    await this.kill()
    await this.#holder.stop()
  }

  #entry(): string[] {
    return [`--target=${this.pid}`, '--net', '--uts', '--mount', `--wd=${workspaceFolder()}`]
  }
}

function environmentWith(env: Environment): NodeJS.ProcessEnv {
  return {
    PATH: process.env['PATH'],
    BACKPACK_LIMIT_WARNINGS: process.env['BACKPACK_LIMIT_WARNINGS'],
    ...env,
  }
}
