import {
  askingEditOptions,
  editOptions,
  jsonOption,
  type SharedCommand,
  type SharedGroup,
} from '@backpack/command-line'

const name = { type: 'string', describe: 'The name of the key, which is also its S3 access key' } as const

const createCommand: SharedCommand = {
  usage: 'create <name>',
  describe: 'Create a key, and print its secret once',
  positionals: { name },
  options: {
    bucket: { type: 'string', describe: 'A bucket that the key may read and write; can be repeated' },
    'read-only': {
      type: 'boolean',
      default: false,
      describe: 'Allow the key only to read and list its buckets',
    },
    admin: {
      type: 'boolean',
      default: false,
      describe: 'Allow the key to create and delete buckets, and to read status and metrics',
    },
    prefix: {
      type: 'string',
      describe: 'Limit the key to a folder such as users/1/, or to a prefix that ends with a star',
    },
    delete: {
      type: 'boolean',
      default: true,
      describe: 'With --no-delete, the key can add objects, but not delete, overwrite or change them',
    },
    'write-only': { type: 'boolean', default: false, describe: 'Allow the key only to upload' },
    erase: {
      type: 'boolean',
      default: false,
      describe: 'Allow the key to erase the objects and folders below its --prefix for good',
    },
    expires: { type: 'string', describe: 'How long the key is valid, such as 90d or 12h' },
    metrics: { type: 'boolean', default: false, describe: 'Allow the key only to read /-/metrics' },
    ...askingEditOptions,
  },
  optionGroups: { Limits: ['prefix', 'delete', 'write-only', 'expires', 'metrics'] },
  examples: [
    ['$0 key create app --bucket photos', 'Create a key for an application'],
    [
      '$0 key create site --bucket photos --bucket avatars --read-only',
      'Create a read-only key for two buckets',
    ],
    [
      '$0 key create uploader --bucket photos --prefix users/1/ --no-delete --expires 90d',
      'Create a key that can add photos to one folder',
    ],
    ['$0 key create prometheus --metrics', 'Create a key for Prometheus'],
    ['$0 key create ops --admin --json', 'Print a JSON object with accessKey and secretKey'],
  ],
  epilogue:
    'Once a `backpack start` server has its first key, its shard addresses, its status and all new buckets require a key. This is permanent. A key with --prefix, --no-delete or --expires works for S3, variants and scans, but not in the console.',
}

const listCommand: SharedCommand = {
  usage: 'list',
  describe: 'List the keys and their permissions, without secrets',
  options: jsonOption,
  examples: [
    ['$0 key list', 'Print a table, which includes users added with `bucket allow`'],
    ['$0 key list --json', 'Print a JSON array'],
  ],
}

const revokeCommand: SharedCommand = {
  usage: 'revoke <name>',
  describe: 'Remove a key from every bucket and shard, and from the admins',
  positionals: { name },
  options: editOptions,
  examples: [['$0 key revoke app', 'Requests and presigned URLs that use this key fail from now on']],
  epilogue:
    'A bucket stays private when its last key is revoked. `backpack start` does not recreate a revoked key.',
}

export const keyCommands: SharedGroup = {
  usage: 'key',
  describe: 'Create, list and revoke S3 access keys',
  commands: [createCommand, listCommand, revokeCommand],
  examples: [['$0 key create app --bucket photos', 'Create a key and print its access key and secret key']],
}
