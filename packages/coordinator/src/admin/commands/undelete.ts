import { type Command, jsonOption } from '@backpack/command-line'

export const undeleteCommand: Command = {
  usage: 'undelete <photo>',
  describe: 'Bring back a deleted photo, on all nodes',
  positionals: { photo: { type: 'string', describe: 'Its address: <bucket>/<name> or <shard>:<name>' } },
  options: {
    list: { type: 'boolean', default: false, describe: 'Only say what could be brought back' },
    version: {
      type: 'string',
      describe: 'Bring back this version, as --list prints it; default: the one before the present one',
    },
    coordinator: {
      type: 'string',
      describe: 'Ask the coordinator at this address; default: the first that answers',
    },
    ...jsonOption,
  },
  examples: [
    ['$0 undelete photos/cat.jpg', 'Bring it back as it was before it was deleted or overwritten'],
    ['$0 undelete 1:cat.jpg --list', 'Say which versions there are, and on which nodes'],
    ['$0 undelete 1:cat.jpg --version 019b7ca990700007', 'Choose one of them'],
  ],
  epilogue: [
    'What it replaces can be brought back in the same way. So the same command again undoes it, if the photo was overwritten.',
    '',
    'Stores keep deleted and overwritten photos for as long as `backpack serve --keep-deleted` says, and without that until compaction needs their space.',
    '',
    'Exit code 1: there is nothing to bring back, or some nodes do not answer.',
  ].join('\n'),
  load: async () => (await import('../run/undelete.js')).runUndelete,
}
