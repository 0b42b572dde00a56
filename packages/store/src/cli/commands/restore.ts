import type { Command } from '@backpack/command-line'
import { loadServerCommand } from '../server-command.js'

export const restoreCommand: Command = {
  usage: 'restore <backup> <directory>',
  describe: 'Make a data directory from a backup',
  isRare: true,
  examples: [['$0 restore ./data', 'Make a data directory from a backup']],
  load: () => loadServerCommand('restore'),
}
