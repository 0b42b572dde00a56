import { editOptions, type SharedCommand } from '@backpack/command-line'

export const applyCommand: SharedCommand = {
  usage: 'apply <declaration>',
  describe: 'Create the buckets of a YAML or JSON file, and apply their settings',
  positionals: {
    declaration: { type: 'string', describe: 'The file, which has the buckets under the key `buckets`' },
  },
  options: editOptions,
  examples: [
    ['$0 bucket apply buckets.yaml --dry-run', 'Show what would change, and what would open'],
    ['$0 bucket apply buckets.yaml', 'Make all changes at once'],
  ],
  epilogue:
    'A bucket can have public, cors, accept, variants, presets, maxAge, webhook and quota. A setting or a bucket that the file leaves out stays as it is. Unlike `backpack start --buckets`, this command can make an existing bucket public.',
}
