import { clusterSecretOption, type Command, jsonOption, quietOption } from '@backpack/command-line'
import { keyMapOptions } from './key-map-options.js'

export const compactCommand: Command = {
  usage: 'compact [directory]',
  describe: 'Give back the space of deleted blobs',
  positionals: {
    directory: { type: 'string', describe: 'The data directory of a store that does not run' },
  },
  options: {
    url: { type: 'string', describe: 'Compact this running store instead: http://host:port/' },
    'dry-run': { type: 'boolean', default: false, describe: 'Only say what would come back' },
    'min-garbage': {
      type: 'string',
      default: '25',
      describe: 'Leave volumes alone of which less than so many percent would come back',
    },
    'compact-rate': {
      type: 'string',
      describe:
        'Move at most so much a second (500kb, 1gb); default: 32mb with --url, else as fast as possible',
    },
    ...keyMapOptions,
    ...clusterSecretOption,
    ...jsonOption,
    ...quietOption,
  },
  examples: [
    ['$0 compact ./data --dry-run', 'Say how much space would come back'],
    ['$0 compact --url http://127.0.0.1:10001/', 'Compact a store while it runs'],
    [
      '$0 compact --url http://127.0.0.1:10001/ --compact-rate 1gb',
      'The same, as fast as possible: downloads wait longer meanwhile',
    ],
  ],
  epilogue: [
    'What is still needed of a volume moves to another one, and the old volume is removed. So the disk needs room for the rest of one volume. Downloads and uploads go on meanwhile.',
    '',
    'It may be interrupted and started again: what has moved stays moved.',
    '',
    'Exit code 1: damage was found, or a volume stays because the disk lacks room.',
  ].join('\n'),
  load: async () => (await import('../run/compact.js')).runCompact,
}
