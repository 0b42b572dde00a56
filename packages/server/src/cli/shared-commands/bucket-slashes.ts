import { editOptions, type SharedCommand } from '@backpack/command-line'

export const stripSlashesCommand: SharedCommand = {
  usage: 'strip-slashes <name>',
  describe: 'Let an empty bucket take /a.jpg and a.jpg for the same key, as MinIO does',
  positionals: { name: { type: 'string', describe: 'The name of the bucket' } },
  options: editOptions,
  examples: [['$0 bucket strip-slashes photos', 'Prepare the bucket for a move from MinIO']],
  epilogue: 'The setting is permanent. Listings and events show keys without leading slashes.',
}
