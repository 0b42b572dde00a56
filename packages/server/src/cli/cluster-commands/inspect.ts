// The commands that only look at a cluster: doctor, stats and why.
import { type Command, jsonOption, redisAccessOptions, clusterSecretOption } from '@backpack/command-line'
import { serverWork } from '../server-work.js'

export const doctorCommand: Command = {
  usage: 'doctor',
  describe: 'Check for risks and suggest fixes',
  options: { ...clusterSecretOption, ...redisAccessOptions, ...jsonOption },
  examples: [
    [
      '$0 doctor --zookeeper one:2181',
      'Check the configuration, replicas, write access, daemons, stores, clocks, ZooKeeper and Redis',
    ],
    ['$0 doctor --json', 'Print a JSON object'],
  ],
  epilogue:
    'Exit code 0: no check failed, although there may be warnings. Exit code 1: a check failed.\nThis command changes nothing. To see current activity, use status.',
  load: serverWork.doctor,
}

export const statsCommand: Command = {
  usage: 'stats',
  describe: "Show the cluster's capacity and usage",
  isRare: true,
  options: jsonOption,
  examples: [
    ['$0 stats', 'Print a summary'],
    ['$0 stats --json', 'Print a JSON object'],
  ],
  load: async () => (await import('../../admin/run/stats.js')).runStats,
}

export const whyCommand: Command = {
  usage: 'why <what>',
  describe: 'Explain placement, or locate a photo',
  isRare: true,
  positionals: { what: { type: 'string', describe: 'A shard ID or the name of a photo' } },
  options: {
    as: {
      type: 'string',
      choices: ['name', 'shard'],
      describe: 'How to interpret the argument; default: shard if a shard has this ID, otherwise name',
    },
    size: { type: 'string', default: '64kb', describe: 'The upload size for which placement is explained' },
    coordinator: {
      type: 'string',
      describe: 'The URL of the coordinator to query; default: all registered coordinators',
    },
    ...clusterSecretOption,
    ...jsonOption,
  },
  examples: [
    ['$0 why 2', "Explain shard 2's share of the uploads"],
    ['$0 why pets/cat.jpg', "Show the photo's replicas, their read order, and where a new upload would go"],
    ['$0 why 2 --as name --size 10mb', 'Look up a photo whose name is also a shard ID'],
    ['$0 why 2 --coordinator http://one:12001 --json', 'Query one coordinator and print a JSON object'],
  ],
  load: async () => (await import('../../admin/run/why.js')).runWhy,
}
