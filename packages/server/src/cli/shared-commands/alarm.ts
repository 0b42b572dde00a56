import { jsonOption, type SharedCommand, type SharedGroup } from '@backpack/command-line'

const testCommand: SharedCommand = {
  usage: 'test',
  describe: 'Make the running server send a test alert to --alert-url',
  options: jsonOption,
  examples: [['$0 alarm test', 'Check that alerts reach you']],
}

const dismissCommand: SharedCommand = {
  usage: 'dismiss <bucket>',
  describe: 'End the alarm for a mass deletion, dropped options, a copied disk or an unreadable record',
  positionals: {
    bucket: {
      type: 'string',
      describe: 'The name of the bucket, the path of the record, OPTIONS_DROPPED or NODE_PUT_BACK',
    },
  },
  options: {
    always: {
      type: 'boolean',
      default: false,
      describe: 'Never raise it for this bucket again, until you repeat the command without this option',
    },
    force: {
      type: 'boolean',
      default: false,
      describe: 'Discard an unreadable /current-copies even if a disk is missing or cannot be checked',
    },
    ...jsonOption,
  },
  examples: [
    ['$0 alarm dismiss photos', 'Accept the deletions so far; further ones raise the alarm again'],
    ['$0 alarm dismiss cache --always', 'For a bucket whose objects are short-lived'],
    ['$0 alarm dismiss OPTIONS_DROPPED', 'Accept that a restart has ended backups or alerts'],
    ['$0 alarm dismiss NODE_PUT_BACK', 'Accept a copy of a disk that may lack recent writes'],
    ['$0 alarm dismiss /backups', 'Discard this record if it cannot be read'],
  ],
  epilogue: 'The trash stays as it is, so the bucket can still be rewound.',
}

const thresholdCommand: SharedCommand = {
  usage: 'threshold <bucket> [threshold]',
  describe: 'Show or set how many objects a bucket must lose within a day to raise an alarm',
  positionals: {
    bucket: { type: 'string', describe: 'The name of the bucket' },
    threshold: { type: 'string', describe: 'A share such as 5%, a number of objects, or `default` for 20%' },
  },
  options: jsonOption,
  examples: [
    ['$0 alarm threshold photos 1000', 'Warn when more than 1,000 objects are deleted or overwritten'],
    ['$0 alarm threshold photos 2%', 'Warn at a share of the bucket'],
    ['$0 alarm threshold photos default', 'Return to a fifth of the bucket'],
  ],
  epilogue:
    'The deletions of the last 24 hours count at once. Setting a threshold cancels `alarm dismiss --always`.',
}

export const alarmCommands: SharedGroup = {
  usage: 'alarm',
  describe: 'Test alerts, dismiss an alarm, or set its threshold',
  commands: [testCommand, dismissCommand, thresholdCommand],
  examples: [['$0 alarm test', 'Check that alerts reach you']],
}
