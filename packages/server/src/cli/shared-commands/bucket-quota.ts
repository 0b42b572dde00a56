import { editOptions, type SharedCommand } from '@backpack/command-line'

export const quotaCommand: SharedCommand = {
  usage: 'quota <name> [size]',
  describe: 'Limit the size of a bucket, or show how much of its quota it has used',
  positionals: {
    name: { type: 'string', describe: 'The name of the bucket' },
    size: { type: 'string', describe: 'The quota, such as 500gb' },
  },
  options: {
    off: { type: 'boolean', default: false, describe: 'Remove the quota' },
    ...editOptions,
  },
  examples: [
    ['$0 bucket quota photos 500gb', 'Refuse uploads beyond this size, and warn at 90 % of it'],
    ['$0 bucket quota photos', 'Show the quota, the size and the unfinished uploads'],
    ['$0 bucket quota photos --off', 'Remove the quota'],
  ],
  epilogue:
    'The size includes unfinished uploads, but not the trash, variants or further copies. Reads, deletes and undoing a deletion always work.',
}
