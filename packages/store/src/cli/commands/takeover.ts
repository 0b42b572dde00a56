import type { Command } from '@backpack/command-line'
import { loadServerCommand } from '../server-command.js'

export const takeoverCommand: Command = {
  usage: 'takeover <directory>',
  describe: 'Turn a replica into the server',
  isRare: true,
  examples: [['$0 takeover ./data', 'Turn a replica into the server']],
  load: () => loadServerCommand('takeover'),
}
