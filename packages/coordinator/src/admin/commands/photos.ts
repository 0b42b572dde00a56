// The commands that act on photos: repair, undelete and sign.
import { type Command, jsonOption } from '@backpack/command-line'

export const repairCommand: Command = {
  usage: 'repair',
  describe: 'Compare replicas and copy missing photos',
  options: {
    shard: { type: 'string', describe: 'The ID of the shard to repair; default: all shards' },
    node: { type: 'string', describe: 'Copy missing photos only to the server with this ID' },
    'dry-run': { type: 'boolean', default: false, describe: 'Report the differences without repairing them' },
    watch: { type: 'boolean', default: false, describe: 'Show progress until the repair finishes' },
    ...jsonOption,
  },
  examples: [
    ['$0 repair', 'Start a repair of all shards'],
    ['$0 repair --shard 1 --watch', 'Repair shard 1 and wait for the result'],
    ['$0 repair --node 4 --dry-run', 'Show what is missing on server 4'],
  ],
  epilogue: [
    'The replicators run the repair, and continue if this command is interrupted. To follow a repair in progress, run the same command with --watch.',
    '',
    'Exit code 1: the nodes differ, or a node could not be compared. Without --watch, exit code 0 can also mean that the repair has only started.',
  ].join('\n'),
  load: async () => (await import('../run/repair.js')).runRepair,
}

export const undeleteCommand: Command = {
  usage: 'undelete <photo>',
  describe: 'Restore a deleted or overwritten photo',
  positionals: {
    photo: { type: 'string', describe: 'The address of the photo: <bucket>/<name> or <shard>:<name>' },
  },
  options: {
    list: {
      type: 'boolean',
      default: false,
      describe: 'List the versions that can be restored, without restoring any',
    },
    version: {
      type: 'string',
      describe: 'The version to restore, as printed by --list; default: the version before the current one',
    },
    coordinator: {
      type: 'string',
      describe: 'The URL of the coordinator to use; default: the first one that responds',
    },
    ...jsonOption,
  },
  examples: [
    ['$0 undelete photos/cat.jpg', 'Restore the photo as it was before it was deleted or overwritten'],
    ['$0 undelete 1:cat.jpg --list', 'List its versions and the nodes that hold them'],
    ['$0 undelete 1:cat.jpg --version 019b7ca990700007', 'Restore a specific version'],
  ],
  epilogue: [
    'The version that a restore replaces can itself be restored, so running the command twice on an overwritten photo undoes the restore.',
    '',
    'Stores retain deleted and overwritten photos for the period set by `backpack serve --keep-deleted`. Without that option, they retain them until compaction reclaims the space.',
    '',
    'Exit code 1: there is nothing to restore, or some nodes are unreachable.',
  ].join('\n'),
  load: async () => (await import('../run/undelete.js')).runUndelete,
}

export const signCommand: Command = {
  usage: 'sign',
  describe: 'Print a time-limited link to a photo',
  isRare: true,
  options: {
    method: {
      type: 'string',
      describe:
        'The HTTP method to allow: GET (includes HEAD), PUT or POST; default: GET, or PUT with --upload',
    },
    upload: { type: 'boolean', default: false, describe: 'Sign a link for an upload instead of a download' },
    shard: {
      type: 'string',
      describe: 'The ID of the shard; omit it for an upload to let the coordinator choose',
    },
    name: { type: 'string', describe: 'The name of the photo, without percent-encoding' },
    user: { type: 'string', describe: "The user who signs the link, as named in the shard's ACL" },
    expires: { type: 'string', describe: 'How long the link is valid, such as 30s, 15m, 1h or 7d' },
    base: { type: 'string', describe: 'The base URL of the link, such as https://photos.example.com' },
    'token-file': {
      type: 'string',
      describe:
        "A file that contains the user's token, or - for standard input; default: the token in the shard's ACL",
    },
    ...jsonOption,
  },
  examples: [
    ['$0 sign --shard 1 --name hi.txt --user u --expires 1h', 'Sign a link to read /get/1/hi.txt'],
    ['$0 sign --upload --shard 1 --name hi.txt --user u --expires 15m', 'Sign a link to upload it with PUT'],
    [
      '$0 sign --shard 1 --name hi.txt --user u --expires 1h --token-file -',
      'Sign without contacting the cluster',
    ],
  ],
  load: async () => (await import('../run/sign.js')).runSign,
}
