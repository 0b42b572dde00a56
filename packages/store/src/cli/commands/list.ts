import { clusterSecretOption, type Command, jsonOption, quietOption } from '@backpack/command-line'

export const listCommand: Command = {
  usage: 'list [directory]',
  describe: 'List all names, as stored or sorted',
  positionals: { directory: { type: 'string', describe: 'The data directory; its daemon may run' } },
  options: {
    long: { type: 'boolean', default: false, describe: 'Also print size and time' },
    headers: {
      type: 'boolean',
      default: false,
      describe: 'With --json: also content types and headers. It takes longer, because the volumes are read',
    },
    after: {
      type: 'string',
      describe: 'Go on behind this entry: the cursor that --json printed, or with the next three a name',
    },
    prefix: { type: 'string', describe: 'By name, and only names that begin with this' },
    delimiter: {
      type: 'string',
      describe: 'By name, and what has this behind the prefix as one line, like a folder: /',
    },
    url: { type: 'string', describe: 'By name, from a store that runs' },
    ...clusterSecretOption,
    ...jsonOption,
    ...quietOption,
  },
  examples: [
    ['$0 list ./data', 'Print every name'],
    ['$0 list ./data --long', 'With size and time'],
    ['$0 list ./data --json', 'One JSON object per line'],
    ['$0 list ./data --json --headers', 'With everything that is known of each blob'],
    ['$0 list ./data --json --after 1:4096', 'Only what is stored behind that entry'],
    ['$0 list --url http://127.0.0.1:10001/ --prefix 2026/ --delimiter /', 'What is in a folder'],
  ],
  epilogue:
    'With --prefix or --delimiter, no daemon may use the directory: give the --url of the store instead.',
  load: async () => (await import('../run/list.js')).runList,
}
