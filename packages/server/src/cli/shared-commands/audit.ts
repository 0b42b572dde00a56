import type { SharedCommand } from '@backpack/command-line'

export const auditCommand: SharedCommand = {
  usage: 'audit',
  describe: 'Show who changed keys, access and retention',
  options: {
    since: {
      type: 'string',
      describe:
        'Show only records from this time on: ISO 8601, a local date and time, or a duration such as 2h',
    },
    key: { type: 'string', describe: 'Show only changes that this access key made, or that concern it' },
    bucket: { type: 'string', describe: 'Show only changes of this bucket' },
    json: { type: 'boolean', default: false, describe: 'Print one JSON object per line' },
  },
  examples: [
    ['$0 audit --since 7d', 'Show the changes of the last week'],
    ['$0 audit --key app', 'Show what the key app has changed, and who gave it access'],
    ['$0 audit --bucket photos --json', 'Print the changes of one bucket, with their full values'],
  ],
  epilogue:
    'Changes are always recorded. Uploads, reads and deletes are not in this log: to record them, start the server with --request-log.',
}
