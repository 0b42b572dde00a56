import { type SharedCommand, jsonOption } from '@backpack/command-line'

export const signCommand: SharedCommand = {
  usage: 'sign',
  describe: 'Print a time-limited link to a photo',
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
  optionGroups: {
    'The photo': ['bucket', 'shard', 'name', 'variant'],
    'The link': ['expires', 'upload', 'method', 'base'],
    'The signer': ['user', 'token-file'],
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
}
