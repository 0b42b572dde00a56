import { type Command, type CommandGroup, jsonOption } from '@backpack/command-line'
import { editOptions } from './shared-options.js'

const name = { type: 'string', describe: 'The name of the bucket' } as const
const user = {
  type: 'string',
  describe: "The access key for S3, or '*' for everybody without a signature",
} as const
const edits = () => import('../run/bucket-edits.js')

const addCommand: Command = {
  usage: 'add <name>',
  describe: 'Make a bucket, whose photos need no shard id',
  positionals: { name },
  options: {
    shards: { type: 'string', describe: 'Their ids, with commas; else all that are enabled, now or later' },
    ...editOptions,
  },
  examples: [
    [
      '$0 bucket add photos --shards 1,2,3',
      'Private if the server requires keys, else open until it has a user',
    ],
  ],
  load: async () => (await edits()).runBucketAdd,
}

const listCommand: Command = {
  usage: 'list',
  describe: 'Show all buckets, who can reach them, and their keys',
  options: jsonOption,
  examples: [
    ['$0 bucket list', 'A table'],
    ['$0 bucket list --json', 'One JSON array'],
  ],
  load: async () => (await import('../run/bucket.js')).runBucketList,
}

const growCommand: Command = {
  usage: 'grow <name> <shards..>',
  describe: 'Give a bucket more shards while uploads run',
  positionals: { name, shards: { type: 'string', array: true, describe: 'Their ids' } },
  options: editOptions,
  examples: [['$0 bucket grow photos 4', 'Three seconds later shard 4 takes photos, too']],
  load: async () => (await edits()).runBucketGrow,
}

const allowCommand: Command = {
  usage: 'allow <name> <user>',
  describe: 'Let a user read a bucket, or change his token and rights',
  positionals: { name, user },
  options: {
    write: { type: 'boolean', default: false, describe: 'He may also upload and delete' },
    'token-file': { type: 'string', describe: 'Has his token, the secret key for S3; - for standard input' },
    ...editOptions,
  },
  examples: [
    ['$0 bucket allow photos writer --write --token-file F', 'For your application'],
    ["$0 bucket allow photos '*'", 'Browsers may read photos whose names they know'],
  ],
  load: async () => (await edits()).runBucketAllow,
}

const denyCommand: Command = {
  usage: 'deny <name> <user>',
  describe: 'Remove a user from a bucket',
  positionals: { name, user },
  options: editOptions,
  examples: [["$0 bucket deny photos '*'", 'Every read needs a signature again']],
  load: async () => (await edits()).runBucketDeny,
}

const corsCommand: Command = {
  usage: 'cors <name> [origins..]',
  describe: 'Say the pages of which sites may send requests to a bucket',
  positionals: { name, origins: { type: 'string', array: true, describe: 'They replace the present ones' } },
  options: { none: { type: 'boolean', default: false, describe: 'Remove all' }, ...editOptions },
  examples: [['$0 bucket cors photos https://example.com', 'For uploads with signed links']],
  load: async () => (await edits()).runBucketCors,
}

const importCommand: Command = {
  usage: 'import <buckets>',
  describe: "Take over users and limits of shards from Backrunner's bucket file",
  positionals: {
    buckets: {
      type: 'string',
      describe: 'The file, or - for standard input; its groups are servers',
    },
  },
  options: {
    size: {
      type: 'string',
      describe: 'Make the shards that are missing, of that size on each node: 100gb',
    },
    update: {
      type: 'boolean',
      default: false,
      describe: "Give shards the file's nodes where they have others, and replace ACLs that are unreadable",
    },
    ...editOptions,
  },
  examples: [
    ['$0 bucket import buckets.json --dry-run', 'Only say what would be done'],
    ['$0 bucket import buckets.json --size 100gb', 'With shards for new buckets, read-only until enabled'],
    ['decrypt buckets | $0 bucket import -', 'Tokens need not be on a disk'],
  ],
  load: async () => (await import('../run/bucket.js')).runBucketImport,
}

const showCommand: Command = {
  usage: 'show [buckets..]',
  describe: 'Show who may use which bucket or shard, and who may administer; tokens are masked',
  positionals: {
    buckets: { type: 'string', array: true, describe: 'Names of buckets or ids of shards; else all' },
  },
  options: jsonOption,
  examples: [
    ['$0 bucket show', 'All of them'],
    ['$0 bucket show b1 --json', 'One, as one JSON object'],
  ],
  load: async () => (await import('../run/bucket.js')).runBucketShow,
}

export const bucketCommands: CommandGroup = {
  usage: 'bucket',
  describe: 'Buckets and who may use them',
  commands: [
    addCommand,
    listCommand,
    growCommand,
    allowCommand,
    denyCommand,
    corsCommand,
    importCommand,
    showCommand,
  ],
  examples: [
    [
      '$0 bucket import - < buckets.json',
      'Tokens come from the file or from standard input, never from arguments',
    ],
  ],
}
