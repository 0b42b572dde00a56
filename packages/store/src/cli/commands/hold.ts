import { type Command, jsonOption } from '@backpack/command-line'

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
