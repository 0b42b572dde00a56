// The command line of `backpack-coordinator`: the arguments of 2013, and options for newer features.
import {
  clusterSecretOption,
  imageOptions,
  logLevelOption,
  type ProgramOfArguments,
  redisAccessOptions,
  uploadOptions,
} from '@backpack/command-line'

export const backpackCoordinator: ProgramOfArguments = {
  name: 'backpack-coordinator',
  arguments: {
    zkServers: '<zk_servers>',
    zkRoot: '</zk/root>',
    listenHost: '<listen_host>',
    listenPort: '<listen_port>',
    statsd: '[statsd_host[:8125]]',
  },
  about: 'Takes uploads for a cluster of stores, and serves its photos over HTTP.',
  explanation: `  zk_servers   ZooKeeper: host:port, or several with commas between
  /zk/root     Where in its tree the cluster is described
  listen_host  The address to listen at: 127.0.0.1 for this machine only, 0.0.0.0 for all
  listen_port  The port to listen on; 0 takes a free one
  statsd_host  Report to statsd there; its port is 8125 unless it is given`,
  firstSteps: [
    {
      say: '\nTo try it, with ZooKeeper and Redis on this machine, first a store:',
      lines: ['backpack serve ./photos'],
    },
    {
      say: 'In another terminal:',
      lines: [
        'export BACKPACK_ZOOKEEPER=127.0.0.1:2181',
        'backpack-cluster init 127.0.0.1:6379',
        'backpack-cluster server add 1 http://127.0.0.1:10001',
        'backpack-cluster shard add 1 1 10gb',
        'backpack-cluster shard enable 1',
        'backpack-coordinator 127.0.0.1:2181 /backpack 127.0.0.1 12001',
      ],
    },
    {
      say: 'In a third one:',
      lines: [
        'curl -X PUT --data hello http://127.0.0.1:12001/hello.txt',
        'curl http://127.0.0.1:12001/1:hello.txt',
      ],
    },
  ],
  options: {
    copies: {
      type: 'string',
      describe:
        'Answer an upload when so many copies are made, and queue the others; default: one on each node that is up',
    },
    spool: { type: 'string', describe: 'Receive uploads above 1 MiB in this directory; default: /var/tmp' },
    'spool-reserve-bytes': {
      type: 'string',
      describe: 'Keep so much of the disk of --spool free (500mb, 10gb); default: 2 % of it, at most 1gb',
    },
    config: { type: 'string', describe: 'Serve the gateway too, as this YAML or JSON file says' },
    s3: { type: 'string', describe: 'Serve the buckets to clients of S3 too, at this host:port' },
    combined: {
      type: 'string',
      describe: 'Serve S3, resized images, health checks, metrics and the status page at this host:port',
    },
    'tls-cert': {
      type: 'string',
      describe: 'Serve --combined over HTTPS with this PEM certificate; a change or SIGHUP reloads it',
    },
    'tls-key': { type: 'string', describe: 'The PEM file with the private key of --tls-cert' },
    ...imageOptions,
    ...uploadOptions,
    ...clusterSecretOption,
    ...redisAccessOptions,
    ...logLevelOption('warn'),
  },
  examples: [
    ['$0 one:2181 /backpack 127.0.0.1 12001', 'Serve the cluster at /backpack'],
    ['$0 one:2181,two:2181 /backpack one 12001 stats', 'Report to statsd at stats:8125 too'],
    ['$0 one:2181 /backpack one 12001 --copies 2', 'Refuse uploads of which there are no two copies'],
    ['$0 one:2181 /backpack one 12001 --config /etc/backpack.yaml', 'Serve the gateway too'],
    ['$0 one:2181 /backpack one 12001 --s3 one:12002', 'Serve S3 too'],
    ['$0 one:2181 /backpack one 12001 --combined one:9000', 'Serve the port of `backpack start` too'],
  ],
  epilogue: 'Exit codes: 0 stopped by a signal; 1 failed, standard error says why; 2 a wrong option.',
  load: async () => (await import('./serve.js')).runServe,
}
