import { jsonOption, redisAccessOptions, type SharedCommand } from '@backpack/command-line'

export const lostCommand: SharedCommand = {
  usage: 'lost [photos]',
  describe: 'List, revert or delete photos without an intact copy',
  positionals: {
    photos: {
      type: 'string',
      describe: 'BUCKET, BUCKET/FOLDER/, BUCKET/NAME or SHARD:NAME; by default, all photos',
    },
  },
  options: {
    earlier: {
      type: 'boolean',
      default: false,
      describe: 'Replace each with its earlier version, which is private in a bucket with ACLs',
    },
    delete: { type: 'boolean', default: false, describe: 'Delete them' },
    yes: {
      type: 'boolean',
      default: false,
      describe: 'Carry out --earlier or --delete; by default, only show the plan',
    },
    ...redisAccessOptions,
    ...jsonOption,
  },
  examples: [
    ['$0 lost', 'List the photos whose newest version is lost or damaged on every copy'],
    ['$0 lost photos/cat.jpg --earlier --yes', 'Serve the earlier version of one photo'],
    ['$0 lost photos --delete --yes', 'Give up the lost photos of a bucket'],
  ],
  epilogue: [
    'If you have a backup, try `rewind BUCKET --to now --from-backup TARGET` first.',
    '',
    'Exit code 3 means that losses remain. While a store cannot be checked, nothing is changed, and the exit code is 1.',
  ].join('\n'),
}
