import { jsonOption } from '@backpack/command-line'

const group = 'Cluster:'

/** Every command has these options. cluster-options.ts defines their meaning. */
export const clusterOptions = {
  zookeeper: {
    type: 'string',
    group,
    describe: 'The ZooKeeper servers, as host:port,host:port [BACKPACK_ZOOKEEPER]',
  },
  root: {
    type: 'string',
    group,
    describe: "The cluster's root path in ZooKeeper [BACKPACK_ROOT, else /backpack]",
  },
  file: {
    type: 'string',
    group,
    describe: 'The data directory of `backpack start`, or its cluster.json [BACKPACK_FILE, else ./data]',
  },
} as const

/** Every command that changes the model has these options. */
export const editOptions = {
  'dry-run': { type: 'boolean', default: false, describe: 'Show the changes without applying them' },
  ...jsonOption,
} as const
