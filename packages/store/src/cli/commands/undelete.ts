import { clusterSecretOption, type Command, jsonOption } from '@backpack/command-line'
import { defaultUrl } from '@backpack/transfer'
import { keyMapOptions } from './key-map-options.js'

export const undeleteCommand: Command = {
  usage: 'undelete <name> [directory]',
  describe: 'Bring back a deleted or overwritten blob',
  positionals: {
    name: { type: 'string', describe: 'The name of the blob' },
    directory: { type: 'string', describe: 'The data directory of a store that does not run' },
  },
  options: {
    url: { type: 'string', describe: `Where the store is, if it runs; default: ${defaultUrl}` },
    list: { type: 'boolean', default: false, describe: 'Only say what could be brought back' },
    version: {
      type: 'string',
      describe: 'Bring back this version, as --list prints it; default: the one before the present one',
    },
    ...keyMapOptions,
    ...clusterSecretOption,
    ...jsonOption,
  },
  examples: [
    ['$0 undelete cat.jpg', 'Bring it back as it was before it was deleted or overwritten'],
    ['$0 undelete cat.jpg --list', 'Say which versions there are'],
    ['$0 undelete cat.jpg --version 019b7ca990700007', 'Choose one of them'],
    ['$0 undelete cat.jpg ./data', 'In a store that does not run'],
  ],
  epilogue: [
    'What it replaces can be brought back in the same way. So the same command again undoes it, if the blob was overwritten.',
    '',
    'A store keeps deleted and overwritten blobs for as long as `backpack serve --keep-deleted` says, and without that until compaction needs their space.',
    '',
    'In a cluster, use `backpack-cluster undelete`: it brings the blob back on all nodes of its shard.',
    '',
    'Exit code 1: there is nothing to bring back, or the store refuses.',
  ].join('\n'),
  load: async () => (await import('../run/undelete.js')).runUndelete,
}
