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

/** The environment variables that say how to log in at Redis if the options are not given. */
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

/** For every daemon that takes uploads. */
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
