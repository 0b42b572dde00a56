// The command line of `backpack-cluster`. The code of its commands is in admin/run/.
import type { ProgramOfCommands, SharedCommand } from '@backpack/command-line'
import { nginxCommand } from './cluster-commands/nginx.js'
import { doctorCommand, statsCommand } from './cluster-commands/inspect.js'
import { initCommand, modelCommands } from './cluster-commands/model.js'
import { queueCommands } from './shared-commands/queue.js'
import { compactCommand, undeleteCommand } from './cluster-commands/photos.js'
import { serverCommands } from './cluster-commands/server.js'
import { shardCommands } from './shared-commands/shard.js'
import { clusterOptions } from './cluster-commands/shared-options.js'
import { exportCommand, importCommand } from './shared-commands/transfer.js'
import { serverWork, type WorkName } from './server-work.js'
import { bindCommands, commonCommands } from './shared-commands/index.js'
import { signCommand } from './shared-commands/sign.js'
import { whyCommand } from './shared-commands/why.js'

const withWork = (command: SharedCommand, name: WorkName) => ({ ...command, load: serverWork[name] })

export const backpackCluster: ProgramOfCommands = {
  name: 'backpack-cluster',
  about: 'Manages a Backpack cluster: its stores, shards, buckets, keys and queue.',
  firstSteps: [
    {
      say: 'To try it, with ZooKeeper and Redis on this machine:',
      lines: [
        'export BACKPACK_ZOOKEEPER=127.0.0.1:2181',
        'backpack-cluster init 127.0.0.1:6379',
        'backpack-cluster server add 1 http://127.0.0.1:10001',
        'backpack-cluster shard add 1 1 10gb',
      ],
    },
  ],
  options: clusterOptions,
  commands: [
    initCommand,
    serverCommands,
    ...bindCommands([shardCommands, ...commonCommands, signCommand, queueCommands], withWork),
    modelCommands,
    compactCommand,
    doctorCommand,
    statsCommand,
    ...bindCommands([whyCommand], withWork),
    undeleteCommand,
    ...bindCommands([importCommand, exportCommand], withWork),
    nginxCommand,
  ],
  sections: [
    { heading: 'Set up', names: ['init', 'server', 'shard'] },
    { heading: 'Watch and repair', names: ['status', 'doctor', 'repair', 'queue'] },
    {
      heading: 'Manage photos and access',
      names: ['bucket', 'key', 'import', 'export', 'undelete', 'rewind'],
    },
    {
      heading: 'Manage space and the trash',
      names: ['stats', 'du', 'trash', 'retention', 'compact', 'erase'],
      isRare: true,
    },
    { heading: 'Investigate', names: ['alarm', 'audit', 'lost', 'why'], isRare: true },
    { heading: 'Other tasks', names: ['acl', 'sign', 'generate', 'model', 'nginx'], isRare: true },
  ],
  examples: [
    ['$0 status --zookeeper one:2181 --root /backpack', 'Show the state of the cluster'],
    ['$0 server add 1 http://one:10001', 'Register a store (uses BACKPACK_ZOOKEEPER, or ./data)'],
    ['$0 shard add 1 1,4 100gb', 'Create a shard on stores 1 and 4'],
    ['$0 shard enable 1', 'Allow uploads to it'],
  ],
  epilogue: [
    'Exit codes: 0 success; 1 failure (see standard error); 2 invalid command line;',
    '70 internal error; 130 and 143 interrupted; 141 standard output was closed.',
  ].join('\n'),
}
