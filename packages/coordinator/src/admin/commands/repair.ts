import { type Command, jsonOption } from '@backpack/command-line'

export const repairCommand: Command = {
  usage: 'repair',
  describe: 'Compare nodes now, copy what is missing',
  options: {
    shard: { type: 'string', describe: 'Only this shard; default: all' },
    node: { type: 'string', describe: 'Only complete this server' },
    'dry-run': { type: 'boolean', default: false, describe: 'Only say what differs' },
    watch: { type: 'boolean', default: false, describe: 'Show the progress until the end' },
    ...jsonOption,
  },
  examples: [
    ['$0 repair', 'Begin with all shards'],
    ['$0 repair --shard 1 --watch', 'Wait until the nodes of shard 1 are equal'],
    ['$0 repair --node 4 --dry-run', 'What does server 4 lack?'],
  ],
  epilogue: [
    'The replicators do the work, and go on if this command is interrupted. The same command with --watch follows a repair that is under way.',
    '',
    'Exit code 1: nodes differ, or one of them could not be compared. Without --watch, 0 also means that the repair has begun.',
  ].join('\n'),
  load: async () => (await import('../run/repair.js')).runRepair,
}
