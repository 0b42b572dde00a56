// The commands that repair a store or protect its volumes.
import { type Command, jsonOption, quietOption } from '@backpack/command-line'

export const rebuildCommand: Command = {
  usage: 'rebuild <directory>',
  describe: 'Rebuild the index logs from the volumes',
  positionals: {
    directory: { type: 'string', describe: 'The data directory; the store must be stopped' },
  },
  options: { ...jsonOption, ...quietOption },
  examples: [['$0 rebuild ./store', 'Read every volume and rebuild its index log']],
  load: async () => (await import('../run/rebuild.js')).runRebuild,
}

export const holdCommand: Command = {
  usage: 'hold <directory>',
  describe: 'Keep all volumes while you copy the directory',
  positionals: { directory: { type: 'string', describe: 'The data directory; the store may be running' } },
  options: {
    for: {
      type: 'string',
      default: '6h',
      describe: 'Release the hold automatically after this time (30m, 2d); at most 7d',
    },
    release: {
      type: 'boolean',
      default: false,
      describe: 'Release the hold now, because the copy has finished',
    },
    ...jsonOption,
  },
  examples: [
    ['$0 hold ./store', 'Before you copy a running store'],
    ['$0 hold ./store --release', 'When the copy is done'],
    ['$0 hold ./store --for 2d', 'Keep the volumes for a very long copy'],
  ],
  epilogue:
    'Compaction moves photos out of a volume and then removes it. A copy that takes longer than the grace period (`backpack serve --compact-grace`) could miss them. During a hold, compacted volumes are kept, so the store needs more space. Exclude names/, sizes/, incoming/ and *.tmp from the copy: the hold does not cover these files.',
  load: async () => (await import('../run/hold.js')).runHold,
}
