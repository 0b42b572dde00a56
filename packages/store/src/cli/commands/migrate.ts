import { type Command, jsonOption, redisAccessOptions } from '@backpack/command-line'
import { loadServerCommand } from '../server-command.js'

export const migrateCommand: Command = {
  usage: 'migrate <directory>',
  describe: 'Move a stopped server to ZooKeeper and Redis',
  isRare: true,
  positionals: { directory: { type: 'string', describe: 'The data directory of `backpack start`' } },
  options: {
    zookeeper: { type: 'string', describe: 'The ZooKeeper servers: host:port,host:port' },
    root: { type: 'string', default: '/backpack', describe: 'Where in ZooKeeper the model goes' },
    redis: { type: 'string', describe: 'The Redis servers of the queue: host:port,host:port' },
    'queue-key': { type: 'string', default: 'backpack-queue', describe: 'The prefix of the keys in Redis' },
    store: {
      type: 'string',
      describe: 'Where `backpack serve` will serve a local store: URL, or ID=URL for each of several',
    },
    ...redisAccessOptions,
    'dry-run': { type: 'boolean', default: false, describe: 'Check everything, and move nothing' },
    ...jsonOption,
  },
  examples: [
    [
      '$0 migrate ./data --zookeeper one:2181 --redis one:6379 --store http://one:10001',
      'With one local store',
    ],
    [
      '$0 migrate ./data --zookeeper one:2181 --redis one:6379 --store 1=http://one:10001 --store 2=http://one:10002',
      'With two disks',
    ],
  ],
  epilogue:
    'No photo moves; buckets, keys, URLs and ETags stay. It prints the commands to run next, and can be repeated.',
  load: () => loadServerCommand('migrate'),
}
