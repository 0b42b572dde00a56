import type { Command } from '@backpack/command-line'
import { loadServerCommand } from '../server-command.js'

export const backupCommand: Command = {
  usage: 'backup <directory> <target>',
  describe: 'Back up the directory of a server',
  isRare: true,
  examples: [['$0 backup ./data', 'Back up the directory of a server']],
  load: () => loadServerCommand('backup'),
}
