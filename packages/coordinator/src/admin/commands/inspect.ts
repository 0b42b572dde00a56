// The commands that only look at a cluster: status, doctor, stats and why.
import { type Command, jsonOption, redisAccessOptions, clusterSecretOption } from '@backpack/command-line'

export const statusCommand: Command = {
  usage: 'status',
  describe: 'Show shards, nodes up or down, queue, daemons',
  options: {
    watch: { type: 'boolean', default: false, describe: 'Again every 2 s, until Ctrl-C' },
    ...redisAccessOptions,
    ...jsonOption,
  },
  examples: [
    ['$0 status --zookeeper one:2181', 'One screen'],
    ['$0 status --watch', 'A screen that stays'],
    ['$0 status --json', 'One JSON object; with --watch one per line'],
  ],
  load: async () => (await import('../run/status.js')).runStatus,
}

export const doctorCommand: Command = {
  usage: 'doctor',
  describe: 'Say what could cost photos, with remedies',
  options: { ...clusterSecretOption, ...redisAccessOptions, ...jsonOption },
  examples: [
    [
      '$0 doctor --zookeeper one:2181',
      'Model, copies, write access, daemons, stores, clocks, ZooKeeper and Redis',
    ],
    ['$0 doctor --json', 'One JSON object, for scripts'],
  ],
  epilogue:
    'Exit code 0: nothing failed; there may be warnings. 1: something did.\nIt changes nothing. What happens now is in status.',
  load: async () => (await import('../run/doctor.js')).runDoctor,
}

export const statsCommand: Command = {
  usage: 'stats',
  describe: 'Show the totals of the cluster',
  isRare: true,
  options: jsonOption,
  examples: [
    ['$0 stats', 'For people'],
    ['$0 stats --json', 'For machines'],
  ],
  load: async () => (await import('../run/stats.js')).runStats,
}

export const whyCommand: Command = {
  usage: 'why <what>',
  describe: 'Say where uploads go, or who has a photo',
  isRare: true,
  positionals: { what: { type: 'string', describe: 'The id of a shard, or the name of a photo' } },
  options: {
    as: {
      type: 'string',
      choices: ['name', 'shard'],
      describe: 'What it is; without it: a shard when there is one of this id',
    },
    size: { type: 'string', default: '64kb', describe: 'Of the upload that is asked about' },
    coordinator: {
      type: 'string',
      describe: 'Ask the coordinator at this address; without it: all that are registered',
    },
    ...clusterSecretOption,
    ...jsonOption,
  },
  examples: [
    ['$0 why 2', 'Why shard 2 gets the uploads that it gets, or none'],
    ['$0 why pets/cat.jpg', 'Who has it, in which order they are asked, where a new one would go'],
    ['$0 why 2 --as name --size 10mb', 'A photo whose name is the id of a shard'],
    ['$0 why 2 --coordinator http://one:12001 --json', 'One JSON object'],
  ],
  load: async () => (await import('../run/why.js')).runWhy,
}
