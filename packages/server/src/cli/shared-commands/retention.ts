import { editOptions, type SharedCommand } from '@backpack/command-line'

export const retentionCommand: SharedCommand = {
  usage: 'retention',
  describe: 'Show or set how long the trash is kept',
  options: {
    default: {
      type: 'boolean',
      default: false,
      describe:
        'Keep deleted and overwritten objects for 7 days, or at least 24 hours if a disk is nearly full',
    },
    'keep-deleted': {
      type: 'string',
      describe: 'Keep them for this long (12h, 30d), even if a disk becomes full; 0 clears the setting',
    },
    'erase-after': {
      type: 'string',
      describe:
        'Erase their data from the disks within this time (24h), which caps retention; 0 clears the setting',
    },
    yes: { type: 'boolean', default: false, describe: 'Shorten the retention without asking' },
    ...editOptions,
  },
  examples: [
    ['$0 retention', 'Show the setting, and the stores that differ from it'],
    ['$0 retention --default', 'Use the retention of a new server'],
    ['$0 retention --keep-deleted 30d', 'Keep deleted objects for 30 days'],
    ['$0 retention --keep-deleted 0 --erase-after 0', 'Clear both periods'],
  ],
  epilogue: [
    'The setting applies to every store, without a restart. A shorter period permanently discards the older part of the trash, so the command asks first. A script needs --yes.',
    '',
    'A store that is down gets the change when it returns. The command waits up to 20 seconds for the others, and warns about each store that lacks the change.',
  ].join('\n'),
}
