// The command line of `backpack-images`.
import {
  clusterSecretOption,
  logLevelOption,
  type ProgramOfArguments,
  redisAccessOptions,
} from '@backpack/command-line'

export const backpackImages: ProgramOfArguments = {
  name: 'backpack-images',
  arguments: {
    zkServers: '<zk_servers>',
    zkRoot: '</zk/root>',
    listenHost: '<listen_host>',
    listenPort: '<listen_port>',
  },
  about: 'Serves the photos of a cluster in any size. Each is made once, and kept by the stores.',
  explanation: `  zk_servers   ZooKeeper: host:port, or several with commas between
  /zk/root     Where in its tree the cluster is described
  listen_host  The address to listen at: 127.0.0.1 for this machine only, 0.0.0.0 for all
  listen_port  The port to listen on; 0 takes a free one`,
  firstSteps: [
    {
      say: '\nTo try it, beside a cluster on this machine:',
      lines: ['backpack-images 127.0.0.1:2181 /backpack 127.0.0.1 12003'],
    },
    { say: 'In another terminal:', lines: ["curl -o small.jpg 'http://127.0.0.1:12003/1:cat.jpg?w=400'"] },
  ],
  options: {
    config: { type: 'string', describe: 'A YAML or JSON file with named sizes, allowed widths and limits' },
    ...clusterSecretOption,
    ...redisAccessOptions,
    ...logLevelOption('warn'),
  },
  examples: [
    ['$0 one:2181 /backpack 127.0.0.1 12003', 'Make any size that is asked for'],
    ['$0 one:2181 /backpack 0.0.0.0 12003 --config images.yaml', 'Only the sizes of your site'],
  ],
  epilogue: 'Exit codes: 0 stopped by a signal; 1 failed, standard error says why; 2 a wrong option.',
  load: async () => (await import('./serve-images.js')).runServeImages,
}
