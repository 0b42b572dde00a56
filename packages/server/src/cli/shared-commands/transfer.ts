import {
  type SharedCommand,
  jsonOption,
  quietOption,
  redisAccessOptions,
  s3Options,
} from '@backpack/command-line'
import { listName, metadataOptions, ownFolder, sourceOptions } from '@backpack/transfer'

const otherSide = {
  type: 'string',
  describe: "A directory, an S3 location (s3://bucket/folder) or a store's URL (http://host:port/)",
} as const
const bucket = { type: 'string', describe: 'The name of the bucket' } as const

const transferOptions = {
  keep: {
    type: 'boolean',
    default: false,
    describe: 'Never overwrite a name that already exists at the destination',
  },
  verify: {
    type: 'boolean',
    default: false,
    describe: 'After copying, read every photo back and compare its bytes, metadata and tags with the source',
  },
  map: {
    type: 'string',
    describe: 'Write one JSON line per photo to this file, with its location, size and CRC-32',
  },
  parallel: {
    type: 'string',
    default: '16',
    describe: 'The number of large photos to copy concurrently; small photos use a higher concurrency',
  },
  wait: {
    type: 'string',
    default: '1m',
    describe: 'How long to retry while a store or the S3 service is busy or unreachable',
  },
  ...s3Options,
  'store-secret-file': {
    type: 'string',
    describe: 'A file that contains the secret of the store at an http:// location',
  },
  ...redisAccessOptions,
  yes: { type: 'boolean', default: false, describe: 'Do not ask if private objects may become readable' },
  ...jsonOption,
  ...quietOption,
} as const

const epilogue = [
  'You can interrupt the command and run it again: it skips photos that already exist with the same bytes and metadata. It never deletes anything.',
  'Credentials for s3:// are read from AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN.',
  'Exit code 1: some photos failed and the rest were copied, or the command stopped with an error.',
].join('\n\n')

export const importCommand: SharedCommand = {
  usage: 'import <source> <bucket>',
  describe: 'Import a directory, S3 bucket or store',
  positionals: { source: otherSide, bucket },
  options: {
    ...sourceOptions,
    ...metadataOptions,
    spool: {
      type: 'string',
      describe: 'The directory for temporary copies of large photos; default: /var/tmp',
    },
    ...transferOptions,
  },
  optionGroups: {
    'What to store': ['prefix', 'keep', 'header', 'expire-after', 'acls', 'public'],
    'From a directory': ['follow-links', 'exclude-hidden', 'hidden-images', 'layout', 'name-encoding'],
    'From S3 or a store': ['s3-endpoint', 's3-region', 'ignore-etags', 'store-secret-file'],
    'Copying and verifying': ['verify', 'map', 'parallel', 'wait', 'spool'],
    'Access to Redis': Object.keys(redisAccessOptions),
  },
  examples: [
    ['$0 import ./pictures photos', 'Store ./pictures/pets/1.jpg as pets/1.jpg, and so on'],
    ['$0 import ./pictures photos --verify --map out.ndjson', 'Verify every photo and record its location'],
    ['$0 import s3://old/uploads photos --s3-endpoint http://minio:9000', 'Migrate from another S3 service'],
    ['$0 import http://127.0.0.1:10001/ photos', 'Migrate from a single store'],
  ],
  epilogue,
}

export const exportCommand: SharedCommand = {
  usage: 'export <bucket> <target>',
  describe: 'Export a bucket to files, S3 or a store',
  positionals: { bucket, target: otherSide },
  options: {
    prefix: { type: 'string', describe: 'Export only the names that start with this prefix' },
    replace: {
      type: 'boolean',
      default: false,
      describe: 'Always overwrite existing files, even newer ones',
    },
    ...transferOptions,
  },
  optionGroups: {
    'What to write': ['prefix', 'keep', 'replace'],
    'To S3 or a store': ['s3-endpoint', 's3-region', 'store-secret-file'],
    'Copying and verifying': ['verify', 'map', 'parallel', 'wait'],
    'Access to Redis': Object.keys(redisAccessOptions),
  },
  examples: [
    ['$0 export photos ./backup', 'Write every photo as a file; later runs copy only what is new'],
    ['$0 export photos ./backup --prefix 2026/ --verify', 'Export one folder and verify it'],
    ['$0 export photos s3://new --s3-endpoint http://minio:9000', 'Migrate to another S3 service'],
  ],
  epilogue: `In an exported directory, ${ownFolder}/${listName} records headers, tags, expiry times and the names that are not valid paths. Keep it with the files, so that an import can restore them.\n\n${epilogue}`,
}
