import { type Command, jsonOption } from '@backpack/command-line'
import { loadServerCommand } from '../server-command.js'

export const takeoverCommand: Command = {
  usage: 'takeover <directory>',
  describe: 'Turn a replica or a disk of a lost server into the server',
  isRare: true,
  positionals: {
    directory: {
      type: 'string',
      describe: 'The directory of the stopped `backpack serve`, or one of --disk',
    },
  },
  options: {
    'dry-run': {
      type: 'boolean',
      default: false,
      describe: 'Only check the copy and print its time; the store may be running',
    },
    ...jsonOption,
  },
  examples: [
    ['$0 takeover /var/lib/backpack', 'Then: backpack start /var/lib/backpack'],
    ['$0 takeover /var/lib/backpack --dry-run', 'Could this replica take over?'],
  ],
  epilogue:
    'Buckets, keys, URLs and ETags stay. The old server and its cluster secret are refused from then on.',
  load: () => loadServerCommand('takeover'),
}
