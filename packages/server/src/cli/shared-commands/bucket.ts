import {
  askingEditOptions,
  editOptions,
  jsonOption,
  redisAccessOptions,
  s3Options,
  type SharedCommand,
  type SharedGroup,
} from '@backpack/command-line'
import { applyCommand } from './bucket-apply.js'
import { quotaCommand } from './bucket-quota.js'
import { removeCommand } from './bucket-remove.js'
import { stripSlashesCommand } from './bucket-slashes.js'
import { sourceOptions } from '@backpack/transfer'

const name = { type: 'string', describe: 'The name of the bucket' } as const
const user = {
  type: 'string',
  describe: "The user name, which is the S3 access key, or '*' for anonymous requests",
} as const

const addCommand: SharedCommand = {
  usage: 'add <name>',
  describe: 'Create a bucket',
  positionals: { name },
  options: {
    shards: {
      type: 'string',
      describe:
        "Comma-separated IDs of the bucket's shards; default: all enabled shards, including those added later",
    },
    namespace: {
      type: 'string',
      describe: 'A namespace from `bucket namespaces`, to serve its photos again; default: a new, empty one',
    },
    ...askingEditOptions,
  },
  examples: [
    [
      '$0 bucket add photos --shards 1,2,3',
      'The bucket is private if the server requires keys; otherwise it is open until you add a user',
    ],
  ],
}

const listCommand: SharedCommand = {
  usage: 'list',
  describe: 'List the buckets with their objects, sizes, access rules and keys',
  options: jsonOption,
  examples: [
    ['$0 bucket list', 'Print a table'],
    ['$0 bucket list --json', 'Print a JSON array'],
  ],
}

const namespacesCommand: SharedCommand = {
  usage: 'namespaces',
  describe: 'List the namespaces that have photos in the stores',
  options: jsonOption,
  examples: [
    ['$0 bucket namespaces', 'Find photos that belong to no bucket after the configuration was lost'],
  ],
}

const growCommand: SharedCommand = {
  usage: 'grow <name> <shards..>',
  describe: 'Add shards to a bucket without interrupting uploads',
  positionals: { name, shards: { type: 'string', array: true, describe: 'The IDs of the shards to add' } },
  options: editOptions,
  examples: [['$0 bucket grow photos 4', 'Shard 4 starts to receive uploads three seconds later']],
}

const allowCommand: SharedCommand = {
  usage: 'allow <name> <user>',
  describe: "Give a user access to a bucket, or change the user's token and permissions",
  positionals: { name, user },
  options: {
    write: { type: 'boolean', default: false, describe: 'Allow uploads and deletes as well as reads' },
    prefix: {
      type: 'string',
      describe:
        "For '*': allow only reads in this folder, or of a prefix that ends with a star; can be repeated",
    },
    'token-file': {
      type: 'string',
      describe: "A file that contains the user's token (the S3 secret key), or - for standard input",
    },
    ...askingEditOptions,
  },
  examples: [
    ['$0 bucket allow photos writer --write --token-file F', 'Give an application read and write access'],
    ["$0 bucket allow photos '*'", 'Allow anonymous reads of photos by name'],
    ["$0 bucket allow photos '*' --prefix public/", 'Publish one folder of a private bucket'],
  ],
}

const denyCommand: SharedCommand = {
  usage: 'deny <name> <user>',
  describe: 'Remove a user from a bucket',
  positionals: { name, user },
  options: {
    prefix: {
      type: 'string',
      describe: "For '*': remove only this public folder or prefix; can be repeated",
    },
    ...editOptions,
  },
  examples: [
    ["$0 bucket deny photos '*'", 'Require a signature for every read again'],
    ["$0 bucket deny photos '*' --prefix public/", 'Make one folder private again'],
  ],
}

const corsCommand: SharedCommand = {
  usage: 'cors <name> [origins..]',
  describe: 'Set the origins that may send cross-origin (CORS) requests to a bucket',
  positionals: {
    name,
    origins: {
      type: 'string',
      array: true,
      describe:
        'The allowed origins, such as https://example.com; without --add, they replace the current list',
    },
  },
  options: {
    add: { type: 'boolean', default: false, describe: 'Keep the origins that are allowed now' },
    none: { type: 'boolean', default: false, describe: 'Remove all allowed origins' },
    ...editOptions,
  },
  examples: [
    ['$0 bucket cors photos https://example.com', 'Allow browser uploads with presigned URLs'],
    ['$0 bucket cors photos https://shop.example.com --add', 'Allow a second site'],
  ],
}

