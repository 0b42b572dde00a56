// The command lines and help texts of the admin commands of 2013. Their code is in run-2013.ts.
import type { CommandOf2013, Step } from '@backpack/command-line'

const cluster = ['<zk_servers>', '</zk/root>'] as const
const place = '127.0.0.1:2181 /backpack'

/** The commands that set up a cluster of one store, in their order. */
const description = [
  `backpack-coordinator-init ${place} backpack-queue 127.0.0.1:6379`,
  `backpack-coordinator-add-server ${place} 1 http://127.0.0.1:10001`,
  `backpack-coordinator-add-shard ${place} 1 1 10gb`,
  `backpack-coordinator-enable-shard ${place} 1`,
] as const

/** Shows the first `count` commands of the setup, then the command itself if it is not one of them. */
function stepsOf(count: number, ...own: readonly string[]): readonly Step[] {
  const say = 'To try it, with ZooKeeper and Redis on this machine:'
  return [{ say, lines: [...description.slice(0, count), ...own] }]
}

export const commandsOf2013 = {
  init: {
    arguments: [...cluster, '<queue_key>', '<redis1:port,redis2:port>'],
    about: 'Creates the maps of servers and shards, and the queue, if they do not exist.',
    firstSteps: stepsOf(1),
    load: async () => (await import('../admin/run/commands-2013.js')).runInit,
  },
  'add-server': {
    arguments: [...cluster, '<id>', '<url>'],
    about: 'Registers a store, or changes the address of an existing one.',
    firstSteps: stepsOf(2),
    load: async () => (await import('../admin/run/commands-2013.js')).runAddServer,
  },
  'add-shard': {
    arguments: [...cluster, '<id>', '<store,store>', '<size such as 100gb>'],
    about: "Creates a shard, read-only until enabled, or changes an existing shard's stores.",
    firstSteps: stepsOf(3),
    load: async () => (await import('../admin/run/commands-2013.js')).runAddShard,
  },
  'enable-shard': {
    arguments: [...cluster, '<id>'],
    about: 'Allows uploads to a shard.',
    firstSteps: stepsOf(4),
    load: async () => (await import('../admin/run/commands-2013.js')).runEnableShard,
  },
  'disable-shard': {
    arguments: [...cluster, '<id>'],
    about: 'Makes a shard read-only.',
    firstSteps: stepsOf(4, `backpack-coordinator-disable-shard ${place} 1`),
    load: async () => (await import('../admin/run/commands-2013.js')).runDisableShard,
  },
  'dump-shards': {
    arguments: cluster,
    about: 'Prints the shards and their stores as JSON.',
    firstSteps: stepsOf(3, `backpack-coordinator-dump-shards ${place}`),
    load: async () => (await import('../admin/run/commands-2013.js')).runDumpShards,
  },
  'print-stats': {
    arguments: cluster,
    about: 'Prints the usage of each shard and of the whole cluster.',
    firstSteps: stepsOf(3, `backpack-coordinator-print-stats ${place}`),
    load: async () => (await import('../admin/run/commands-2013.js')).runPrintStats,
  },
  'set-queue': {
    arguments: [...cluster, '<key>', '<host:port,host:port>'],
    about: 'Sets the Redis servers and the key of the replication queue.',
    firstSteps: stepsOf(1, `backpack-coordinator-set-queue ${place} backpack-queue 127.0.0.1:6379`),
    load: async () => (await import('../admin/run/commands-2013.js')).runSetQueue,
  },
} as const satisfies Record<string, CommandOf2013>
