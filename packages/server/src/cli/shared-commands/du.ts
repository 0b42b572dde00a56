import { jsonOption, type SharedCommand } from '@backpack/command-line'

export const duCommand: SharedCommand = {
  usage: 'du <folder>',
  describe: 'Show the size of each subfolder',
  positionals: { folder: { type: 'string', describe: 'BUCKET, or BUCKET/FOLDER/' } },
  options: jsonOption,
  examples: [
    ['$0 du photos/users/', 'Find the users who take the most space'],
    ['$0 du photos --json', 'Print a JSON object for the top folders'],
  ],
  epilogue: 'It counts one copy of each object, without the trash, variants and unfinished uploads.',
}
