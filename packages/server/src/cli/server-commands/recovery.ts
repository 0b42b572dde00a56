// The commands of the whole server. Their work is in @backpack/coordinator.
import {
  backupKeyOption,
  type Command,
  imageOptions,
  logLevelOption,
  requestLogOption,
  workersOption,
  s3DomainOption,
  s3Options,
  trustedProxyOption,
  storeOptions,
  uploadOptions,
  jsonOption,
  quietOption,
  redisAccessOptions,
  type Work,
} from '@backpack/command-line'
import { importPackage } from '@backpack/system'

export const startCommand: Command = {
  usage: 'start [directory]',
  describe: 'Serve S3 and resized images on one port',
  positionals: {
    directory: {
      type: 'string',
      default: './data',
      describe: 'The data directory; it is created if missing',
    },
  },
  options: {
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
    disk: {
      type: 'string',
      describe:
        'Keep a copy in this existing directory; repeat it for each disk; default: one copy in the data directory',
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
        'The secret shared with replicas; default: BACKPACK_CLUSTER_SECRET, or else the generated <directory>/cluster-secret',
    },
    'plain-port': { type: 'string', describe: 'Also serve the plain API of 2013, on this port, without TLS' },
    'store-port': {
      type: 'string',
      default: '0',
      describe: 'The loopback port of store 1; store 2 uses the next, and so on; 0 picks free ones',
    },
    ...s3DomainOption,
    ...trustedProxyOption,
    ...workersOption,
    ...requestLogOption,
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
      describe: 'Back up every night to this directory or s3://bucket/folder, and verify the backup weekly',
    },
    'backup-at': { type: 'string', describe: 'The local time of the nightly backup; default: 03:15' },
    'backup-keep': { type: 'string', describe: 'The generations to keep, as for `backpack backup --keep`' },
    'backup-rate': { type: 'string', describe: 'The most that the backup copies in a second; default: 50mb' },
    ...backupKeyOption,
    ...s3Options,
    ...uploadOptions,
    ...logLevelOption('warn'),
  },
  examples: [
    ['$0 start', 'Serve ./data to this machine, without a key'],
    ['$0 start /var/lib/backpack --host 0.0.0.0', 'Serve other machines, with the key in the environment'],
    ['$0 start ./data --disk /mnt/a --disk /mnt/b', 'Keep a copy on each of two disks'],
    ['$0 start ./data --replica http://two:10001', 'Keep a further copy on another machine'],
    ['$0 start ./data --grow /mnt/a,/mnt/b --grow /mnt/c,/mnt/d', 'Use the space of two pairs of disks'],
    ['$0 start ./data --backup-to /backup/photos', 'Back up every night'],
  ],
  epilogue: [
    'Environment:',
    'BACKPACK_ACCESS_KEY and BACKPACK_SECRET_KEY create an admin key; BACKPACK_ACCESS_KEY_FILE and',
    'BACKPACK_SECRET_KEY_FILE name files that contain them. BACKPACK_BUCKET creates a bucket; the',
    'first start creates the bucket photos otherwise.',
  ].join('\n'),
  load: () => loadServerCommand('start'),
}

export const backupCommand: Command = {
  usage: 'backup <directory> <target>',
  describe: 'Back up the photos, buckets and keys of a server',
  isRare: true,
  positionals: {
    directory: {
      type: 'string',
      describe: 'The directory of `backpack start` or `backpack serve`, which may be running',
    },
    target: {
      type: 'string',
      describe:
        'A directory whose parent exists, or s3://bucket/folder: empty, or with earlier backups of this server',
    },
  },
  options: {
    keep: {
      type: 'string',
      describe:
        'The generations to keep, such as 14d,8w, or 1 for only the latest; the target remembers it; default for a new target: 7d,4w',
    },
    verify: {
      type: 'boolean',
      default: false,
      describe: 'Reread all of the source and the backup, and replace damaged files of the backup',
    },
    wait: {
      type: 'string',
      default: '30s',
      describe: 'How long to wait for a local copy to catch up with the other copies',
    },
    force: {
      type: 'boolean',
      default: false,
      describe:
        'Back up even if the source is incomplete, damaged or older, and do not keep the state before a large loss',
    },
    release: {
      type: 'boolean',
      default: false,
      describe:
        'Give up the objects that have vanished from the server without a deletion; default: their generation stays',
    },
    'require-existing': {
      type: 'boolean',
      default: false,
      describe: 'Fail if the target has no backup yet, as when its disk is not mounted',
    },
    rate: { type: 'string', describe: 'The most to copy in a second, such as 50mb; default: no limit' },
    'late-after': {
      type: 'string',
      describe:
        'The server raises an alarm when the backup is this old, or `never`; it is remembered; default: 36h',
    },
    ...backupKeyOption,
    ...s3Options,
    ...jsonOption,
    ...quietOption,
  },
  examples: [
    ['$0 backup ./data /backup/photos', 'Copy what is new or changed since the last run'],
    ['$0 backup ./data /backup/photos --verify', 'Also check everything that was copied earlier'],
    [
      '$0 backup ./data s3://backups/photos --s3-endpoint https://s3.example.com --backup-key-file backup.key',
      'Keep an encrypted backup off site',
    ],
  ],
  epilogue:
    'The backup has everything that was acknowledged before the command began. It contains the secret keys.\nS3 credentials come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or from the files that these variables name with the suffix _FILE.\nExit code 0: done. 1: failed or refused; the previous backup is unchanged. 3: done, but damage or missing data was found.',
  load: () => loadServerCommand('backup'),
}

