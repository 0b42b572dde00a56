import {
  type Command,
  imageOptions,
  logLevelOption,
  storeOptions,
  uploadOptions,
} from '@backpack/command-line'
import { loadServerCommand } from '../server-command.js'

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
      describe: 'Listen at this address; any but loopback needs a key',
    },
    port: { type: 'string', default: '12002', describe: 'Listen on this port; 0 picks a free one' },
    'tls-cert': {
      type: 'string',
      describe: 'Serve HTTPS with this PEM certificate; it is reloaded when it changes',
    },
    'tls-key': { type: 'string', describe: 'The private key of the certificate' },
    'public-read': {
      type: 'boolean',
      default: false,
      describe: 'Let anybody read, but not list, the objects of BACKPACK_BUCKET',
    },
    disk: {
      type: 'string',
      describe:
        'Keep a copy in this existing directory; repeat it for each disk; default: one copy in the data directory',
    },
    replica: {
      type: 'string',
      describe:
        'Keep a copy on the `backpack serve` at this URL, which has the cluster secret; can be repeated',
    },
    'cluster-secret-file': {
      type: 'string',
      describe:
        'The secret shared with replicas; default: BACKPACK_CLUSTER_SECRET, else the generated <directory>/cluster-secret',
    },
    'plain-port': { type: 'string', describe: 'Also serve the plain API of 2013, on this port, without TLS' },
    'store-port': {
      type: 'string',
      default: '0',
      describe: 'The loopback port of store 1; store 2 takes the next, and so on; 0 picks free ones',
    },
    ...imageOptions,
    ...storeOptions,
    ...uploadOptions,
    ...logLevelOption('warn'),
  },
  examples: [
    ['$0 start', 'Serve ./data to this machine, without a key'],
    ['$0 start /var/lib/backpack --host 0.0.0.0', 'Serve other machines, with the key in the environment'],
    ['$0 start ./data --disk /mnt/a --disk /mnt/b', 'Keep a copy on each of two disks'],
    ['$0 start ./data --replica http://two:10001', 'Keep a further copy on another machine'],
  ],
  epilogue: [
    'Environment:',
    'BACKPACK_ACCESS_KEY and BACKPACK_SECRET_KEY create an admin key; BACKPACK_ACCESS_KEY_FILE and',
    'BACKPACK_SECRET_KEY_FILE name files that contain them. BACKPACK_BUCKET creates a bucket; the',
    'first start creates the bucket photos otherwise.',
  ].join('\n'),
  load: () => loadServerCommand('start'),
}
