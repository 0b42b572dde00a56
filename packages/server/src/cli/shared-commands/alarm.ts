import { jsonOption, type SharedCommand, type SharedGroup } from '@backpack/command-line'

const testCommand: SharedCommand = {
  usage: 'test',
  describe: 'Make the running server send a test alert to its --alert-url',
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

export const alarmCommands: SharedGroup = {
  usage: 'alarm',
  describe: 'Send a test alert, or dismiss an alarm',
  commands: [testCommand, dismissCommand],
  examples: [['$0 alarm test', 'Check that alerts reach you']],
}
