import { clusterSecretOption, type Command, jsonOption } from '@backpack/command-line'

export const whyCommand: Command = {
  usage: 'why <what>',
  describe: 'Say where uploads go, or who has a photo',
  isRare: true,
  positionals: { what: { type: 'string', describe: 'The id of a shard, or the name of a photo' } },
  options: {
    as: {
      type: 'string',
      choices: ['name', 'shard'],
      describe: 'What it is; without it: a shard when there is one of this id',
    },
    size: { type: 'string', default: '64kb', describe: 'Of the upload that is asked about' },
    coordinator: {
      type: 'string',
      describe: 'Ask the coordinator at this address; without it: all that are registered',
    },
    ...clusterSecretOption,
    ...jsonOption,
  },
  examples: [
    ['$0 why 2', 'Why shard 2 gets the uploads that it gets, or none'],
    ['$0 why pets/cat.jpg', 'Who has it, in which order they are asked, where a new one would go'],
    ['$0 why 2 --as name --size 10mb', 'A photo whose name is the id of a shard'],
    ['$0 why 2 --coordinator http://one:12001 --json', 'One JSON object'],
  ],
  load: async () => (await import('../run/why.js')).runWhy,
}
