// Options that several commands share, in the form that yargs expects.

/** For every command that can print JSON. */
export const jsonOption = {
  json: { type: 'boolean', default: false, describe: 'Print machine-readable JSON' },
} as const

/** For every command that changes the cluster configuration. */
export const editOptions = {
  'dry-run': { type: 'boolean', default: false, describe: 'Show the changes without applying them' },
  ...jsonOption,
} as const

/** For the edits that may have to ask first, such as those that can open more to strangers than their arguments name. */
export const askingEditOptions = {
  yes: {
    type: 'boolean',
    default: false,
    describe: 'Go ahead where the command would ask first. A script must give this',
  },
  ...editOptions,
} as const

/** For every command that works on a server's directory. */
export const fileOption = {
  file: {
    type: 'string',
    describe: 'The data directory of `backpack start`, or its cluster.json [BACKPACK_FILE, else ./data]',
  },
} as const

/** For every command that can take long. */
export const quietOption = {
  quiet: { type: 'boolean', default: false, describe: 'Do not show progress' },
} as const

/** For every command that compacts stores. */
export const compactOptions = {
  'dry-run': { type: 'boolean', default: false, describe: 'Only report how much space would be reclaimed' },
  'min-garbage': {
    type: 'string',
    default: '25',
    describe: 'Skip volumes in which less than this percentage can be reclaimed',
  },
  'compact-rate': {
    type: 'string',
    describe:
      'Throttle to this many bytes per second (500kb, 1gb); default: 32mb for a running store, otherwise unlimited',
  },
} as const

/** The environment variable that holds the cluster secret if the option is not given. */
export const clusterSecretVariable = 'BACKPACK_CLUSTER_SECRET'

/** For every command that talks to stores, or is a store. */
export const clusterSecretOption = {
  'cluster-secret-file': {
    type: 'string',
    describe: `The file with the cluster secret, for the stores and ZooKeeper; default: the environment variable ${clusterSecretVariable}`,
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
    describe: `Log in to Redis as this user; default: ${redisVariables.user}, or else the default user of Redis`,
  },
  'redis-password-file': {
    type: 'string',
    describe: `Log in to Redis with the password in this file; default: ${redisVariables.password}`,
  },
  'redis-tls': {
    type: 'boolean',
    describe: `Connect to Redis over TLS; default: on if ${redisVariables.tls}=1`,
  },
  'redis-ca-file': {
    type: 'string',
    describe: `Connect to Redis over TLS and trust the certificate authorities in this PEM file; default: ${redisVariables.caFile}`,
  },
} as const

export const s3DomainVariable = 'BACKPACK_S3_DOMAIN'

/** For every daemon that serves buckets. */
export const s3DomainOption = {
  's3-domain': {
    type: 'string',
    describe: `Also serve each bucket at BUCKET.DOMAIN (virtual-hosted style); can be repeated; default: ${s3DomainVariable}, separated by commas`,
  },
} as const

/** For every daemon that serves buckets. */
export const trustedProxyOption = {
  'trusted-proxy': {
    type: 'string',
    describe:
      'A proxy, by address or network, whose X-Forwarded-For names the client of S3 and image requests for per-client limits; loopback is always trusted; can be repeated',
  },
} as const

/** For every daemon that serves S3. */
export const encryptedDisksOption = {
  'encrypted-disks': {
    type: 'boolean',
    default: false,
    describe:
      'Declare that all disks with photos are encrypted, so that S3 accepts x-amz-server-side-encryption: AES256; Backpack itself encrypts nothing',
  },
} as const

/** For every daemon that checks keys. */
export const requestLogOption = {
  'request-log': {
    type: 'string',
    describe:
      'Append a line of JSON to this file for each request, with its key, operation, name, address and status; rotate it by renaming it',
  },
} as const

/** Each also has a form with the suffix _FILE, which names a file. */
export const alertVariables = { alert: 'BACKPACK_ALERT_URL', heartbeat: 'BACKPACK_HEARTBEAT_URL' } as const

/** For every daemon that evaluates alarms. */
export const alertOptions = {
  'alert-url': {
    type: 'string',
    describe: `POST an alert to this URL when an alarm begins or ends; other users of the machine can see arguments, so prefer the file or ${alertVariables.alert}`,
  },
  'alert-url-file': { type: 'string', describe: 'A file that contains the URL for alerts' },
  'alert-format': {
    type: 'string',
    describe:
      'The body of an alert: `json` (the default, also for ntfy, Slack and Discord), `gotify` or `google-chat`',
  },
  'alert-authorization-file': {
    type: 'string',
    describe: 'A file that contains the Authorization header of alerts, such as `Bearer TOKEN`',
  },
  'heartbeat-url': {
    type: 'string',
    describe: `Request this URL every minute, unless a disk is missing or an alarm is critical; prefer the file or ${alertVariables.heartbeat}`,
  },
  'heartbeat-url-file': { type: 'string', describe: 'A file that contains the URL for the heartbeat' },
} as const

