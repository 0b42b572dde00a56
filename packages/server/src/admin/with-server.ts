// The one way in which a command reaches a server, running or stopped, or a cluster. Each part is opened when the command first asks for
// it, so that a command loads and starts no more than it needs.
import {
  closeAll,
  type Closer,
  type ClusterSnapshot,
  type ClusterTree,
  type ClusterWatch,
  openTree,
  readCheckpoint,
  readCluster,
  readMemberFile,
  refuseOtherProtocols,
  type TreeAddress,
  watchCluster,
} from '@backpack/cluster-model'
import { CliError } from '@backpack/command-line'
import type { CoordinatorOptions, Core } from '@backpack/coordinator/core'
import { protocolNumber } from '@backpack/protocol'
import { existsSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { dataFiles } from '../directory/data-directory.js'
import { openServerTree } from '../directory/server-tree.js'
import type { OpenServer } from '../start/open-server.js'
import { clusterAddress, type CoreArguments, loginSecretOf } from './cluster-options.js'
import type { QueueAccess } from './queue-access.js'

/** No client is waiting, so a slow store times out later than in a daemon. */
const commandLimits = {
  connectMs: 10_000,
  probeAnswerMs: 20_000,
  statsAnswerMs: 10_000,
  readSilenceMsMax: 20_000,
}

export interface ServerArguments extends CoreArguments {
  /** Each of these two hides the progress of opening a stopped server. */
  readonly json?: boolean
  readonly quiet?: boolean
}

export interface ServerOptions extends Pick<CoordinatorOptions, 'spoolDirectory' | 'limits'> {
  /** Ends the wait for a stopped server's directory and stores. */
  readonly signal?: AbortSignal | undefined
}

/** Calls `work`, and afterwards closes all that it has opened. Throws CliError if the file of the configuration does not exist. */
export async function withServer<Result>(
  args: ServerArguments,
  work: (server: Server) => Promise<Result>,
  options: ServerOptions = {},
): Promise<Result> {
  const address = clusterAddress(args)
  if ('file' in address && !existsSync(address.file)) {
    throw new CliError(`${address.file} does not exist.`, {
      advice: '`backpack start <directory>` creates it. Give that directory with --file.',
    })
  }
  const checkMembership = 'file' in address ? await membershipCheckOf(address.file) : undefined
  const tree = await ('file' in address
    ? openServerTree(address.file)
    : openTree(address, { clusterSecret: (await loginSecretOf(args))?.revealAll() }))
  const closers: Closer[] = [() => tree.close()]
  try {
    await checkMembership?.(tree)
    return await work(new Server({ args, options, address, tree, closers }))
  } finally {
    await closeAll(closers)
  }
}

/**
 * A command must not change another cluster that has taken the place of the member's own, or an older state of its own. Call it before the
 * tree is opened. Undefined for a server.
 */
async function membershipCheckOf(file: string): Promise<((tree: ClusterTree) => Promise<void>) | undefined> {
  const member = readMemberFile(file)
  if (member === undefined) return undefined
  const directory = dirname(file)
  if (member.cluster === undefined)
    throw new CliError(`The machine of ${directory} has not joined its cluster yet.`, {
      advice: 'Run `backpack start` first.',
    })
  const { refuseOlderTree } = await import('../member/check-restored.js')
  const { checkCluster, readModelIfAny } = await import('../member/check-member.js')
  const checkpoint = await readCheckpoint(directory, member.machine)
  return async (tree) => {
    await refuseOlderTree(tree, { ...member, directory }, checkpoint)
    await checkCluster(await readModelIfAny(tree), { ...member, directory, member })
  }
}

export function readConfiguration(args: ServerArguments): Promise<ClusterSnapshot> {
  return withServer(args, ({ tree }) => readCluster(tree))
}

interface ServerContext {
  readonly args: ServerArguments
  readonly options: ServerOptions
  readonly address: TreeAddress
  readonly tree: ClusterTree
  readonly closers: Closer[]
}

export class Server {
  readonly tree: ClusterTree
  readonly address: TreeAddress
  readonly #context: ServerContext
  #watch: Promise<ClusterWatch> | undefined
  #opened: Promise<OpenServer | undefined> | undefined
  #core: Promise<Core> | undefined
  #measures = false
  #queue: QueueAccess | undefined

  constructor(context: ServerContext) {
    this.tree = context.tree
    this.address = context.address
    this.#context = context
  }

  /** Throws MODEL_MISSING if the cluster is not initialised. */
  watch(): Promise<ClusterWatch> {
    this.#watch ??= watchCluster(this.tree, { mustExist: true }).then((watch) => this.#closeLater(watch))
    return this.#watch
  }

  /** For a command that queries the daemons. A single one with another protocol number has an alarm instead. Throws PROTOCOL_MISMATCH. */
  async refuseOtherProtocol(): Promise<void> {
    const { daemons } = (await this.watch()).snapshot
    if (!daemons.some(({ protocol }) => protocol === protocolNumber))
      await refuseOtherProtocols(this.tree, { waitMs: 0 })
  }

  /** The data directory, as the user gave it, if this is a server that is not running. */
  async stoppedDirectory(): Promise<string | undefined> {
    const { address } = this
    if (!('file' in address) || basename(address.file) !== dataFiles.model) return undefined
    const { snapshot } = await this.watch()
    const isServer = snapshot.setup === 'server' && (snapshot.queue?.servers.length ?? 0) === 0
    const isRunning = snapshot.daemons.some(({ kind }) => kind === 'coordinator')
    return isServer && !isRunning ? dirname(address.file) : undefined
  }

  /**
   * Runs the stores, queue and replicator of a stopped server in this process. Returns undefined for a cluster and for a server that is
   * running. Throws like openStopped().
   */
  openIfStopped(): Promise<OpenServer | undefined> {
    this.#opened ??= this.#openIfStopped()
    return this.#opened
  }

  /** For work on the stores, as a coordinator does it. A running server queues the copies that the command cannot make. */
  core(): Promise<Core> {
    this.#core ??= this.#openCore().then(async (core) => {
      // Not only an import stores photos: any read can fetch one from an origin.
      const { measureLikeServer } = await import('./measure-like-server.js')
      this.#measures = await measureLikeServer(core, this.#context.closers)
      return core
    })
    return this.#core
  }

  /** After core(): whether it measures the images that it stores. */
  get measures(): boolean {
    return this.#measures
  }

  /** Throws like openQueueAccess(). A later call then tries again. */
  async queue(): Promise<QueueAccess> {
    const { openQueueAccess } = await import('./queue-access.js')
    this.#queue ??= this.#closeLater(await openQueueAccess(await this.watch(), this.#context.args))
    return this.#queue
  }

  get #coreOptions(): Pick<CoordinatorOptions, 'spoolDirectory' | 'limits'> {
    const { spoolDirectory, limits } = this.#context.options
    return { spoolDirectory, limits: { ...commandLimits, ...limits } }
  }

  async #openIfStopped(): Promise<OpenServer | undefined> {
    // Throws for a cluster that is not initialised.
    await this.watch()
    if ((await this.stoppedDirectory()) === undefined) return undefined
    const { args, options } = this.#context
    const { openStopped } = await import('./stopped-server.js')
    const opened = await openStopped(() => this.stoppedDirectory(), {
      ...this.#coreOptions,
      signal: options.signal,
      showsProgress: args.json !== true && args.quiet !== true,
    })
    return opened && this.#closeLater(opened)
  }

  async #openCore(): Promise<Core> {
    const opened = await this.openIfStopped()
    if (opened !== undefined) return opened.coordinator.core as Core
    const { args, tree, closers } = this.#context
    const { openCommandCore } = await import('./command-core.js')
    return openCommandCore(args, { ...this.#coreOptions, tree, closers })
  }

  #closeLater<Part extends { close(): Promise<void> | void }>(part: Part): Part {
    this.#context.closers.push(() => part.close())
    return part
  }
}
