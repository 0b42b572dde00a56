import { clusterSecretOption, type Command, quietOption } from '@backpack/command-line'
import { defaultUrl } from '@backpack/transfer'

export const getCommand: Command = {
  usage: 'get <name>',
  describe: 'Get a blob from a running store',
  positionals: { name: { type: 'string', describe: 'The name it was stored under' } },
  options: {
    url: { type: 'string', default: defaultUrl, describe: 'Where the store is' },
    output: { type: 'string', default: '-', describe: 'Write to this file; - is standard output' },
    range: { type: 'string', describe: 'Only these bytes: first-last (both included), first- or -count' },
    ...clusterSecretOption,
    ...quietOption,
  },
  examples: [
    ['$0 get pets/1.jpg --output cat.jpg', 'Get a photo into a file'],
    ['$0 get hello.txt', 'Print a text'],
    ['$0 get big.tif --range 0-1023 --output head', 'Get the first 1,024 bytes'],
  ],
  load: async () => (await import('../run/get.js')).runGet,
}
