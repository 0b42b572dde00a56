// The commands that act on photos: compact, check, undelete and sign.
import {
  clusterSecretOption,
  type Command,
  compactOptions,
  quietOption,
  jsonOption,
  redisAccessOptions,
} from '@backpack/command-line'
import { serverWork } from '../server-work.js'

export const compactCommand: Command = {
  usage: 'compact',
  describe: 'Reclaim the space of deleted objects',
  isRare: true,
  options: { ...compactOptions, ...clusterSecretOption, ...jsonOption, ...quietOption },
  examples: [
    ['$0 compact --dry-run', 'Show how much space each store would reclaim'],
    ['$0 compact --min-garbage 5', 'Compact all stores, one after another'],
  ],
  epilogue:
    'Exit code 1: damage was found, a volume was skipped for lack of disk space, or a store is unreachable.',
  load: serverWork.compact,
}

export const checkCommand: Command = {
  usage: 'check',
  describe: 'Verify that no multipart object lacks parts',
  isRare: true,
  options: {
    bucket: { type: 'string', describe: 'The name of the bucket to check; default: all buckets' },
    ...clusterSecretOption,
    ...redisAccessOptions,
    ...jsonOption,
  },
  examples: [
    ['$0 check', 'Check all buckets'],
    ['$0 check --bucket photos --json', 'Check one bucket and print a JSON object'],
  ],
  epilogue: [
    'The command looks up the parts of every listed object, and names up to 1,000 objects per bucket that lack some. It reads no data: `backpack check` verifies the bytes of a store.',
    '',
    'Exit code 1: parts are missing, or a bucket could not be checked.',
  ].join('\n'),
  load: async () => (await import('../../admin/run/check.js')).runCheck,
}

export const undeleteCommand: Command = {
  usage: 'undelete <photo>',
  describe: 'Restore a deleted or overwritten photo',
  isRare: true,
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
  load: serverWork.undelete,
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
    bucket: { type: 'string', describe: 'The name of the bucket, for a link to an image variant' },
    variant: {
      type: 'string',
      describe: 'The only variant that the link opens: a query string such as w=400, or a name from `sizes`',
    },
    name: { type: 'string', describe: 'The name of the photo, without percent-encoding' },
    user: {
      type: 'string',
      describe: 'The user who signs the link, as named in the ACL of the shard or bucket',
    },
    expires: { type: 'string', describe: 'How long the link is valid, such as 30s, 15m, 1h or 7d' },
    base: { type: 'string', describe: 'The base URL of the link, such as https://photos.example.com' },
    'token-file': {
      type: 'string',
      describe:
        "A file that contains the user's token, or - for standard input; default: the token in the ACL",
    },
    ...jsonOption,
  },
  examples: [
    ['$0 sign --shard 1 --name hi.txt --user u --expires 1h', 'Sign a link to read /get/1/hi.txt'],
    [
      '$0 sign --bucket photos --name cat.jpg --variant w=400 --user app --expires 7d',
      'Sign a link to one variant, which does not open the original',
    ],
    ['$0 sign --upload --shard 1 --name hi.txt --user u --expires 15m', 'Sign a link to upload it with PUT'],
    [
      '$0 sign --shard 1 --name hi.txt --user u --expires 1h --token-file -',
      'Sign without contacting the cluster',
    ],
  ],
  load: async () => (await import('../../admin/run/sign.js')).runSign,
}
