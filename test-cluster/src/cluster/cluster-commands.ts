// Runs the commands that describe a cluster in ZooKeeper, with the arguments that admins give.
import { runProgram } from '../servers/run-program.js'
import { allSettled } from './all-settled.js'
import type { ResolvedOptions } from './cluster-options.js'
import { SharedCommandProcess } from './shared-command-process.js'
import { findProgram } from './workspace-programs.js'

export class ClusterCommands {
  readonly #zookeeper: () => string
  readonly #root: string
  readonly #options: ResolvedOptions
  readonly #shared: SharedCommandProcess | undefined

  /** `zookeeper` returns the addresses, which are known only when ZooKeeper has started. */
  constructor(zookeeper: () => string, root: string, options: ResolvedOptions) {
    this.#zookeeper = zookeeper
    this.#root = root
    this.#options = options
    this.#shared = options.commands === 'shared' ? new SharedCommandProcess(options.env) : undefined
  }

  /**
   * Runs a command of 2013, with ZooKeeper and root as first arguments. Returns its output, or rejects with it when the command
   * fails.
   */
  of2013(name: string, ...args: readonly string[]): Promise<string> {
    return this.#run(name, [this.#zookeeper(), this.#root, ...args])
  }

  /** As of2013(), for `backpack-cluster`. */
  admin(...args: readonly string[]): Promise<string> {
    return this.#run('backpack-cluster', [...args, '--zookeeper', this.#zookeeper(), '--root', this.#root])
  }

  async init(queueKey: string, redisServers: string): Promise<void> {
    await this.of2013('backpack-coordinator-init', queueKey, redisServers)
  }

  /** Adds all stores and shards, and enables the shards if the options say so. */
  async describe(
    stores: ReadonlyMap<number, { readonly url: string }>,
    shards: ReadonlyMap<string, readonly number[]>,
  ): Promise<void> {
    const options = this.#options
    options.onStep('backpack-coordinator-add-server, for each store')
    await allSettled([...stores].map(([id, { url }]) => this.addServer(id, url)))
    options.onStep('backpack-coordinator-add-shard, for each shard')
    await allSettled([...shards].map(([id, nodes]) => this.addShard(id, nodes)))
    if (options.shards !== 'enabled') return
    options.onStep('backpack-coordinator-enable-shard, for each shard')
    await allSettled([...shards].map(([id]) => this.enableShard(id)))
  }

  async addServer(id: number, url: string): Promise<void> {
    await this.of2013('backpack-coordinator-add-server', String(id), url)
  }

  /** The shard is read-only until it is enabled. */
  async addShard(id: string, nodes: readonly number[]): Promise<void> {
    await this.of2013('backpack-coordinator-add-shard', id, nodes.join(','), this.#options.shardCapacity)
  }

  async enableShard(id: string): Promise<void> {
    await this.of2013('backpack-coordinator-enable-shard', id)
  }

  async close(): Promise<void> {
    await this.#shared?.close()
  }

  async #run(name: string, args: readonly string[]): Promise<string> {
    const { env, signal } = this.#options
    const { path } = findProgram(name)
    const { exitCode, stdout, stderr } = await (this.#shared?.run(path, args) ??
      runProgram(process.execPath, [path, ...args], { env, signal }))
    if (exitCode !== 0)
      throw new Error(`${name} ${args.join(' ')} ended with ${exitCode}:\n${stderr}${stdout}`)
    return stdout
  }
}
