import { type Command, logLevelOption, uploadOptions } from '@backpack/command-line'
import { keyMapOptions } from './key-map-options.js'

export const serveCommand: Command = {
  usage: 'serve <directory>',
  describe: 'Serve a data directory over HTTP',
  positionals: { directory: { type: 'string', describe: 'The data directory; it is made when missing' } },
  options: {
    host: { type: 'string', default: '127.0.0.1', describe: 'Listen at this address' },
    port: { type: 'string', default: '10001', describe: 'Listen on this port; 0 takes a free one' },
    durability: {
      type: 'string',
      default: 'sync',
      describe: 'Answer a PUT once it survives a power cut (sync), or once the system has it (os)',
    },
    ...keyMapOptions,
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
      default: '25',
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
    standalone: {
      type: 'boolean',
      default: false,
      describe: 'No other store has copies of these blobs, so deleted names need not be remembered for it',
    },
    'scrub-days': {
      type: 'string',
      default: '30',
      describe: 'Read every blob once in so many days, to find damage; 0: never',
    },
    'name-index': {
      type: 'boolean',
      describe: 'Keep an ordered index of all names, for listings; default: from the first listing on',
    },
    'batch-blobs-max': {
      type: 'string',
      describe: 'At most so many blobs share one write and sync; default: 1024',
    },
    'blob-bytes-max': { type: 'string', describe: 'Refuse blobs larger than this; default: 1gb' },
    'cluster-secret-file': {
      type: 'string',
      describe:
        'Take writes only when they are signed with the secret in this file; default: BACKPACK_CLUSTER_SECRET',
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
  examples: [
    ['$0 serve ./data', 'Serve ./data on http://127.0.0.1:10001/'],
    ['$0 serve ./data --host 0.0.0.0 --port 80', 'Serve everybody who can reach this machine'],
    ['$0 serve ./data --reserve-bytes 10gb', 'Stop taking blobs while 10 GB of the disk are free'],
    [
      '$0 serve ./data --host 10.0.0.5 --cluster-secret-file /etc/backpack/secret',
      'Take writes from daemons of the cluster only',
    ],
    ['$0 serve ./data --redis 127.0.0.1:6379', 'Keep the key map in Redis, as in 2013'],
  ],
  load: async () => (await import('../run/serve.js')).runServe,
}
