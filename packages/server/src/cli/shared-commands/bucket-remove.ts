import { jsonOption, redisAccessOptions, type SharedCommand } from '@backpack/command-line'

export const removeCommand: SharedCommand = {
  usage: 'remove <name>',
  describe: 'Remove an empty bucket',
  positionals: { name: { type: 'string', describe: 'The name of the bucket' } },
  options: { ...redisAccessOptions, ...jsonOption },
  examples: [['$0 bucket remove avatars', 'Remove it if it has no objects']],
  epilogue:
    'Its unfinished uploads are aborted. While the trash has its objects, `rewind` can bring the bucket back.',
}
