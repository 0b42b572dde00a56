// The options of a test cluster and their defaults.

export interface TestClusterOptions {
  /** With three shards, 2 gives six stores and two copies, and 3 gives nine stores and three copies. Default: 2. */
  readonly servers?: 2 | 3
  /** Each shard has one store on each server, so fewer shards start faster. Default: 3. */
  readonly shardCount?: 1 | 2 | 3
  /** Default: 1 with two servers, 3 with three. */
  readonly zookeepers?: 1 | 3
  /** Gets the addresses of ZooKeeper, and returns those that coordinators and replicators use, such as a proxy's. */
  readonly wayToZooKeeper?: (servers: string) => Promise<string>
  /** Redis servers of the queue. Default: one on each server. */
  readonly redises?: 1 | 2 | 3
  /** In the whole cluster. Default: one on each server. */
  readonly coordinators?: number
  /** In the whole cluster. Default: one on each server. */
  readonly replicators?: number
  /** Of each shard. Default: 100gb. */
  readonly shardCapacity?: string
  /** The folder of a built workspace, such as a mutant, whose daemons are started. Default: this one. */
  readonly workspace?: string
  /** Arguments for every `backpack serve`, such as ['--reserve-bytes', '0']. */
  readonly storeArguments?: readonly string[]
  /** Arguments for every `backpack-coordinator`, after the four of 2013. */
  readonly coordinatorArguments?: readonly string[]
  /**
   * Gives every coordinator a gateway on a free port. This is the `proxy` section of its configuration with Backrunner's names,
   * such as { headers: { Server: 'x' } }. Paths must be absolute. Default: no gateway.
   */
  readonly gateway?: Readonly<Record<string, unknown>> | undefined
  /** Whether every coordinator serves S3 on a free port. Default: false. */
  readonly s3?: boolean
  /** Arguments for every `backpack-replicator`, after the two of 2013. */
  readonly replicatorArguments?: readonly string[]
  /**
   * The secret of all stores, coordinators and replicators, at least 16 bytes. They get it by their environment. Default: none.
   */
  readonly clusterSecret?: string
  /** Variables for all servers and commands, in addition to this process's own environment. */
  readonly env?: Readonly<Record<string, string>>
  /** 'none': starts only ZooKeeper, Redis and stores, and leaves ZooKeeper empty. Default: 'enabled'. */
  readonly shards?: 'enabled' | 'read-only' | 'none'
  /** 'shared': all commands run sequentially in one process. 'separate': each has its own, as for an admin. Default: 'shared'. */
  readonly commands?: 'shared' | 'separate'
  /** Each server's output goes to a file of its name in this directory. The directory is created when missing, and stays. */
  readonly logDirectory?: string
  /** Aborts a start in progress. Everything is stopped again, and start() rejects with the signal's reason. */
  readonly signal?: AbortSignal
  /** Called when a step of the start begins. */
  readonly onStep?: (step: string) => void
}

const countMax = 10

/** Throws TypeError. */
export function resolveOptions(options: TestClusterOptions) {
  const { servers = 2, shardCount = 3, coordinators = servers, replicators = servers } = options
  const { zookeepers = servers === 3 ? 3 : 1, redises = servers } = options
  requireOneOf('servers', servers, [2, 3])
  requireOneOf('shardCount', shardCount, [1, 2, 3])
  requireOneOf('zookeepers', zookeepers, [1, 3])
  requireOneOf('redises', redises, [1, 2, 3])
  for (const [name, count] of Object.entries({ coordinators, replicators })) {
    if (!Number.isInteger(count) || count < 0 || count > countMax) {
      throw new TypeError(`${name}: ${count} is not a whole number from 0 to ${countMax}`)
    }
  }
  return {
    ...options,
    servers,
    shardCount,
    zookeepers,
    redises,
    coordinators,
    replicators,
    shardCapacity: options.shardCapacity ?? '100gb',
    storeArguments: options.storeArguments ?? [],
    coordinatorArguments: options.coordinatorArguments ?? [],
    replicatorArguments: options.replicatorArguments ?? [],
    env: { ...process.env, ...secretOf(options), ...options.env },
    shards: options.shards ?? 'enabled',
    commands: options.commands ?? 'shared',
    onStep: options.onStep ?? (() => undefined),
  }
}

function secretOf({ clusterSecret }: TestClusterOptions): Record<string, string> {
  return clusterSecret === undefined ? {} : { BACKPACK_CLUSTER_SECRET: clusterSecret }
}

export type ResolvedOptions = ReturnType<typeof resolveOptions>

function requireOneOf(name: string, value: number, allowed: readonly number[]): void {
  if (!allowed.includes(value)) throw new TypeError(`${name}: ${value} is none of ${allowed.join(', ')}`)
}
