import { type Command } from '@backpack/command-line'
import { loadOwnerWork } from './load-work.js'
import { startOptionTable as options } from '../../options/option-table.js'

/** The options by task, with the common ones first. */
const optionGroups = {
  Serving: ['host', 'port', 'tls-cert', 'tls-key', 'public-read', 'buckets'],
  'Disks and copies': ['disk', 'replica', 'grow', 'cluster-secret-file', 'encrypted-disks'],
  Cluster: [
    'advertise',
    'zookeeper',
    'root',
    'redis',
    'redis-user',
    'redis-password-file',
    'redis-tls',
    'redis-ca-file',
  ],
  'Nightly backup': [
    'backup-to',
    'backup-at',
    'backup-keep',
    'backup-rate',
    'backup-verify',
    'backup-key-file',
    's3-endpoint',
    's3-region',
  ],
  Alerts: [
    'alert-url',
    'alert-url-file',
    'alert-format',
    'alert-authorization-file',
    'heartbeat-url',
    'heartbeat-url-file',
  ],
  Images: ['presets', 'images-config', 'sizes-bytes-max'],
  'Deleted objects': ['keep-deleted', 'erase-after', 'compact-garbage', 'compact-grace'],
  'Domains, proxies and further ports': [
    's3-domain',
    'trusted-proxy',
    'allow-forwarded',
    'plain-port',
    'store-port',
  ],
  Logging: ['log-level', 'request-log'],
  'Limits and tuning': [
    'workers',
    'connections-max',
    'blob-bytes-max',
    'upload-silence',
    'upload-rate',
    'reserve-bytes',
    'durability',
    'scrub-days',
    'batch-blobs-max',
  ],
} satisfies Record<string, (keyof typeof options)[]>

export const startCommand: Command = {
  usage: 'start [directory]',
  describe: 'Serve S3 and variants on one port',
  positionals: {
    directory: {
      type: 'string',
      default: './data',
      describe: 'The data directory; it is created if missing',
    },
  },
  options,
  optionGroups,
  examples: [
    ['$0 start', 'Serve ./data to this machine, without a key'],
    ['$0 start /var/lib/backpack --host 0.0.0.0', 'Serve other machines, with the key in the environment'],
    ['$0 start ./data --buckets buckets.yaml', 'Create the declared buckets with their settings'],
    ['$0 start ./data --disk /mnt/a --disk /mnt/b', 'Keep a copy on each of two disks'],
    ['$0 start ./data --replica http://two:10001', 'Keep a further copy on another machine'],
    ['$0 start ./data --grow /mnt/a,/mnt/b --grow /mnt/c,/mnt/d', 'Use the space of two pairs of disks'],
    [
      '$0 start ./data --advertise one --zookeeper one:2181,two:2181,three:2181 --redis one:6379,two:6379 --cluster-secret-file secret',
      'Be one machine of a cluster',
    ],
    ['$0 start ./data --backup-to /backup/photos', 'Back up every night'],
    [
      '$0 start ./data --backup-to /backup/photos --backup-to s3://backups/photos --s3-endpoint https://s3.example.com --backup-key-file backup.key',
      'Back up at home and off site',
    ],
  ],
  epilogue: [
    'Environment:',
    'BACKPACK_ACCESS_KEY and BACKPACK_SECRET_KEY create an admin key; BACKPACK_ACCESS_KEY_FILE and',
    'BACKPACK_SECRET_KEY_FILE name files that contain them. BACKPACK_BUCKET creates a bucket; the',
    'first start creates the bucket photos otherwise.',
  ].join('\n'),
  load: () => loadOwnerWork('start'),
}
