// The commands that repair a store, reclaim its space or restore its blobs.
import { clusterSecretOption, type Command, jsonOption, quietOption } from '@backpack/command-line'
import { keyMapOptions } from './serve.js'
import { defaultUrl } from '@backpack/transfer'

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

export const rebuildCommand: Command = {
  usage: 'rebuild <directory>',
  describe: 'Write the index logs anew from volumes',
  isRare: true,
  positionals: {
    directory: { type: 'string', describe: 'The data directory; its daemon must be stopped' },
  },
  options: { ...jsonOption, ...quietOption },
  examples: [['$0 rebuild ./data', 'Read every volume and write its index log anew']],
  load: async () => (await import('../run/rebuild.js')).runRebuild,
}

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

export const holdCommand: Command = {
  usage: 'hold <directory>',
  describe: 'Keep all volumes while you copy the directory',
  isRare: true,
  positionals: { directory: { type: 'string', describe: 'The data directory; its store may run' } },
  options: {
    for: {
      type: 'string',
      default: '6h',
      describe: 'Go on after this time at the latest (30m, 2d); at most 7d',
    },
    release: { type: 'boolean', default: false, describe: 'The copy is done: go on now' },
    ...jsonOption,
  },
  examples: [
    ['$0 hold ./data', 'Before you copy a store that runs'],
    ['$0 hold ./data --release', 'When the copy is done'],
    ['$0 hold ./data --for 2d', 'Keep the volumes for a very long copy'],
  ],
  epilogue:
    'Compaction moves photos out of a volume and then removes it. A copy that takes longer than the grace time of the store (`backpack serve --compact-grace`) could miss them. While the store is held, emptied volumes stay, so it needs more space. Leave names/, sizes/, incoming/ and *.tmp out of the copy: these files come and go all the same.',
  load: async () => (await import('../run/hold.js')).runHold,
}
