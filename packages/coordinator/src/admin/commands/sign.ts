import { type Command, jsonOption } from '@backpack/command-line'

export const signCommand: Command = {
  usage: 'sign',
  describe: 'Print a link to one photo, good for a while',
  isRare: true,
  options: {
    method: {
      type: 'string',
      describe: 'GET, which is good for HEAD too; PUT or POST [GET; PUT with --upload]',
    },
    upload: { type: 'boolean', default: false, describe: 'A link for an upload' },
    shard: { type: 'string', describe: 'Its id; an upload without one goes where there is room' },
    name: { type: 'string', describe: 'Of the photo, as it is: nothing encoded' },
    user: { type: 'string', describe: "As the shard's ACL names him" },
    expires: { type: 'string', describe: 'From now: 30s, 15m, 1h, 7d' },
    base: { type: 'string', describe: 'What stands before it: https://photos.example.com' },
    'token-file': {
      type: 'string',
      describe:
        "A file that holds the user's token, - for standard input; else it is that of the shard's ACL",
    },
    ...jsonOption,
  },
  examples: [
    ['$0 sign --shard 1 --name hi.txt --user u --expires 1h', 'To read /get/1/hi.txt'],
    ['$0 sign --upload --shard 1 --name hi.txt --user u --expires 15m', 'To upload it, by PUT'],
    ['$0 sign --shard 1 --name hi.txt --user u --expires 1h --token-file -', 'Without asking the cluster'],
  ],
  load: async () => (await import('../run/sign.js')).runSign,
}
