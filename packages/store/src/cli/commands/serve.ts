import {
  type Command,
  logLevelOption,
  storeOptions,
  uploadOptions,
  redisAccessOptions,
} from '@backpack/command-line'

/** --redis and --redis-prefix choose the key map with which a command opens the store. */
export const keyMapOptions = {
  redis: {
    type: 'string',
    describe: 'Keep the key map in this Redis (host:port) instead of in memory',
  },
  'redis-prefix': {
    type: 'string',
    describe: "The prefix of every Redis key; '' gives the unprefixed keys of 2013",
    implies: 'redis',
  },
  ...redisAccessOptions,
} as const

export const serveCommand: Command = {
  usage: 'serve <directory>',
  describe: 'Serve a single store over HTTP, such as a replica',
  positionals: { directory: { type: 'string', describe: 'The data directory; it is made when missing' } },
  options: {
    host: {
      type: 'string',
      default: '127.0.0.1',
      describe:
        'Listen on this address; beyond loopback, the store needs a cluster secret or --allow-unsigned',
    },
    port: { type: 'string', default: '10001', describe: 'Listen on this port; 0 picks a free one' },
    ...storeOptions,
    ...keyMapOptions,
    standalone: {
      type: 'boolean',
      default: false,
      describe:
        'Declare that this store has no replicas, so that compaction can drop the records of deleted names',
    },
    'name-index': {
      type: 'boolean',
      describe: 'Maintain a sorted index of all names, for listings; default: built at the first listing',
    },
    'cluster-secret-file': {
      type: 'string',
      describe:
        'Accept only writes that are signed with the cluster secret in this file; default: BACKPACK_CLUSTER_SECRET',
    },
    'allow-unsigned': {
      type: 'boolean',
      default: false,
      describe:
        'Listen beyond loopback even without a cluster secret; anybody who reaches the port can then read, overwrite and delete',
    },
    'redirect-token-file': {
      type: 'string',
      describe: 'Serve links that a gateway signed with the token in this file',
    },
    'refuse-unsigned-reads': {
      type: 'boolean',
      default: false,
      describe: 'Serve blobs only to signed requests and links; needs a cluster secret or a redirect token',
    },
    ...uploadOptions,
    ...logLevelOption('info'),
  },
  optionGroups: {
    Serving: ['host', 'port', 'name-index', 'log-level'],
    Access: ['cluster-secret-file', 'allow-unsigned', 'redirect-token-file', 'refuse-unsigned-reads'],
    'Deleted blobs': ['keep-deleted', 'erase-after', 'compact-garbage', 'compact-grace', 'standalone'],
    Disk: ['reserve-bytes', 'sizes-bytes-max', 'durability', 'scrub-days'],
    Limits: ['connections-max', 'blob-bytes-max', 'batch-blobs-max', 'upload-silence', 'upload-rate'],
    'Key map in Redis': [...Object.keys(keyMapOptions)],
  },
  examples: [
    ['$0 serve ./store', 'Serve ./store on http://127.0.0.1:10001/'],
    [
      '$0 serve ./store --host 0.0.0.0 --port 80 --allow-unsigned',
      'Serve everybody, on all network interfaces',
    ],
    ['$0 serve ./store --reserve-bytes 10gb', 'Reject uploads when only 10 GB are free'],
    [
      '$0 serve ./store --host 10.0.0.5 --cluster-secret-file /etc/backpack/secret',
      'Accept writes only from the daemons of the cluster',
    ],
    ['$0 serve ./store --redis 127.0.0.1:6379', 'Keep the key map in Redis, as in 2013'],
  ],
  load: async () => (await import('../run/serve.js')).runServe,
}
