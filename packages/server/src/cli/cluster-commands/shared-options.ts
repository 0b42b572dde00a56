import { clusterSecretOption, fileOption } from '@backpack/command-line'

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
  file: { ...fileOption.file, group },
  'cluster-secret-file': { ...clusterSecretOption['cluster-secret-file'], group },
} as const
