// The commands that save a server, bring it back, or move it to a cluster.
import {
  backupKeyOption,
  type Command,
  s3Options,
  jsonOption,
  quietOption,
  redisAccessOptions,
} from '@backpack/command-line'
import { loadOwnerWork } from './load-work.js'

export const backupCommand: Command = {
  usage: 'backup <directory> <target>',
  describe: 'Back up the photos, buckets and keys of a server',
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
    'verify-budget': {
      type: 'string',
      describe:
        'After the backup, reread this much of what was verified longest ago, such as 20gb; auto is 250gb, or 500mb on S3; default: 0',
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
        'Back up even if the source lacks changes, is damaged or is older, and do not keep the state before a large loss',
    },
    release: {
      type: 'boolean',
      default: false,
      describe:
        'Give up the objects that have vanished from the server without a deletion; default: their generation stays',
    },
    'require-existing': {
      type: 'boolean',
      describe:
        'Fail if the target has no backup, as when its disk is not mounted; default: if the server has backed up to it before',
    },
    rate: { type: 'string', describe: 'The most to copy in a second, such as 50mb; default: no limit' },
    'late-after': {
      type: 'string',
      describe:
        'The server raises an alarm when the backup is this old, or `never`; it is remembered; default: 36h',
    },
    split: {
      type: 'boolean',
      default: false,
      describe:
        'Make this run and all later ones cheaper, by listing the target only every 30th time; default: above 250gb',
    },
    forget: {
      type: 'boolean',
      default: false,
      describe: 'Do not back up, but remove the target from `status` and the alarms; its files stay',
    },
    ...backupKeyOption,
    ...s3Options,
    ...jsonOption,
    ...quietOption,
  },
  optionGroups: {
    'Generations and alarms': ['keep', 'late-after', 'forget'],
    Verifying: ['verify', 'verify-budget'],
    'A backup on S3': ['s3-endpoint', 's3-region', 'backup-key-file'],
    Safeguards: ['require-existing', 'wait', 'force', 'release'],
    'Large backups': ['rate', 'split'],
  },
  examples: [
    ['$0 backup ./data /backup/photos', 'Copy what is new or changed since the last run'],
    ['$0 backup ./data /backup/photos --verify-budget 20gb', 'Also check a share of what was copied earlier'],
    ['$0 backup ./data /backup/photos --verify', 'Also check everything that was copied earlier'],
    [
      '$0 backup ./data s3://backups/photos --s3-endpoint https://s3.example.com --backup-key-file backup.key',
      'Keep an encrypted backup off site',
    ],
    ['$0 backup ./data /backup/old --forget', 'End the alarm of a target that is no longer used'],
  ],
  epilogue:
    'The backup has everything that was acknowledged before the command began. It contains the secret keys.\nS3 credentials come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or from the files that these variables name with the suffix _FILE.\nExit code 0: done. 1: failed or refused; the previous backup is unchanged. 3: done, but damage or missing data was found.',
  load: () => loadOwnerWork('backup'),
}

export const restoreCommand: Command = {
  usage: 'restore <backup> [directory]',
  describe: 'Create a data directory from a backup',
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
    drill: {
      type: 'boolean',
      default: false,
      describe:
        'Restore as a trial that reaches nothing of the original: no events, alerts, heartbeat, origins, backups or replicas',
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
  optionGroups: {
    'What to restore': ['list', 'at', 'skip-damaged'],
    'The restored server': ['disk', 'drill'],
    'A backup on S3': ['s3-endpoint', 's3-region', 'backup-key-file'],
  },
  examples: [
    ['$0 restore /backup/photos ./restored', 'Then serve it with `backpack start ./restored`'],
    ['$0 restore /backup/photos ./trial --drill', 'Test the backup without reaching the application'],
    ['$0 restore /backup/photos --list', 'Show the generations'],
    ['$0 restore /backup/photos ./restored --at 3d', 'Restore the state of three days ago'],
  ],
  epilogue:
    "The new directory has one copy of every photo, the buckets and the keys. It refers to none of the original's disks or replicas.\nIf the restore is interrupted, repeat the command: it resumes.\nTo restore a bucket or folder into a running server, use `backpack rewind --from-backup`.\nExit code 0: done. 1: failed or refused. 3: done, but photos may be missing.",
  load: () => loadOwnerWork('restore'),
}

export const takeoverCommand: Command = {
  usage: 'takeover <directory> [others..]',
  describe: 'Turn a replica or disk of a lost server into the server',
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
    force: {
      type: 'boolean',
      default: false,
      describe:
        'Take over although another disk is more recent, and serve without the writes that only it has',
    },
    ...jsonOption,
  },
  examples: [
    ['$0 takeover /var/lib/backpack', 'Then: backpack start /var/lib/backpack'],
    ['$0 takeover /var/lib/backpack --dry-run', 'Check whether this replica can take over'],
  ],
  epilogue:
    'Buckets, keys, URLs and ETags are preserved. The old server and its cluster secret are rejected from then on.',
  load: () => loadOwnerWork('takeover'),
}

export const migrateCommand: Command = {
  usage: 'migrate <directory>',
  describe: 'Move a stopped server to ZooKeeper and Redis',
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
    advertise: {
      type: 'string',
      describe: 'Stay with `backpack start`, as the machine of a cluster with this name or address',
    },
    'store-port': {
      type: 'string',
      describe: 'With --advertise: the port of the first store; default: 12011',
    },
    store: {
      type: 'string',
      describe:
        'For separate daemons: the URL at which `backpack serve` will serve the local store; with several stores, repeat it as PATH=URL or ID=URL',
    },
    ...redisAccessOptions,
    'dry-run': { type: 'boolean', default: false, describe: 'Check everything, and move nothing' },
    ...jsonOption,
  },
  optionGroups: {
    'This machine': ['advertise', 'store-port', 'store'],
    ZooKeeper: ['zookeeper', 'root'],
    Redis: ['redis', 'queue-key', ...Object.keys(redisAccessOptions)],
  },
  examples: [
    [
      '$0 migrate ./data --zookeeper one:2181,two:2181,three:2181 --redis one:6379,two:6379 --advertise one',
      'Make it the first machine of a cluster',
    ],
    [
      '$0 migrate ./data --zookeeper one:2181 --redis one:6379 --store http://one:10001',
      'Move to separate daemons, with one local store',
    ],
    [
      '$0 migrate ./data --zookeeper one:2181 --redis one:6379 --store 1=http://one:10001 --store 2=http://one:10002',
      'With two disks',
    ],
  ],
  epilogue:
    'No photos are moved; buckets, keys, URLs and ETags are preserved. The command prints what to run next, and is safe to repeat.',
  load: () => loadOwnerWork('migrate'),
}
