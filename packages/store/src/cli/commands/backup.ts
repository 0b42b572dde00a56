import { type Command, jsonOption, quietOption } from '@backpack/command-line'
import { loadServerCommand } from '../server-command.js'

export const backupCommand: Command = {
  usage: 'backup <directory> <target>',
  describe: 'Back up the photos, buckets and keys of a server',
  isRare: true,
  positionals: {
    directory: { type: 'string', describe: 'The data directory of `backpack start`; the server may run' },
    target: {
      type: 'string',
      describe: 'A new or empty directory, or the previous backup of this server; its parent must exist',
    },
  },
  options: {
    verify: {
      type: 'boolean',
      default: false,
      describe: 'Reread all of the source and the backup, and replace damaged files of the backup',
    },
    wait: {
      type: 'string',
      default: '30s',
      describe: 'How long to wait for a local copy to catch up with the other copies',
    },
    force: {
      type: 'boolean',
      default: false,
      describe: 'Replace the previous backup even if the source is incomplete, damaged or older',
    },
    ...jsonOption,
    ...quietOption,
  },
  examples: [
    ['$0 backup ./data /backup/photos', 'Copy what is new or changed since the last run'],
    ['$0 backup ./data /backup/photos --verify', 'Also check everything that was copied earlier'],
  ],
  epilogue:
    'The backup has everything that was acknowledged before the command began. It contains the secret keys.\nExit code 0: done. 1: failed or refused; the previous backup is unchanged. 3: done, but damage or missing data was found.',
  load: () => loadServerCommand('backup'),
}