const objectAclsCommand: SharedCommand = {
  usage: 'object-acls <name>',
  describe: 'Let anybody read the objects with the ACL public-read, and keep all others private',
  positionals: { name },
  options: {
    'keep-public': {
      type: 'boolean',
      default: false,
      describe: 'Keep the existing public objects public, without rewriting them',
    },
    prefix: {
      type: 'string',
      describe:
        'With --keep-public, keep only this folder, or a prefix that ends with a star; can be repeated',
    },
    off: { type: 'boolean', default: false, describe: 'Ignore the ACLs of objects again' },
    force: { type: 'boolean', default: false, describe: 'With --off, accept that the ACLs are forgotten' },
    ...askingEditOptions,
  },
  examples: [
    ['$0 bucket object-acls photos', 'For an application that marks each file as public or private'],
    ['$0 bucket object-acls photos --keep-public', 'For a public bucket whose site is live'],
    [
      '$0 bucket object-acls photos --keep-public --prefix shop/',
      'Make the existing objects outside of shop/ private',
    ],
  ],
  epilogue:
    'The bucket needs a key, and cannot have any other public access. --keep-public replaces that access in one step.',
}

const etagsCommand: SharedCommand = {
  usage: 'etags <name> <form>',
  describe: 'Set the form of the S3 ETags of new objects; stored objects keep theirs',
  positionals: {
    name,
    form: { type: 'string', describe: 'md5, as in a new bucket, or opaque, which is the ETag of the store' },
  },
  options: editOptions,
  examples: [['$0 bucket etags photos md5', 'Let rclone and s3cmd compare the checksums of new objects']],
}

const variantsCommand: SharedCommand = {
  usage: 'variants <name> [variants..]',
  describe: 'Publish image variants of a bucket, and keep its originals private',
  positionals: {
    name,
    variants: {
      type: 'string',
      array: true,
      describe:
        'Variants that anybody may get: query strings, or names from `sizes` in the image configuration',
    },
  },
  options: {
    widths: { type: 'string', describe: 'Comma-separated widths that anybody may get, in any format' },
    qualities: { type: 'string', describe: 'Comma-separated values of q that are allowed with these widths' },
    ratios: { type: 'string', describe: 'Comma-separated values of ar that are allowed with these widths' },
    crops: {
      type: 'string',
      describe: 'Comma-separated values of crop, such as faces, that are allowed with these ratios',
    },
    posters: {
      type: 'boolean',
      describe: 'Publish these variants of videos too, which show their first frame',
    },
    prefix: {
      type: 'string',
      describe: 'Publish only variants in this folder, or of a prefix that ends with a star; can be repeated',
    },
    mark: {
      type: 'string',
      describe:
        'Draw this watermark, a name from `marks` in the image configuration, on every public variant. It stays until --no-mark or --off',
    },
    'signed-only': {
      type: 'boolean',
      default: false,
      describe: 'Publish no variant, but let a signed link open exactly one',
    },
    off: { type: 'boolean', default: false, describe: 'Give variants the access of their originals again' },
    ...askingEditOptions,
  },
  optionGroups: {
    'Public variants': ['widths', 'qualities', 'ratios', 'crops', 'posters', 'prefix', 'mark'],
    'Other modes': ['signed-only', 'off'],
  },
  examples: [
    ['$0 bucket variants photos --widths 400,800 --qualities 75', 'Publish two widths'],
    ['$0 bucket variants photos --widths 400,800 --mark logo', 'Publish them only with a watermark'],
    [
      "$0 bucket variants photos 'w=200&h=200&fit=crop' 'fm=jpg&q=90'",
      'Publish a thumbnail, and a full-size download without metadata',
    ],
  ],
  epilogue:
    'Each run replaces the previous lists, including the prefixes. The bucket needs a key, and must have no public objects.',
}

const acceptCommand: SharedCommand = {
  usage: 'accept <name> [types..]',
  describe: 'Make a bucket accept only images, judged by their bytes; replaces the current types and limits',
  positionals: {
    name,
    types: {
      type: 'string',
      array: true,
      describe: 'Any of jpeg, png, gif, webp, avif, heic, tiff, bmp, jxl, dng, ico, svg, mp4 and mov',
    },
  },
  options: {
    'max-size': { type: 'string', describe: 'The largest file; default and maximum: 256mb' },
    'max-pixels': { type: 'string', describe: 'The most pixels of all frames together; default: 210000000' },
    anything: { type: 'boolean', default: false, describe: 'Accept any file again' },
    ...editOptions,
  },
  examples: [
    [
      '$0 bucket accept photos jpeg png heic --max-size 20mb',
      'Refuse other files, and store each image with its true content type',
    ],
    ['$0 bucket accept avatars jpeg --max-pixels 4000000', 'Also refuse images of more than 4 megapixels'],
    ['$0 bucket accept photos --anything', 'Remove the restriction'],
  ],
}

