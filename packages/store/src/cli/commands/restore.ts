import { type Command, jsonOption, quietOption } from '@backpack/command-line'
import { loadServerCommand } from '../server-command.js'

export const restoreCommand: Command = {
  usage: 'restore <backup> <directory>',
  describe: 'Make a new data directory from a backup',
  isRare: true,
  positionals: {
    backup: { type: 'string', describe: 'The target of `backpack backup`; it is only read' },
    directory: { type: 'string', describe: 'A new or empty directory; its parent must exist' },
  },
  options: {
    'skip-damaged': {
      type: 'boolean',
      default: false,
      describe: 'If files of the backup are damaged or missing, restore the photos that are intact',
    },
    ...jsonOption,
    ...quietOption,
  },
  examples: [['$0 restore /backup/photos ./restored', 'Then serve it with `backpack start ./restored`']],
  epilogue:
    "The new directory has one copy of every photo, the buckets and the keys. It refers to none of the original's disks or replicas.\nExit code 0: done. 1: failed or refused. 3: done, but photos may be missing.",
  load: () => loadServerCommand('restore'),
}
