import type { Command } from '@backpack/command-line'
import { loadServerCommand } from '../server-command.js'

export const migrateCommand: Command = {
  usage: 'migrate <directory>',
  describe: 'Move a server to ZooKeeper and Redis',
  isRare: true,
  examples: [['$0 migrate ./data', 'Move a server to ZooKeeper and Redis']],
  load: () => loadServerCommand('migrate'),
}
