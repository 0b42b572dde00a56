// The command line of `backpack-coordinator`: the arguments of 2013, and options for newer features.
import {
  alertOptions,
  clusterSecretOption,
  imageOptions,
  logLevelOption,
  type ProgramOfArguments,
  redisAccessOptions,
  requestLogOption,
  encryptedDisksOption,
  s3DomainOption,
  trustedProxyOption,
  uploadOptions,
  workersOption,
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
  about: 'Accepts uploads for a cluster of stores, and serves its photos over HTTP.',
  explanation: `  zk_servers   The ZooKeeper servers, as host:port,host:port
  /zk/root     The cluster's root path in ZooKeeper
  listen_host  The address to listen on: 127.0.0.1 for this machine only, 0.0.0.0 for all
  listen_port  The port to listen on; 0 selects a free port
  statsd_host  The statsd server to send metrics to; the default port is 8125`,
  firstSteps: [
    {
      say: '\nTo try it, with ZooKeeper and Redis on this machine, first start a store:',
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
        'Acknowledge an upload once this many copies are written, and queue the rest; default: one copy on each reachable store',
    },
    spool: {
      type: 'string',
      describe: 'The directory for temporary files of uploads larger than 1 MiB; default: /var/tmp',
    },
    'spool-reserve-bytes': {
      type: 'string',
      describe:
        'The space to keep free on the --spool disk, such as 500mb or 10gb; default: 2 % of the disk, at most 1gb',
    },
    config: { type: 'string', describe: 'Also serve the gateway, configured by this YAML or JSON file' },
    s3: { type: 'string', describe: 'Also serve the S3 API, on this host:port' },
    combined: {
      type: 'string',
      describe: 'Serve S3, variants, health checks, metrics and the console on this host:port',
    },
    'tls-cert': {
      type: 'string',
      describe:
        'Serve --combined over HTTPS with this PEM certificate, which is reloaded when it changes or on SIGHUP',
    },
    'tls-key': { type: 'string', describe: 'The PEM file with the private key of --tls-cert' },
    ...s3DomainOption,
    ...trustedProxyOption,
    ...encryptedDisksOption,
    ...workersOption,
    ...requestLogOption,
    ...alertOptions,
    ...imageOptions,
    ...uploadOptions,
    ...clusterSecretOption,
    ...redisAccessOptions,
    ...logLevelOption('warn'),
  },
  optionGroups: {
    'Further ports': [
      's3',
      'combined',
      'config',
      'tls-cert',
      'tls-key',
      's3-domain',
      'trusted-proxy',
      'encrypted-disks',
    ],
    Uploads: ['copies', 'spool', 'spool-reserve-bytes', 'upload-silence', 'upload-rate'],
    Images: ['presets', 'images-config'],
    Alerts: [...Object.keys(alertOptions)],
    'Access to the stores and Redis': ['cluster-secret-file', ...Object.keys(redisAccessOptions)],
    Logging: ['log-level', 'request-log'],
    Limits: ['workers', 'connections-max'],
  },
  examples: [
    ['$0 one:2181 /backpack 127.0.0.1 12001', 'Serve the cluster at /backpack'],
    ['$0 one:2181,two:2181 /backpack one 12001 stats', 'Report to statsd at stats:8125 too'],
    ['$0 one:2181 /backpack one 12001 --copies 2', 'Reject uploads unless two copies can be written'],
    ['$0 one:2181 /backpack one 12001 --config /etc/backpack.yaml', 'Serve the gateway too'],
    ['$0 one:2181 /backpack one 12001 --s3 one:12002', 'Serve S3 too'],
    ['$0 one:2181 /backpack one 12001 --combined one:9000', 'Serve the port of `backpack start` too'],
  ],
  epilogue: 'Exit codes: 0 stopped by a signal; 1 failure (see standard error); 2 invalid option.',
  load: async () => (await import('./serve.js')).runServe,
}
