import {
  clusterSecretOption,
  type Command,
  jsonOption,
  quietOption,
  redisAccessOptions,
} from '@backpack/command-line'
import { metadataOptions, treeOptions } from '@backpack/transfer'

/** @backpack/server adds the form for buckets, and describes the arguments of both. */
export const importCommand: Omit<Command, 'describe'> = {
  usage: 'import [source] [directory]',
  options: {
    store: {
      type: 'boolean',
      default: false,
      describe: 'Import into a single store in the directory, and create the store if it is missing',
    },
    url: {
      type: 'string',
      describe: 'Upload to this running store instead of a data directory: http://host:port/',
    },
    ...treeOptions,
    'from-2013': {
      type: 'string',
      describe: 'Import this data directory of a 2013 store, without modifying it',
    },
    redis: {
      type: 'string',
      describe:
        'With --from-2013: the Redis of that store (host:port), which is only read; without it, the newest record of each name is used',
    },
    ...redisAccessOptions,
    keep: { type: 'boolean', default: false, describe: 'Skip names that are already stored' },
    yes: { type: 'boolean', default: false, describe: 'Do not ask if private objects may become readable' },
    ...metadataOptions,
    verify: {
      type: 'boolean',
      default: false,
      describe: 'After the import, read every blob back and compare it with its source',
    },
    report: {
      type: 'string',
      describe: 'Write a report to this file: one line of JSON per imported file, with size and CRC-32',
    },
    ...clusterSecretOption,
    ...jsonOption,
    ...quietOption,
  },
  examples: [
    [
      '$0 import ./photos ./store --store',
      'Store ./photos/pets/1.jpg in a new single store as pets/1.jpg, and so on',
    ],
    ['$0 import ./photos --url http://127.0.0.1:10001/', 'Import into a running store'],
    ['$0 import ./old-nas ./store --name-encoding latin1', 'Import file names in a legacy encoding'],
    ['$0 import all.ndjson ./store', 'Store what `export --format ndjson` wrote'],
    [
      "$0 import ./photos ./store --header 'Cache-Control: max-age=31536000'",
      'Let browsers cache each photo for a year',
    ],
    ['$0 import ./photos ./store --verify --report done.ndjson', 'Compare everything afterwards'],
    ['$0 import --from-2013 /var/backpack --redis 127.0.0.1:6379 ./store', 'Migrate from a 2013 store'],
  ],
  epilogue: [
    'You can interrupt an import and run it again. Blobs that are already stored with the same size and checksum are skipped, unless --header, --expire-after or the list of an export changes their metadata. Special files are skipped, and so are symbolic links without --follow-links.',
    '',
    'Exit code 1: something failed, such as a file whose name cannot be read; everything else is stored.',
  ].join('\n'),
  load: async () => (await import('../run/import.js')).runImportCommand,
}