export const restoreCommand: Command = {
  usage: 'restore <backup> [directory]',
  describe: 'Create a data directory from a backup',
  isRare: true,
  positionals: {
    backup: { type: 'string', describe: 'The target of `backpack backup`; it is only read' },
    directory: { type: 'string', describe: 'A new or empty directory; its parent must exist' },
  },
  options: {
    list: { type: 'boolean', default: false, describe: 'Only list the generations of the backup' },
    at: {
      type: 'string',
      describe:
        'Restore the last generation until this time: ISO 8601, a local time, or 3d; default: the latest',
    },
    disk: {
      type: 'string',
      describe:
        'Put the photos into this empty directory instead; repeat it to spread the shards over several disks',
    },
    'skip-damaged': {
      type: 'boolean',
      default: false,
      describe: 'If files of the backup are damaged or missing, restore the photos that are intact',
    },
    ...backupKeyOption,
    ...s3Options,
    ...jsonOption,
    ...quietOption,
  },
  examples: [
    ['$0 restore /backup/photos ./restored', 'Then serve it with `backpack start ./restored`'],
    ['$0 restore /backup/photos --list', 'Show the generations'],
    ['$0 restore /backup/photos ./restored --at 3d', 'Restore the state of three days ago'],
  ],
  epilogue:
    "The new directory has one copy of every photo, the buckets and the keys. It refers to none of the original's disks or replicas.\nTo restore a bucket or folder into a running server, use `backpack rewind --from-backup`.\nExit code 0: done. 1: failed or refused. 3: done, but photos may be missing.",
  load: () => loadServerCommand('restore'),
}

export const takeoverCommand: Command = {
  usage: 'takeover <directory> [others..]',
  describe: 'Promote a replica or disk of a lost server to be the server',
  isRare: true,
  positionals: {
    directory: {
      type: 'string',
      describe: 'The directory of the stopped `backpack serve`, or a directory that was given to --disk',
    },
    others: {
      type: 'string',
      describe: 'If the server had several shards, a directory for each of the others',
    },
  },
  options: {
    'dry-run': {
      type: 'boolean',
      default: false,
      describe: 'Only check the copy and print its time; the store may be running',
    },
    ...jsonOption,
  },
  examples: [
    ['$0 takeover /var/lib/backpack', 'Then: backpack start /var/lib/backpack'],
    ['$0 takeover /var/lib/backpack --dry-run', 'Check whether this replica can take over'],
  ],
  epilogue:
    'Buckets, keys, URLs and ETags are preserved. The old server and its cluster secret are rejected from then on.',
  load: () => loadServerCommand('takeover'),
}

export const migrateCommand: Command = {
  usage: 'migrate <directory>',
  describe: 'Move a stopped server to ZooKeeper and Redis',
  isRare: true,
  positionals: { directory: { type: 'string', describe: 'The data directory of `backpack start`' } },
  options: {
    zookeeper: { type: 'string', describe: 'The ZooKeeper servers: host:port,host:port' },
    root: {
      type: 'string',
      default: '/backpack',
      describe: 'The ZooKeeper path for the cluster configuration',
    },
    redis: { type: 'string', describe: 'The Redis servers of the queue: host:port,host:port' },
    'queue-key': { type: 'string', default: 'backpack-queue', describe: 'The prefix of the keys in Redis' },
    store: {
      type: 'string',
      describe:
        'The URL at which `backpack serve` will serve the local store; with several stores, repeat it as PATH=URL or ID=URL',
    },
    ...redisAccessOptions,
    'dry-run': { type: 'boolean', default: false, describe: 'Check everything, and move nothing' },
    ...jsonOption,
  },
  examples: [
    [
      '$0 migrate ./data --zookeeper one:2181 --redis one:6379 --store http://one:10001',
      'With one local store',
    ],
    [
      '$0 migrate ./data --zookeeper one:2181 --redis one:6379 --store 1=http://one:10001 --store 2=http://one:10002',
      'With two disks',
    ],
  ],
  epilogue:
    'No photos are moved; buckets, keys, URLs and ETags are preserved. The command prints what to run next, and is safe to repeat.',
  load: () => loadServerCommand('migrate'),
}

interface ServerModule {
  loadCommand(name: string): Promise<Work>
}

/** Loads a command whose code is in @backpack/coordinator. Throws PACKAGE_MISSING. */
async function loadServerCommand(name: string): Promise<Work> {
  const from = ['store', import.meta.url] as const
  return (await importPackage<ServerModule>({ from, name: 'coordinator', entry: 'server' })).loadCommand(name)
}
