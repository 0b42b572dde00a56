import { jsonOption, redisAccessOptions, type SharedCommand } from '@backpack/command-line'

export const repairCommand: SharedCommand = {
  usage: 'repair',
  describe: 'Compare the copies, and fill in missing photos',
  options: {
    shard: { type: 'string', describe: 'The ID of the shard to repair; default: all shards' },
    node: { type: 'string', describe: 'Copy missing photos only to the store with this ID' },
    'dry-run': { type: 'boolean', default: false, describe: 'Report the differences without repairing them' },
    watch: { type: 'boolean', default: false, describe: 'Show progress until the repair finishes' },
    ...redisAccessOptions,
    ...jsonOption,
  },
  optionGroups: {
    'The repair': ['shard', 'node', 'dry-run', 'watch'],
    'Access to Redis': Object.keys(redisAccessOptions),
  },
  examples: [
    ['$0 repair', 'Start a repair of all shards'],
    ['$0 repair --shard 1 --watch', 'Repair shard 1 and wait for the result'],
    ['$0 repair --node 4 --dry-run', 'Show what is missing on store 4'],
  ],
  epilogue: [
    'The replicators run the repair, and continue if this command is interrupted. To follow a repair in progress, run the same command with --watch.',
    '',
    'A repair also compares the shards of each bucket, and deletes objects that were replaced or deleted in another shard. When it has finished, the command verifies multipart objects, as `check` does. That lists every name, and you can interrupt it.',
    '',
    'Exit code 1: the stores differ, a store or bucket could not be compared, or parts are missing. Without --watch, exit code 0 can also mean that the repair has only started.',
  ].join('\n'),
}
