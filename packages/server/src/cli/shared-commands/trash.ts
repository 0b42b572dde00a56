import {
  compactOptions,
  jsonOption,
  redisAccessOptions,
  type SharedCommand,
  type SharedGroup,
} from '@backpack/command-line'

const listCommand: SharedCommand = {
  usage: 'list <folder>',
  describe: 'List deleted and overwritten objects that can be restored',
  positionals: {
    folder: { type: 'string', describe: 'BUCKET, or BUCKET/PREFIX for the names that begin with PREFIX' },
  },
  options: {
    since: {
      type: 'string',
      describe:
        'Only changes after this time: ISO 8601, a local time such as "2026-01-31 14:30", or a duration such as 2h',
    },
    ...redisAccessOptions,
    json: { type: 'boolean', default: false, describe: 'Print one line of JSON for each version' },
  },
  examples: [
    ['$0 trash list photos', 'List the trash of a bucket, even a removed one'],
    ['$0 trash list photos/2026/ --since 2h', 'Show what a folder has lost in the last two hours'],
  ],
  epilogue: 'To undo a change and all later ones, pass its time to `rewind --to`.',
}

const emptyCommand: SharedCommand = {
  usage: 'empty <bucket>',
  describe: "Permanently discard a bucket's trash, and free its space",
  positionals: {
    bucket: { type: 'string', describe: 'The name of the bucket, even a removed one, or its namespace' },
  },
  options: {
    yes: {
      type: 'boolean',
      default: false,
      describe: 'Empty it; by default, only show what that would free and cost',
    },
    'min-garbage': { ...compactOptions['min-garbage'], default: '0' },
    ...redisAccessOptions,
    ...jsonOption,
  },
  examples: [
    ['$0 trash empty photos', 'Show how much space the trash of a bucket takes, and what freeing it costs'],
    ['$0 trash empty photos --yes', 'Free that space'],
    ['$0 trash empty photos --yes --min-garbage 10', 'Empty it, but rewrite only the volumes that free much'],
  ],
  epilogue: [
    'Objects that were deleted or overwritten until now can no longer be restored, and the bucket cannot be rewound to an earlier time. The stores compact every volume that contains such an object, which can rewrite whole disks. With --min-garbage, the objects in skipped volumes stay on the disks, but cannot be restored either.',
    '',
    'Exit code 1 can also mean that the trash is empty, but a store has not freed its space yet.',
  ].join('\n'),
}

export const trashCommands: SharedGroup = {
  usage: 'trash',
  describe: 'List or free deleted and overwritten objects',
  commands: [listCommand, emptyCommand],
  examples: [['$0 trash list photos --since 1d', 'Show what was deleted or overwritten since yesterday']],
}
