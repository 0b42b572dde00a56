import { jsonOption, redisAccessOptions, type SharedCommand } from '@backpack/command-line'

export const statusCommand: SharedCommand = {
  usage: 'status',
  describe: 'Show the health, problems and remedies',
  options: {
    verbose: {
      type: 'boolean',
      default: false,
      describe: 'Also show every shard and disk, the history, the queue and the daemons',
    },
    watch: { type: 'boolean', default: false, describe: 'Refresh every 2 seconds until you press Ctrl-C' },
    check: {
      type: 'boolean',
      default: false,
      describe:
        'Print only problems, and exit with 1 if there is an alarm, a check could not run, or the server is stopped',
    },
    ...redisAccessOptions,
    ...jsonOption,
  },
  examples: [
    ['$0 status', 'Print the status once'],
    ['$0 status --verbose', 'Print all details'],
    ['$0 status --watch', 'Keep the status up to date'],
    ['$0 status --check', 'For cron, which mails the output'],
    ['$0 status --json', 'Print a JSON object (with --watch, one per line)'],
  ],
}