const originCommand: SharedCommand = {
  usage: 'origin <name> [source]',
  describe:
    'Move a live site in: fetch what the bucket lacks from its old place, and copy the rest in the background',
  positionals: { name, source: { type: 'string', describe: 'A directory, or s3://bucket/folder' } },
  options: {
    ...sourceOptions,
    // These three have no default here, because an origin keeps an option that is not given.
    'follow-links': { type: 'boolean', describe: sourceOptions['follow-links'].describe },
    'ignore-etags': { type: 'boolean', describe: sourceOptions['ignore-etags'].describe },
    'exclude-hidden': {
      type: 'boolean',
      describe: 'Leave out the hidden and system files of a directory; this is the default',
    },
    ...s3Options,
    rate: { type: 'string', describe: 'The most that the background copy reads in a second; default: 20mb' },
    'partial-listings': {
      type: 'boolean',
      default: false,
      describe: 'Serve listings before the copy has finished, although they lack objects',
    },
    list: {
      type: 'boolean',
      default: false,
      describe: 'Compare the origin with the bucket, and list what is hidden or left behind',
    },
    'expect-files': {
      type: 'string',
      describe: 'With the source: accept that the origin now has only this many files',
    },
    'replace-conflicts': {
      type: 'boolean',
      default: false,
      describe: "Store the origin's version wherever the bucket has an older version or deletion",
    },
    off: {
      type: 'boolean',
      default: false,
      describe: 'Compare once more, and remove the origin if nothing is left behind',
    },
    force: {
      type: 'boolean',
      default: false,
      describe:
        'With --off, give up what is only in the origin; when replacing conflicts, also undo uploads and deletes; otherwise, accept that the origin has moved',
    },
    ...redisAccessOptions,
    ...askingEditOptions,
  },
  optionGroups: {
    'The move': ['prefix', 'acls', 'public', 'rate', 'partial-listings'],
    'From a directory': ['follow-links', 'exclude-hidden', 'hidden-images', 'layout', 'name-encoding'],
    'From S3': ['s3-endpoint', 's3-region', 'ignore-etags'],
    'Finishing the move': ['list', 'expect-files', 'replace-conflicts', 'off', 'force'],
  },
  examples: [
    [
      '$0 bucket origin photos /var/www/uploads --dry-run',
      'See the size, the duration and what would be left behind',
    ],
    ['$0 bucket origin photos /var/www/uploads', 'Move in from a directory'],
    [
      '$0 bucket origin photos s3://photos --s3-endpoint http://minio:9000',
      'Move in from MinIO, with its key in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
    ],
    ['$0 bucket origin photos --list --json', 'Print a line of JSON for each file that is not copied'],
    ['$0 bucket origin photos --off', 'Finish the move'],
  ],
  epilogue:
    'Nothing may write to the old place any more. Backpack never changes it.\n\nA repeated command keeps the options that say how the source is read. To turn one off, put no- before its name, as in --no-follow-links.',
}

const notifyCommand: SharedCommand = {
  usage: 'notify <name> [url]',
  describe: 'Send a signed request to an application for each object that is created or removed',
  positionals: { name, url: { type: 'string', describe: 'Where the events are sent' } },
  options: {
    prefix: { type: 'string', describe: 'Only for names that begin with this' },
    suffix: { type: 'string', describe: 'Only for names that end with this' },
    kind: { type: 'string', describe: 'Only for objects that are `created`, or only `removed`' },
    format: {
      type: 'string',
      describe: '`s3` (the default) names events as Amazon does, and `minio` as MinIO does',
    },
    'new-secret': {
      type: 'boolean',
      default: false,
      describe: 'Replace the secret that signs the requests; without a URL, change nothing else',
    },
    'authorization-file': {
      type: 'string',
      describe:
        'A file that contains the Authorization header, such as `Bearer TOKEN`; without a URL, change nothing else',
    },
    failed: {
      type: 'boolean',
      default: false,
      describe: 'List the waiting events whose delivery has failed',
    },
    drop: { type: 'string', describe: 'Give up the failed event with this id' },
    test: { type: 'boolean', default: false, describe: 'Send a test event from this machine' },
    off: { type: 'boolean', default: false, describe: 'Send no more events' },
    force: { type: 'boolean', default: false, describe: 'With --off, discard undelivered events' },
    ...editOptions,
  },
  optionGroups: {
    'Which events to send': ['prefix', 'suffix', 'kind'],
    'The requests': ['format', 'new-secret', 'authorization-file'],
    'Checking the delivery': ['test', 'failed', 'drop'],
    'Turning events off': ['off', 'force'],
  },
  examples: [
    ['$0 bucket notify photos http://127.0.0.1:3000/events', 'Set the target, and print its secret'],
    [
      '$0 bucket notify photos https://example.com/events --prefix users/ --kind created',
      'Report only some uploads',
    ],
    ['$0 bucket notify photos --test', 'Check that the receiver accepts events'],
    ['$0 bucket notify photos --failed', 'See which events the receiver refuses, and why'],
  ],
  epilogue:
    'A bucket has one target. A repeated command replaces its URL, filters, format and authorization, and keeps its secret and its undelivered events.',
}

