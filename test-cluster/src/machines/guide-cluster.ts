// Sets up the cluster of docs/machines/cluster.md by running the blocks of that page. This file stands in for what the machines lack:
// the installation of packages, scp, systemd and service users.
import { cpSync, existsSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { findProgram, workspaceFolder } from '../cluster/workspace-programs.js'
import type { Machine } from './machine.js'
import { addresses, type MachineName, type Network } from './network.js'

export const dataMachines = ['one', 'two'] as const
export const clusterMachines = [...dataMachines, 'three'] as const
/** On the application's machine. */
export const proxyAddress = '127.0.0.1:12000'
export const alertPort = 8080

const enabledUnits = '/etc/systemd/system/enabled'
/** Stands in for the link /opt/backpack, and leads to a checkout. */
const installation = '/var/backpack'

/** What Debian's packages and the installation commands of deployment.md leave behind. All services but the proxy run as root. */
const installed = `
  printf '%s:x:0:0::/:/bin/sh\\n' root backpack > /etc/passwd
  echo haproxy:x:99:99::/:/bin/false >> /etc/passwd
  printf 'root:x:0:\\nhaproxy:x:99:\\n' > /etc/group
  echo 'flush ruleset' > /etc/nftables.conf
  for disk in /mnt/a /mnt/backup; do mkdir -p $disk; mount --bind $disk $disk; done
  mkdir -p /etc/zookeeper/conf
  printf 'bind 127.0.0.1 -::1\\nprotected-mode yes\\ndir /var/lib/redis\\n' > /etc/redis/redis.conf
  echo 'ExecStart=redis-server /etc/redis/redis.conf' > /etc/systemd/system/redis-server.service
  echo 'ExecStart=haproxy -db -f /etc/haproxy/haproxy.cfg' > /etc/systemd/system/haproxy.service
  cp docs/systemd/backpack.service /etc/systemd/system/
  cp docs/systemd/backpack.default /etc/default/backpack`

export class GuideCluster {
  readonly #network: Network

  private constructor(network: Network) {
    this.#network = network
  }

  /** Starts all services at the same time, and does not wait for them. It sets up neither backups nor the heartbeat. */
  static async start(network: Network): Promise<GuideCluster> {
    const cluster = new GuideCluster(network)
    for (const name of clusterMachines) {
      await GuideCluster.install(network, name)
      for (const heading of ['Names', 'The firewall', 'ZooKeeper']) await cluster.follow(heading, name)
    }
    await cluster.follow('Secrets', 'one')
    const secretsOf = (name: MachineName) => network.machine(name).pathOf('/etc/backpack')
    cpSync(secretsOf('one'), secretsOf('two'), { recursive: true })
    for (const name of dataMachines)
      for (const heading of ['Redis', 'Backpack']) await cluster.follow(heading, name)
    await Promise.all(clusterMachines.map((name) => cluster.boot(name)))
    await GuideCluster.startProxy(network)
    return cluster
  }

  /** Prepares a machine for follow(). */
  static async install(network: Network, name: MachineName): Promise<GuideCluster> {
    await network.machine(name).run(installed)
    await network.machine(name).run(`ln -sfT '${workspaceFolder()}' ${installation}`)
    return new GuideCluster(network)
  }

  /** Starts only the proxy. For other products, its health check can accept any response but a server error. */
  static async startProxy(network: Network, { acceptsAnyResponse = false } = {}): Promise<void> {
    const [cluster, app] = [await GuideCluster.install(network, 'app'), network.machine('app')]
    await cluster.follow('The proxy', 'app')
    if (acceptsAnyResponse)
      await app.run(
        `sed -i 's|GET /-/ready.*|GET /|; s|disable-on-404|expect status 200-499|' /etc/haproxy/haproxy.cfg`,
      )
    await cluster.boot('app')
  }

  get key(): { accessKey: string; secretKey: string } {
    const secret = (name: string) => read(this.#network.machine('one'), `/etc/backpack/${name}`).trim()
    return { accessKey: secret('access-key'), secretKey: secret('secret-key') }
  }

  /** Runs the block below a heading of the page. */
  follow(heading: string, name: MachineName): Promise<string> {
    const page = readFileSync(join(workspaceFolder(), 'docs/machines/cluster.md'), 'utf8')
    const block = new RegExp(`^## ${heading}\n[^]*?^\`\`\`sh\n([^]*?)^\`\`\``, 'm').exec(page)?.[1]
    if (block === undefined) throw new Error(`The guide has no block below the heading ${heading}`)
    const alertUrl = `http://${addresses.app}:${alertPort}`
    return this.run(name, block.replace(/https:\/\/\w+\.example\.com/, alertUrl))
  }

  /** Runs a script in which `backpack` is the built command. */
  run(name: MachineName, script: string): Promise<string> {
    return this.#network.machine(name).run(`
      alias apt-get=: scp=:
      sudo() { shift 2; "$@"; }
      systemctl() { shift; printf '%s\\n' "$@" | grep -v '^--' >> ${enabledUnits}; }
      backpack() { '${process.execPath}' '${installedProgram()}' "$@"; }
      ${script}`)
  }

  /** Connects the machine, and starts its enabled services. Unlike systemd, it never restarts one. */
  async boot(name: MachineName): Promise<void> {
    const machine = this.#network.machine(name)
    await this.#network.setLink(name, 'up')
    for (const unit of new Set(read(machine, enabledUnits).trim().split('\n'))) await startUnit(machine, unit)
  }
}

export async function startUnit(machine: Machine, name: string): Promise<void> {
  const unit = read(machine, `/etc/systemd/system/${name}.service`)
  const valuesOf = (key: string) =>
    [...unit.matchAll(new RegExp(`^${key}=[-+]?(.*)$`, 'gm'))].map(([, value = '']) => value)
  const files = valuesOf('EnvironmentFile').filter((path) => existsSync(machine.pathOf(path)))
  const settings = [...valuesOf('Environment'), ...files.map((path) => read(machine, path))].join('\n')
  const found = settings.replaceAll(/^#.*/gm, '').matchAll(/([A-Z_]+)=(?:"([^"]*)"|(\S*))/g)
  const env = Object.fromEntries([...found].map(([, key = '', quoted, plain = '']) => [key, quoted ?? plain]))
  const command = valuesOf('ExecStart')
    .join()
    .replace('/opt/zookeeper/lib/*', zooKeeperClassPath())
    .replace('/opt/backpack/node_modules/.bin/backpack', `'${installedProgram()}'`)
  for (const before of valuesOf('ExecStartPre')) await machine.run(before)
  if (valuesOf('Type').includes('oneshot')) await machine.run(command)
  else machine.start(name, ['sh', '-c', `exec ${command}`], env)
}

function zooKeeperClassPath(): string {
  const folder = process.env['BACKPACK_TEST_ZOOKEEPER_LIB']
  return folder ? `${folder}/*` : '/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar'
}

function installedProgram(): string {
  return join(installation, relative(workspaceFolder(), findProgram('backpack').path))
}

function read(machine: Machine, path: string): string {
  return readFileSync(machine.pathOf(path), 'utf8')
}
