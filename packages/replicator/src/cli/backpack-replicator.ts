// The command lines of `backpack-replicator` and `backpack-replicator-push`: the arguments of 2013, and options for newer features.
import {
  clusterSecretOption,
  logLevelOption,
  type ProgramOfArguments,
  redisAccessOptions,
  type CommandOf2013,
} from '@backpack/command-line'

export const backpackReplicator: ProgramOfArguments = {
  name: 'backpack-replicator',
  arguments: { zkServers: '<zk_servers>', zkRoot: '</zk/root>', concurrency: '[concurrency]' },
  about: 'Copies uploaded photos to the other stores of their shard, and repairs stores.',
  explanation: `  zk_servers   The ZooKeeper servers, as host:port,host:port
  /zk/root     The cluster's root path in ZooKeeper
  concurrency  The number of tasks to run concurrently; default: 16`,
  firstSteps: [
    {
      say: '\nTo try it, with ZooKeeper and Redis on this machine:',
      lines: [
        'backpack-cluster init 127.0.0.1:6379 --zookeeper 127.0.0.1:2181',
        'backpack-replicator 127.0.0.1:2181 /backpack',
      ],
    },
  ],
  options: {
    bandwidth: {
      type: 'string',
      describe: 'Throttle copying to this many bytes per second, such as 20mb; default: no limit',
    },
    port: { type: 'string', describe: 'Serve /-/metrics, /-/live and /-/ready on this port' },
    host: { type: 'string', default: '127.0.0.1', describe: 'The address on which --port listens' },
    'repair-every': {
      type: 'string',
      describe: 'The interval between scheduled repairs of each shard, such as 30m, 6h or never; default: 6h',
    },
    'keep-tombstones': {
      type: 'string',
      describe:
        'The minimum time for which stores keep tombstones, so that stores that were offline learn of deletes, such as 30d; default: 10d',
    },
    ...clusterSecretOption,
    ...redisAccessOptions,
    ...logLevelOption('warn'),
  },
  optionGroups: {
    'Copying and repair': ['bandwidth', 'repair-every', 'keep-tombstones'],
    Monitoring: ['host', 'port', 'log-level'],
    'Access to the stores and Redis': ['cluster-secret-file', ...Object.keys(redisAccessOptions)],
  },
  examples: [
    ['$0 one:2181 /backpack', 'Process the queue of the cluster at /backpack'],
    ['$0 one:2181,two:2181 /backpack 32', 'Run 32 tasks concurrently instead of 16'],
    ['$0 one:2181 /backpack --bandwidth 20mb', 'Throttle copying to leave bandwidth for clients'],
  ],
  epilogue: 'Exit codes: 0 stopped by a signal; 1 failure (see standard error); 2 invalid option.',
  load: async () => (await import('./serve.js')).runServe,
}

/** The command `backpack-replicator-push`. */
export const pushCommand: CommandOf2013 = {
  arguments: [
    '<zk_servers>',
    '</zk/root>',
    '<redis servers>',
    '<redis key>',
    '<from,from>',
    '<to>',
    '</path>',
  ],
  about: [
    'Queues one copy manually: the photo at </path>, percent-encoded as in a URL, from',
    'one of the stores <from> to the store <to>.',
  ].join('\n'),
  firstSteps: [
    {
      say: 'To try it, with ZooKeeper and Redis on this machine:',
      lines: [
        'backpack-cluster init 127.0.0.1:6379 --zookeeper 127.0.0.1:2181',
        'backpack-replicator-push 127.0.0.1:2181 /backpack 127.0.0.1:6379 backpack-queue 1 2 /cat.jpg',
      ],
    },
  ],
  load: async () => (await import('./push.js')).runPush,
}
