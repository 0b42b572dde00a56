import { type Command, jsonOption, redisAccessOptions } from '@backpack/command-line'

export const statusCommand: Command = {
  usage: 'status',
  describe: 'Show shards, nodes up or down, queue, daemons',
  options: {
    watch: { type: 'boolean', default: false, describe: 'Again every 2 s, until Ctrl-C' },
    ...redisAccessOptions,
    ...jsonOption,
  },
  examples: [
    ['$0 status --zookeeper one:2181', 'One screen'],
    ['$0 status --watch', 'A screen that stays'],
    ['$0 status --json', 'One JSON object; with --watch one per line'],
  ],
  load: async () => (await import('../run/status.js')).runStatus,
}
