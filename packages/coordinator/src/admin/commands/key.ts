import { type Command, type CommandGroup, jsonOption } from '@backpack/command-line'
import { editOptions } from './shared-options.js'

const name = { type: 'string', describe: 'The name of the key, which is its access key for S3' } as const
const run = () => import('../run/key.js')

const createCommand: Command = {
  usage: 'create <name>',
  describe: 'Create a key, and print its secret once',
  positionals: { name },
  options: {
    bucket: { type: 'string', describe: 'It may read and write this bucket; can be repeated' },
    'read-only': { type: 'boolean', default: false, describe: 'It may only read and list its buckets' },
    admin: {
      type: 'boolean',
      default: false,
      describe: 'It may create and delete buckets, and see status and metrics',
    },
    ...editOptions,
  },
  examples: [
    ['$0 key create app --bucket photos', 'For your application'],
    ['$0 key create site --bucket photos --bucket avatars --read-only', 'Reads two buckets'],
    ['$0 key create ops --admin --json', 'One JSON object with accessKey and secretKey'],
  ],
  epilogue:
    'The first key of a `backpack start` server closes its shard addresses, its status and all new buckets, for good.',
  load: async () => (await run()).runKeyCreate,
}

const listCommand: Command = {
  usage: 'list',
  describe: 'Show all keys and their rights, without secrets',
  options: jsonOption,
  examples: [
    ['$0 key list', 'A table, including the users of `bucket allow`'],
    ['$0 key list --json', 'One JSON array'],
  ],
  load: async () => (await run()).runKeyList,
}

const revokeCommand: Command = {
  usage: 'revoke <name>',
  describe: 'Remove a key from every bucket and shard, and from the admins',
  positionals: { name },
  options: editOptions,
  examples: [['$0 key revoke app', 'Its requests and presigned links fail from now on']],
  epilogue:
    'A bucket that loses its last key stays closed. `backpack start` does not create a revoked key again.',
  load: async () => (await run()).runKeyRevoke,
}

export const keyCommands: CommandGroup = {
  usage: 'key',
  describe: 'Keys for S3: create, list, revoke',
  commands: [createCommand, listCommand, revokeCommand],
  examples: [['$0 key create app --bucket photos', 'Prints the access key and the secret key']],
}
