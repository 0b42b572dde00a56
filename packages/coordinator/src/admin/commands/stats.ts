import { type Command, jsonOption } from '@backpack/command-line'

export const statsCommand: Command = {
  usage: 'stats',
  describe: 'Show the totals of the cluster',
  isRare: true,
  options: jsonOption,
  examples: [
    ['$0 stats', 'For people'],
    ['$0 stats --json', 'For machines'],
  ],
  load: async () => (await import('../run/stats.js')).runStats,
}
