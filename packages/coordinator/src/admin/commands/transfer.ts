import {
  clusterSecretOption,
  type Command,
  jsonOption,
  quietOption,
  redisAccessOptions,
} from '@backpack/command-line'
import { listName, metadataOptions, ownFolder, treeOptions } from '@backpack/transfer'

const otherSide = {
  type: 'string',
  describe: 'A directory, s3://bucket/folder, or a store: http://host:port/',
} as const
const bucket = { type: 'string', describe: 'A bucket of this cluster' } as const

const transferOptions = {
  keep: { type: 'boolean', default: false, describe: 'Leave names alone that are there already' },
  verify: { type: 'boolean', default: false, describe: 'Then read every photo back and compare it' },
  map: { type: 'string', describe: 'Write a line of JSON per photo here: where it is, size, CRC-32' },
  parallel: {
    type: 'string',
    default: '16',
    describe: 'Large photos at once; small ones go in larger numbers',
  },
  wait: { type: 'string', default: '1m', describe: 'How long stores of the cluster may be away' },
  's3-endpoint': { type: 'string', describe: 'The service that has s3://… [AWS_ENDPOINT_URL]' },
  's3-region': { type: 'string', describe: 'Its region [AWS_REGION, else us-east-1]' },
  'store-secret-file': { type: 'string', describe: 'A file with the secret of the store at http://…' },
  ...clusterSecretOption,
  ...redisAccessOptions,
  ...jsonOption,
  ...quietOption,
} as const

const epilogue = [
  'It may be interrupted and started again: what is there already, with the same size and checksum, is left alone. Nothing is deleted.',
  'The key for s3:// is read from AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN.',
  'Exit code 1: some photos failed and all others are there, or it stopped and says why.',
].join('\n\n')

export const importCommand: Command = {
  usage: 'import <source> <bucket>',
  describe: 'Copy a tree, an S3 bucket or a store in',
  isRare: true,
  positionals: { source: otherSide, bucket },
  options: {
    ...treeOptions,
    ...metadataOptions,
    'ignore-etags': { type: 'boolean', default: false, describe: 'The ETags of s3://… are not MD5s' },
    spool: { type: 'string', describe: 'The directory for large photos on their way; default: /var/tmp' },
    ...transferOptions,
  },
  examples: [
    ['$0 import ./pictures photos', 'Store ./pictures/pets/1.jpg as pets/1.jpg, and so on'],
    ['$0 import ./pictures photos --verify --map out.ndjson', 'Compare everything, and note where it is'],
    ['$0 import s3://old/uploads photos --s3-endpoint http://minio:9000', 'Move from another service'],
    ['$0 import http://127.0.0.1:10001/ photos', 'Move from a single store'],
  ],
  epilogue,
  load: async () => (await import('../run/import.js')).runImport,
}

export const exportCommand: Command = {
  usage: 'export <bucket> <target>',
  describe: 'Copy a bucket to files, to S3 or to a store',
  isRare: true,
  positionals: { bucket, target: otherSide },
  options: {
    prefix: { type: 'string', describe: 'Only the names that begin with this' },
    replace: {
      type: 'boolean',
      default: false,
      describe: 'Replace every file that is there, also newer ones',
    },
    ...transferOptions,
  },
  examples: [
    ['$0 export photos ./backup', 'Write every photo as a file; the next time only what is new'],
    ['$0 export photos ./backup --prefix 2026/ --verify', 'One folder, and compare it afterwards'],
    ['$0 export photos s3://new --s3-endpoint http://minio:9000', 'Move to another service'],
  ],
  epilogue: `In a directory, ${ownFolder}/${listName} has headers, ends, and the names that cannot be paths. Keep it with the files: an import gives all of it back.\n\n${epilogue}`,
  load: async () => (await import('../run/export.js')).runExport,
}
