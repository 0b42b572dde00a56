// The commands that only look at a cluster: doctor and stats.
import { type Command, jsonOption, redisAccessOptions } from '@backpack/command-line'
import { serverWork } from '../server-work.js'

export const doctorCommand: Command = {
  usage: 'doctor',
  describe: 'Check for risks and suggest fixes',
  options: { ...redisAccessOptions, ...jsonOption },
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
  options: jsonOption,
  examples: [
    ['$0 stats', 'Print a summary'],
    ['$0 stats --json', 'Print a JSON object'],
  ],
  load: async () => (await import('../../admin/run/stats.js')).runStats,
}
