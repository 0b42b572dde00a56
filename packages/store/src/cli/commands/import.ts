import {
  clusterSecretOption,
  type Command,
  jsonOption,
  quietOption,
  redisAccessOptions,
} from '@backpack/command-line'
import { metadataOptions, treeOptions } from '@backpack/transfer'

export const importCommand: Command = {
  usage: 'import [source] [directory]',
  describe: 'Store a directory tree, or a 2013 store',
  positionals: {
    source: {
      type: 'string',
      describe: 'The tree; a file is stored under its path in it. Or a file of export --format ndjson',
    },
    directory: { type: 'string', describe: 'The data directory, made when it is missing' },
  },
  options: {
    url: { type: 'string', describe: 'Upload to this running store instead: http://host:port/' },
    ...treeOptions,
    'from-2013': {
      type: 'string',
      describe: 'Import this data directory of a 2013 store, left as it is',
    },
    redis: {
      type: 'string',
      describe: 'With --from-2013: its Redis (host:port), only read; without it the newest records count',
    },
    ...redisAccessOptions,
    keep: { type: 'boolean', default: false, describe: 'Leave names alone that are stored already' },
    ...metadataOptions,
    verify: { type: 'boolean', default: false, describe: 'Then read every blob back and compare it' },
    report: { type: 'string', describe: 'Write a line of JSON per file here, with size and CRC-32' },
    ...clusterSecretOption,
    ...jsonOption,
    ...quietOption,
  },
  examples: [
    ['$0 import ./photos ./data', 'Store ./photos/pets/1.jpg as pets/1.jpg, and so on'],
    ['$0 import ./photos --url http://127.0.0.1:10001/', 'The same while a daemon runs'],
    ['$0 import ./old-nas ./data --name-encoding latin1', 'Store names of old systems, too'],
    ['$0 import all.ndjson ./data', 'Store what `export --format ndjson` wrote'],
    [
      "$0 import ./photos ./data --header 'Cache-Control: max-age=31536000'",
      'Browsers keep each photo for a year',
    ],
    ['$0 import ./photos ./data --verify --report done.ndjson', 'Compare everything afterwards'],
    ['$0 import --from-2013 /var/backpack --redis 127.0.0.1:6379 ./data', 'Move from the 2013 store'],
  ],
  epilogue: [
    'An import may be interrupted and started again: what is stored already, with the same size and checksum, is left alone, unless --header, --expire-after or the list of an export says something new of it. Special files are skipped, and links without --follow-links.',
    '',
    'Exit code 1: something failed, such as a file whose name cannot be read; everything else is stored.',
  ].join('\n'),
  load: async () => (await import('../run/import.js')).runImportCommand,
}
