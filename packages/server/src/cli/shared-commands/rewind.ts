import {
  backupKeyOption,
  jsonOption,
  redisAccessOptions,
  s3Options,
  type SharedCommand,
} from '@backpack/command-line'

export const rewindCommand: SharedCommand = {
  usage: 'rewind <folder>',
  describe: 'Return a bucket or folder to an earlier time',
  positionals: {
    folder: { type: 'string', describe: 'BUCKET, or BUCKET/PREFIX for the names that begin with PREFIX' },
  },
  options: {
    to: {
      type: 'string',
      describe:
        'The time (required): ISO 8601, a local time such as "2026-01-31 14:30", or a duration such as 2h',
    },
    yes: { type: 'boolean', default: false, describe: 'Make the changes; default: only print the plan' },
    'delete-newer': {
      type: 'boolean',
      default: false,
      describe: 'Also delete the objects that did not exist at that time',
    },
    'restore-newer': {
      type: 'boolean',
      default: false,
      describe: 'Also restore the objects that were created after that time and deleted since',
    },
    'include-uncertain': {
      type: 'boolean',
      default: false,
      describe:
        'Where the history does not cover that time, restore the newest surviving version from before it',
    },
    'include-erased': {
      type: 'boolean',
      default: false,
      describe: 'Also restore what `erase` has erased, while the disks or the backup have it',
    },
    as: {
      type: 'string',
      describe:
        'The name under which a removed bucket returns; default: its own, or NAME-recovered if that is in use',
    },
    'from-backup': {
      type: 'string',
      describe: 'Read the earlier objects from this target of `backpack backup`; default: from the trash',
    },
    verify: {
      type: 'boolean',
      default: false,
      describe:
        'With --from-backup, read every object to find damage; default: only those that are known to be damaged',
    },
    ...backupKeyOption,
    ...s3Options,
    ...redisAccessOptions,
    ...jsonOption,
  },
  optionGroups: {
    'The rewind': ['to', 'yes', 'as'],
    'Which objects to change': ['delete-newer', 'restore-newer', 'include-uncertain', 'include-erased'],
    'From a backup': ['from-backup', 'verify', 's3-endpoint', 's3-region', 'backup-key-file'],
  },
  examples: [
    ['$0 rewind photos --to 2h', 'Show what a rewind by two hours would change'],
    ['$0 rewind photos --to 2h --restore-newer --yes', 'Undo every deletion of the last two hours'],
    ['$0 rewind photos/2026/ --to "2026-01-31 14:30" --yes', 'Rewind one folder'],
    ['$0 rewind photos/2026/ --to 20d --from-backup /backup/photos', 'Go back further than the trash'],
  ],
  epilogue: [
    'A rewind writes new versions, so another rewind can undo it. It leaves objects alone that are written while it runs, and you can interrupt and repeat it. A removed bucket returns as a private one, but objects with a public ACL stay public.',
    '',
    'Exit code 3: the earlier state of some objects was unknown or no longer available.',
  ].join('\n'),
}
