import { type SharedCommand, jsonOption } from '@backpack/command-line'

export const signCommand: SharedCommand = {
  usage: 'sign [object]',
  describe: 'Print a time-limited link to a photo',
  positionals: { object: { type: 'string', describe: 'BUCKET/KEY, instead of --bucket and --name' } },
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
    bucket: { type: 'string', describe: 'The name of the bucket' },
    variant: {
      type: 'string',
      describe: 'The only variant that the link opens: a query string such as w=400, or a name from `sizes`',
    },
    name: { type: 'string', describe: 'The name of the photo, without percent-encoding' },
    user: {
      type: 'string',
      describe: 'The key that signs the link, or the user of a shard; default: the only key of the bucket',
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
  optionGroups: {
    'The photo': ['bucket', 'shard', 'name', 'variant'],
    'The link': ['expires', 'upload', 'method', 'base'],
    'The signer': ['user', 'token-file'],
  },
  examples: [
    [
      '$0 sign photos/cat.jpg --expires 1h --base https://photos.example.com',
      'Sign an S3 link to the original',
    ],
    ['$0 sign --shard 1 --name hi.txt --user u --expires 1h', 'Sign a link to read /get/1/hi.txt'],
    [
      '$0 sign photos/cat.jpg --variant w=400 --user app --expires 7d',
      'Sign a link to one variant, which does not open the original',
    ],
    ['$0 sign --upload --shard 1 --name hi.txt --user u --expires 15m', 'Sign a link to upload it with PUT'],
    [
      '$0 sign --shard 1 --name hi.txt --user u --expires 1h --token-file -',
      'Sign without contacting the cluster',
    ],
  ],
}
