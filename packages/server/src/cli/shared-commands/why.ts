import { type SharedCommand, jsonOption } from '@backpack/command-line'

export const whyCommand: SharedCommand = {
  usage: 'why <what>',
  describe: 'Explain placement, or locate a photo',
  positionals: { what: { type: 'string', describe: 'A shard ID or the name of a photo' } },
  options: {
    as: {
      type: 'string',
      choices: ['name', 'shard'],
      describe: 'How to interpret the argument; default: shard if a shard has this ID, otherwise name',
    },
    size: { type: 'string', default: '64kb', describe: 'The upload size for which placement is explained' },
    coordinator: {
      type: 'string',
      describe: 'The URL of the coordinator to query; default: all registered coordinators',
    },
    ...jsonOption,
  },
  examples: [
    ['$0 why 2', "Explain shard 2's share of the uploads"],
    ['$0 why pets/cat.jpg', "Show the photo's replicas, their read order, and where a new upload would go"],
    ['$0 why 2 --as name --size 10mb', 'Look up a photo whose name is also a shard ID'],
    ['$0 why 2 --coordinator http://one:12001 --json', 'Query one coordinator and print a JSON object'],
  ],
}
