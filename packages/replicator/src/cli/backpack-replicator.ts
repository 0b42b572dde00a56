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
  about: 'Copies what was uploaded to the other nodes of its shard, and repairs nodes.',
  explanation: `  zk_servers   ZooKeeper: host:port, or several with commas between
  /zk/root     Where in its tree the cluster is described
  concurrency  Tasks at once; default: 16`,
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
    bandwidth: { type: 'string', describe: 'Copy so much per second at most (20mb); default: no limit' },
    port: { type: 'string', describe: 'Serve /-/metrics, /-/live and /-/ready on this port' },
    host: { type: 'string', default: '127.0.0.1', describe: 'Serve them at this address' },
    'repair-every': {
      type: 'string',
      describe: 'Compare the nodes of every shard this often (30m, 6h, never); default: 6h',
    },
    'keep-tombstones': {
      type: 'string',
      describe:
        'Stores remember deleted names for at least so long, for nodes that were away (30d); default: 10d',
    },
    ...clusterSecretOption,
    ...redisAccessOptions,
    ...logLevelOption('warn'),
  },
  examples: [
    ['$0 one:2181 /backpack', 'Work off the queue of the cluster at /backpack'],
    ['$0 one:2181,two:2181 /backpack 32', 'With 32 tasks at once instead of 16'],
    ['$0 one:2181 /backpack --bandwidth 20mb', 'Leave the rest of the line to others'],
  ],
  epilogue: 'Exit codes: 0 stopped by a signal; 1 failed, standard error says why; 2 a wrong option.',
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
    'Queues one copy by hand: the photo at </path>, percent-encoded as in a URL, from',
    'one of the servers <from> to the server <to>.',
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
