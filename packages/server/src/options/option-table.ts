// The options of `backpack start`, in the form that yargs expects.
import {
  alertOptions,
  backupKeyOption,
  imageOptions,
  logLevelOption,
  redisAccessOptions,
  requestLogOption,
  encryptedDisksOption,
  s3DomainOption,
  s3Options,
  storeOptions,
  trustedProxyOption,
  uploadOptions,
  workersOption,
} from '@backpack/command-line'

export const startOptionTable = {
  host: {
    type: 'string',
    default: '127.0.0.1',
    describe: 'Listen on this address; any address other than loopback requires an access key',
  },
  port: { type: 'string', default: '12002', describe: 'Listen on this port; 0 picks a free one' },
  'tls-cert': {
    type: 'string',
    describe: 'Serve HTTPS with this PEM certificate; it is reloaded when it changes',
  },
  'tls-key': { type: 'string', describe: 'The PEM file with the private key for --tls-cert' },
  'public-read': {
    type: 'boolean',
    default: false,
    describe: 'Let anyone read, but not list, the objects of BACKPACK_BUCKET',
  },
  buckets: {
    type: 'string',
    describe:
      'Create the buckets of this YAML or JSON file, and apply their settings; it opens no existing bucket further',
  },
  disk: {
    type: 'string',
    describe:
      'Keep a copy in this existing directory; repeat it for each disk, or give the new path of one that has moved; default: one copy in the data directory',
  },
  replica: {
    type: 'string',
    describe:
      'Keep a copy on the `backpack serve` at this URL, which must have the cluster secret; can be repeated',
  },
  grow: {
    type: 'string',
    describe:
      'Add space once, like `backpack grow`: a shard with a copy in each of these places, separated by commas; can be repeated',
  },
  'cluster-secret-file': {
    type: 'string',
    describe:
      'The secret shared with replicas or the other machines; default: BACKPACK_CLUSTER_SECRET, or else the generated <directory>/cluster-secret',
  },
  advertise: {
    type: 'string',
    describe: 'Make this machine part of a cluster, whose other machines reach it by this name or address',
  },
  zookeeper: { type: 'string', describe: 'The ZooKeeper servers of the cluster: host:port,host:port' },
  root: { type: 'string', describe: 'The ZooKeeper path for the cluster configuration; default: /backpack' },
  redis: { type: 'string', describe: 'The Redis servers of its queue: host:port,host:port' },
  ...redisAccessOptions,
  'plain-port': { type: 'string', describe: 'Also serve the plain API of 2013, on this port, without TLS' },
  'store-port': {
    type: 'string',
    default: '0',
    describe:
      'The loopback port of store 1; store 2 uses the next, and so on; 0 picks free ones, or in a cluster means 12011 on the advertised address',
  },
  ...s3DomainOption,
  ...trustedProxyOption,
  ...encryptedDisksOption,
  ...workersOption,
  ...requestLogOption,
  ...alertOptions,
  'allow-forwarded': {
    type: 'boolean',
    default: false,
    describe:
      'Without an access key, also serve requests that a proxy forwards from other machines; they get full access',
  },
  ...imageOptions,
  ...storeOptions,
  'keep-deleted': {
    type: 'string',
    describe:
      'Keep deleted and overwritten objects for this long (12h, 30d), even on a full disk; it is remembered, and 0 clears it; default: in a new directory 7d, or at least 24h on a nearly full disk',
  },
  'erase-after': {
    type: 'string',
    describe:
      'Erase the data of deleted and overwritten objects from the disks within this time (24h), which caps retention; it is remembered, and 0 clears it; default: when their volume is compacted',
  },
  'backup-to': {
    type: 'string',
    describe:
      'Back up every night to this directory or s3://bucket/folder; can be repeated, and so can the next four options, once for each target',
  },
  'backup-at': { type: 'string', describe: 'The local time of the nightly backup; default: 03:15' },
  'backup-keep': { type: 'string', describe: 'The generations to keep, as for `backpack backup --keep`' },
  'backup-rate': { type: 'string', describe: 'The most that the backup copies in a second; default: 50mb' },
  'backup-verify': {
    type: 'string',
    describe:
      'The most of the backup to reread each night, such as 20gb, or 0; default: auto, as for `backpack backup --verify-budget`',
  },
  ...backupKeyOption,
  ...s3Options,
  ...uploadOptions,
  ...logLevelOption('warn'),
} as const
