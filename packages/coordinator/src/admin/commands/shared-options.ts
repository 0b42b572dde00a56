import { jsonOption } from '@backpack/command-line'

const group = 'Which cluster:'

/** Every command has these options. cluster-options.ts defines their meaning. */
export const clusterOptions = {
  zookeeper: {
    type: 'string',
    group,
    describe: 'ZooKeeper servers, host:port,host:port [BACKPACK_ZOOKEEPER]',
  },
  root: { type: 'string', group, describe: 'Its root there [BACKPACK_ROOT, else /backpack]' },
  file: {
    type: 'string',
    group,
    describe: 'The data directory of `backpack start`, or its cluster.json [BACKPACK_FILE, else ./data]',
  },
} as const

/** Every command that changes the model has these options. */
export const editOptions = {
  'dry-run': { type: 'boolean', default: false, describe: 'Say what would be done, and do nothing' },
  ...jsonOption,
} as const
