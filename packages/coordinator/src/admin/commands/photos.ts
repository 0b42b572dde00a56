// The commands that act on photos: repair, undelete and sign.
import { type Command, jsonOption } from '@backpack/command-line'

export const repairCommand: Command = {
  usage: 'repair',
  describe: 'Compare nodes now, copy what is missing',
  options: {
    shard: { type: 'string', describe: 'Only this shard; default: all' },
    node: { type: 'string', describe: 'Only complete this server' },
    'dry-run': { type: 'boolean', default: false, describe: 'Only say what differs' },
    watch: { type: 'boolean', default: false, describe: 'Show the progress until the end' },
    ...jsonOption,
  },
  examples: [
    ['$0 repair', 'Begin with all shards'],
    ['$0 repair --shard 1 --watch', 'Wait until the nodes of shard 1 are equal'],
    ['$0 repair --node 4 --dry-run', 'What does server 4 lack?'],
  ],
  epilogue: [
    'The replicators do the work, and go on if this command is interrupted. The same command with --watch follows a repair that is under way.',
    '',
    'Exit code 1: nodes differ, or one of them could not be compared. Without --watch, 0 also means that the repair has begun.',
  ].join('\n'),
  load: async () => (await import('../run/repair.js')).runRepair,
}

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

export const signCommand: Command = {
  usage: 'sign',
  describe: 'Print a link to one photo, good for a while',
  isRare: true,
  options: {
    method: {
      type: 'string',
      describe: 'GET, which is good for HEAD too; PUT or POST [GET; PUT with --upload]',
    },
    upload: { type: 'boolean', default: false, describe: 'A link for an upload' },
    shard: { type: 'string', describe: 'Its id; an upload without one goes where there is room' },
    name: { type: 'string', describe: 'Of the photo, as it is: nothing encoded' },
    user: { type: 'string', describe: "As the shard's ACL names him" },
    expires: { type: 'string', describe: 'From now: 30s, 15m, 1h, 7d' },
    base: { type: 'string', describe: 'What stands before it: https://photos.example.com' },
    'token-file': {
      type: 'string',
      describe:
        "A file that holds the user's token, - for standard input; else it is that of the shard's ACL",
    },
    ...jsonOption,
  },
  examples: [
    ['$0 sign --shard 1 --name hi.txt --user u --expires 1h', 'To read /get/1/hi.txt'],
    ['$0 sign --upload --shard 1 --name hi.txt --user u --expires 15m', 'To upload it, by PUT'],
    ['$0 sign --shard 1 --name hi.txt --user u --expires 1h --token-file -', 'Without asking the cluster'],
  ],
  load: async () => (await import('../run/sign.js')).runSign,
}
