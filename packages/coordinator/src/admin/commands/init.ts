import type { Command } from '@backpack/command-line'
import { editOptions } from './shared-options.js'

export const initCommand: Command = {
  usage: 'init <servers>',
  describe: 'Make the maps and the queue where missing',
  positionals: {
    servers: { type: 'string', describe: 'Redis servers of the queue, host:port,host:port' },
  },
  options: {
    key: {
      type: 'string',
      default: 'backpack-queue',
      describe: "What the queue's keys in Redis begin with",
    },
    ...editOptions,
  },
  examples: [
    ['$0 init one:13001,two:13002 --zookeeper one:2181', 'A new cluster below /backpack'],
    ['$0 init one:13001,two:13002 --dry-run', 'Only say what is missing'],
  ],
  load: async () => (await import('../run/init.js')).runInit,
}
