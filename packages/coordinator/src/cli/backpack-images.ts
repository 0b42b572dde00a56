// The command line of `backpack-images`.
import {
  clusterSecretOption,
  connectionsOption,
  logLevelOption,
  type ProgramOfArguments,
  redisAccessOptions,
  requestLogOption,
  s3DomainOption,
  trustedProxyOption,
} from '@backpack/command-line'

export const backpackImages: ProgramOfArguments = {
  name: 'backpack-images',
  arguments: {
    zkServers: '<zk_servers>',
    zkRoot: '</zk/root>',
    listenHost: '<listen_host>',
    listenPort: '<listen_port>',
  },
  about: "Serves variants of a cluster's photos. Each variant is generated once and cached in the stores.",
  explanation: `  zk_servers   The ZooKeeper servers, as host:port,host:port
  /zk/root     The cluster's root path in ZooKeeper
  listen_host  The address to listen on: 127.0.0.1 for this machine only, 0.0.0.0 for all
  listen_port  The port to listen on; 0 selects a free port`,
  firstSteps: [
    {
      say: '\nTo try it, with a cluster running on this machine:',
      lines: ['backpack-images 127.0.0.1:2181 /backpack 127.0.0.1 12003'],
    },
    { say: 'In another terminal:', lines: ["curl -o small.jpg 'http://127.0.0.1:12003/1:cat.jpg?w=400'"] },
  ],
  options: {
    config: {
      type: 'string',
      describe: 'A YAML or JSON file with named variants, allowed widths and limits',
    },
    ...s3DomainOption,
    ...trustedProxyOption,
    ...requestLogOption,
    ...connectionsOption,
    ...clusterSecretOption,
    ...redisAccessOptions,
    ...logLevelOption('warn'),
  },
  optionGroups: {
    Serving: ['config', 's3-domain', 'trusted-proxy', 'connections-max'],
    'Access to the stores and Redis': ['cluster-secret-file', ...Object.keys(redisAccessOptions)],
    Logging: ['log-level', 'request-log'],
  },
  examples: [
    ['$0 one:2181 /backpack 127.0.0.1 12003', 'Allow any dimensions'],
    [
      '$0 one:2181 /backpack 0.0.0.0 12003 --config images.yaml',
      'Allow only the variants that your site uses',
    ],
  ],
  epilogue: 'Exit codes: 0 stopped by a signal; 1 failure (see standard error); 2 invalid option.',
  load: async () => (await import('./serve-images.js')).runServeImages,
}