const orphansCommand: SharedCommand = {
  usage: 'orphans <name>',
  describe: 'List or delete the parts of multipart uploads that no object is found to use',
  positionals: { name },
  options: {
    delete: {
      type: 'boolean',
      default: false,
      describe: 'Delete them; do not use this while a shard is missing or waiting to be restored',
    },
    ...redisAccessOptions,
    ...jsonOption,
  },
  examples: [
    ['$0 bucket orphans photos', 'List the orphaned uploads without changing anything'],
    ['$0 bucket orphans photos --delete', 'Fails while a store of the bucket is unreachable or incomplete'],
  ],
}

const importCommand: SharedCommand = {
  usage: 'import <buckets>',
  describe: 'Import the users and limits of shards from a Backrunner bucket file',
  positionals: {
    buckets: {
      type: 'string',
      describe: 'The bucket file, or - for standard input; its groups are server IDs',
    },
  },
  options: {
    size: {
      type: 'string',
      describe: 'Create missing shards with this capacity per store, such as 100gb',
    },
    update: {
      type: 'boolean',
      default: false,
      describe:
        "Replace a shard's stores where they differ from the file, and replace ACLs that cannot be parsed",
    },
    ...askingEditOptions,
  },
  examples: [
    ['$0 bucket import buckets.json --dry-run', 'Preview the changes'],
    [
      '$0 bucket import buckets.json --size 100gb',
      'Also create missing shards, which are read-only until enabled',
    ],
    ['decrypt buckets | $0 bucket import -', 'Import without writing the tokens to disk'],
  ],
}

const checkCommand: SharedCommand = {
  usage: 'check [bucket]',
  describe: 'Verify that no multipart object lacks parts',
  positionals: {
    bucket: { type: 'string', describe: 'The name of the bucket to check; default: all buckets' },
  },
  options: { ...redisAccessOptions, ...jsonOption },
  examples: [
    ['$0 bucket check', 'Check all buckets'],
    ['$0 bucket check photos --json', 'Check one bucket and print a JSON object'],
  ],
  epilogue: [
    'The command looks up the parts of every listed object, and names up to 1,000 objects per bucket that lack some. It reads no data: `backpack check` verifies the bytes of a store.',
    '',
    'Exit code 1: parts are missing, or a bucket could not be checked.',
  ].join('\n'),
}

const showCommand: SharedCommand = {
  usage: 'show [buckets..]',
  describe: 'Show the access lists of buckets, shards and administrators, with tokens masked',
  positionals: {
    buckets: { type: 'string', array: true, describe: 'Bucket names or shard IDs; default: all' },
  },
  options: jsonOption,
  examples: [
    ['$0 bucket show', 'Show all access lists'],
    ['$0 bucket show b1 --json', 'Show one as a JSON object'],
  ],
}

export const bucketCommands: SharedGroup = {
  usage: 'bucket',
  describe: 'Manage buckets and their permissions',
  commands: [
    addCommand,
    listCommand,
    removeCommand,
    applyCommand,
    growCommand,
    allowCommand,
    denyCommand,
    corsCommand,
    objectAclsCommand,
    etagsCommand,
    variantsCommand,
    acceptCommand,
    quotaCommand,
    stripSlashesCommand,
    originCommand,
    notifyCommand,
    orphansCommand,
    checkCommand,
    importCommand,
    showCommand,
    namespacesCommand,
  ],
  examples: [
    ['$0 bucket add avatars', 'Create a bucket'],
    ["$0 bucket allow photos '*' --prefix shop/", 'Make a folder public'],
    ['$0 bucket apply buckets.yaml', 'Apply the settings of a file'],
  ],
}
