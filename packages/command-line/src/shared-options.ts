// Options that several commands share, in the form that yargs expects.

/** For every command that can print JSON. */
export const jsonOption = {
  json: { type: 'boolean', default: false, describe: 'Print JSON, for machines' },
} as const

/** For every command that can take long. */
export const quietOption = {
  quiet: { type: 'boolean', default: false, describe: 'Show no progress' },
} as const

/** The environment variable that holds the cluster secret if the option is not given. */
export const clusterSecretVariable = 'BACKPACK_CLUSTER_SECRET'

/** For every command that talks to stores, or is a store. */
export const clusterSecretOption = {
  'cluster-secret-file': {
    type: 'string',
    describe: `Sign with the cluster's secret in this file; default: ${clusterSecretVariable} of the environment`,
  },
} as const

/** The environment variables that say how to log in to Redis if the options are not given. */
export const redisVariables = {
  user: 'BACKPACK_REDIS_USER',
  password: 'BACKPACK_REDIS_PASSWORD',
  tls: 'BACKPACK_REDIS_TLS',
  caFile: 'BACKPACK_REDIS_CA_FILE',
} as const

/** For every command that talks to Redis. */
export const redisAccessOptions = {
  'redis-user': {
    type: 'string',
    describe: `Log in at Redis as this user; default: ${redisVariables.user}, else its default user`,
  },
  'redis-password-file': {
    type: 'string',
    describe: `Log in at Redis with the password in this file; default: ${redisVariables.password}`,
  },
  'redis-tls': { type: 'boolean', describe: `Talk to Redis over TLS; default: ${redisVariables.tls}=1` },
  'redis-ca-file': {
    type: 'string',
    describe: `The same, and trust the authorities in this PEM file; default: ${redisVariables.caFile}`,
  },
} as const

/** For every daemon that accepts uploads. */
export const uploadOptions = {
  'upload-silence': {
    type: 'string',
    describe: 'End an upload of which nothing came for so long (30s, 10m); default: 3m',
  },
  'upload-rate': {
    type: 'string',
    describe: 'End an upload that brings less a second, over five minutes (500b, 4kb); default: 1kb',
  },
} as const

export const logLevels = ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'] as const

/** For every daemon. */
export function logLevelOption(level: (typeof logLevels)[number]) {
  return {
    'log-level': {
      type: 'string',
      default: level,
      describe: `Log to standard output from this level on: ${logLevels.join(', ')}`,
    },
  } as const
}

export const imageOptions = {
  presets: {
    type: 'string',
    describe: 'Measure uploaded pictures, and make these sizes of them: w=400,thumb',
  },
  'images-config': {
    type: 'string',
    describe: 'A YAML or JSON file with named sizes and limits for pictures',
  },
} as const

/** What a server's stores do in the background unless told otherwise. A store that is opened as a library does neither. */
export const maintenanceDefaults = { compactGarbageRatio: 0.25, scrubDays: 30 } as const

/** For every command that runs a store. */
export const storeOptions = {
  durability: {
    type: 'string',
    default: 'sync',
    describe: 'Answer a PUT once it survives a power cut (sync), or once the system has it (os)',
  },
  'reserve-bytes': {
    type: 'string',
    describe: 'Keep so much of the disk free (10gb, 1.5tb); default: 3.5gb and 2 % of the disk',
  },
  'sizes-bytes-max': {
    type: 'string',
    describe:
      'Keep so much of the sizes that image servers make (100gb); 0: none; default: 5 % of the disk, at most 32gb',
  },
  'compact-garbage': {
    type: 'string',
    default: String(100 * maintenanceDefaults.compactGarbageRatio),
    describe: 'Compact volumes that have so much garbage, in percent; 0: only by `backpack compact`',
  },
  'compact-grace': {
    type: 'string',
    default: '1m',
    describe:
      'An emptied volume stays for so long, so that a copy of the directory that began before is complete',
  },
  'keep-deleted': {
    type: 'string',
    describe:
      'For so long, `backpack undelete` brings back deleted and overwritten blobs (12h, 7d); default: only by luck',
  },
  'erase-after': {
    type: 'string',
    describe:
      'Within this time, overwrite the bytes of deleted and overwritten blobs on the disk (24h); default: when their volume is compacted',
  },
  'scrub-days': {
    type: 'string',
    default: String(maintenanceDefaults.scrubDays),
    describe: 'Read every blob once in so many days, to find damage; 0: never',
  },
  'batch-blobs-max': {
    type: 'string',
    describe: 'At most so many blobs share one write and sync; default: 1024',
  },
  'blob-bytes-max': { type: 'string', describe: 'Refuse blobs larger than this; default: 1gb' },
} as const