/** For every daemon that serves photos. */
export const connectionsOption = {
  'connections-max': {
    type: 'string',
    describe: 'The connection limit of each port, if the limit on open files allows it; default: 16384',
  },
} as const

/** For every daemon that accepts uploads. */
export const uploadOptions = {
  ...connectionsOption,
  'upload-silence': {
    type: 'string',
    describe: 'Abort an upload that sends no data for this long (30s, 10m); default: 3m',
  },
  'upload-rate': {
    type: 'string',
    describe:
      'Abort an upload that averages fewer bytes per second than this over five minutes (500b, 4kb); default: 1kb',
  },
} as const

export const logLevels = ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'] as const

/** For every daemon. */
export function logLevelOption(level: (typeof logLevels)[number]) {
  return {
    'log-level': {
      type: 'string',
      default: level,
      describe: `Log to standard output at this level and above: ${logLevels.join(', ')}`,
    },
  } as const
}

export const imageOptions = {
  presets: {
    type: 'string',
    describe:
      'Record the dimensions of uploaded images and generate these variants in advance, separated by commas: w=400,thumb',
  },
  'images-config': {
    type: 'string',
    describe: 'A YAML or JSON file with presets and limits for images',
  },
} as const

/** What a server's stores do in the background unless told otherwise. A store that is opened as a library does neither. */
export const maintenanceDefaults = { compactGarbageRatio: 0.25, scrubDays: 30 } as const

/** For every command that runs a store. */
export const storeOptions = {
  durability: {
    type: 'string',
    default: 'sync',
    describe:
      "Acknowledge a PUT once it is synced to disk (sync), or once it is in the operating system's cache, where a power failure can lose it (os)",
  },
  'reserve-bytes': {
    type: 'string',
    describe:
      'Reject uploads when free disk space falls to this amount (10gb, 1.5tb); default: 3.5gb plus 2 % of the disk',
  },
  'sizes-bytes-max': {
    type: 'string',
    describe:
      'Disk space for cached image variants (100gb); 0 disables the cache; default: 5 % of the disk, as far as memory allows',
  },
  'compact-garbage': {
    type: 'string',
    default: String(100 * maintenanceDefaults.compactGarbageRatio),
    describe:
      'Compact a volume when this percentage of it is deleted or overwritten data; 0 disables automatic compaction',
  },
  'compact-grace': {
    type: 'string',
    default: '1m',
    describe:
      'Keep a compacted volume for this long, so that a copy of the directory that is in progress misses nothing',
  },
  'keep-deleted': {
    type: 'string',
    describe:
      'Keep deleted and overwritten blobs for `backpack undelete` for this long (12h, 7d); default: until compaction removes them',
  },
  'erase-after': {
    type: 'string',
    describe:
      'Erase the data of deleted and overwritten blobs from the disk within this time (24h); default: when their volume is compacted',
  },
  'scrub-days': {
    type: 'string',
    default: String(maintenanceDefaults.scrubDays),
    describe: 'Verify every blob once in this many days, to detect corruption; 0 disables scrubbing',
  },
  'batch-blobs-max': {
    type: 'string',
    describe: 'The maximum number of blobs that share one write and sync; default: 1024',
  },
  'blob-bytes-max': { type: 'string', describe: 'Reject blobs larger than this; default: 1gb' },
} as const

export const s3Options = {
  's3-endpoint': {
    type: 'string',
    describe:
      'The URL of the S3 service for an s3:// location; its host may contain {bucket} [AWS_ENDPOINT_URL]',
  },
  's3-region': { type: 'string', describe: 'The region of the S3 service [AWS_REGION, else us-east-1]' },
} as const

export const backupKeyOption = {
  'backup-key-file': {
    type: 'string',
    describe:
      'A file with the key that encrypts a backup at an s3:// location, or a downloaded copy of one [BACKPACK_BACKUP_KEY]',
  },
} as const

export const workersMax = 64

export const workersOption = {
  workers: {
    type: 'string',
    describe: `The number of processes that serve S3 and images, from 1 to ${workersMax}, or auto for the cores and memory that may be used; default: 1`,
  },
} as const
