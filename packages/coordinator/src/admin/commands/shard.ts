import { type Command, type CommandGroup, jsonOption } from '@backpack/command-line'
import { editOptions } from './shared-options.js'

const id = { type: 'string', describe: 'Its id, the part before the colon in /1:cat.jpg' } as const
const ids = { type: 'string', array: true, describe: 'Their ids' } as const
const size = { type: 'string', describe: 'Of each node: 100gb, 1.5tb' } as const

const addCommand: Command = {
  usage: 'add <id> <nodes> <size>',
  describe: 'Make a shard of servers; it is read-only until it is enabled',
  positionals: { id, nodes: { type: 'string', describe: 'Ids of servers: 1,4' }, size },
  options: {
    update: {
      type: 'boolean',
      default: false,
      describe: 'Give a shard that exists these nodes, and nothing else',
    },
    ...editOptions,
  },
  examples: [
    ['$0 shard add 1 1,4 100gb', 'A new shard of two servers'],
    ['$0 shard add 1 1,5 100gb --update', 'Server 5 takes the place of 4'],
  ],
  load: async () => (await import('../run/shard.js')).runShardAdd,
}

const listCommand: Command = {
  usage: 'list',
  describe: 'Show all shards, their nodes and how full they are',
  options: jsonOption,
  examples: [
    ['$0 shard list', 'A table'],
    ['$0 shard list --json', 'One JSON array'],
  ],
  load: async () => (await import('../run/shard.js')).runShardList,
}

const enableCommand: Command = {
  usage: 'enable <ids..>',
  describe: 'Let coordinators write to shards',
  positionals: { ids },
  options: editOptions,
  examples: [
    ['$0 shard enable 1', 'One'],
    ['$0 shard enable 1 2 3 --dry-run', 'Only say what would be done'],
  ],
  load: async () => (await import('../run/shard.js')).runShardEnable,
}

const disableCommand: Command = {
  usage: 'disable <ids..>',
  describe: 'Keep coordinators from writing to shards; they can still be read',
  positionals: { ids },
  options: editOptions,
  examples: [
    ['$0 shard disable 1', 'One'],
    ['$0 shard disable 1 2 3 --dry-run', 'Only say what would be done'],
  ],
  load: async () => (await import('../run/shard.js')).runShardDisable,
}

const resizeCommand: Command = {
  usage: 'resize <id> <size>',
  describe: 'Change how much a shard may hold on each node',
  positionals: { id, size },
  options: editOptions,
  examples: [
    ['$0 shard resize 1 1.5tb', 'Its disks have grown'],
    ['$0 shard resize 1 50gb --dry-run', 'Is that less than it holds?'],
  ],
  load: async () => (await import('../run/shard.js')).runShardResize,
}

const maxAgeCommand: Command = {
  usage: 'max-age <id> <time>',
  describe: 'Change how long browsers and caches may keep photos without asking again',
  positionals: { id, time: { type: 'string', describe: '30s, 10m, 6h, 7d, 0 or default (5m)' } },
  options: editOptions,
  examples: [
    ['$0 shard max-age 1 1d', 'Its photos are never overwritten'],
    ['$0 shard max-age 1 0', 'They must be seen to change at once'],
    ['$0 shard max-age 1 default', 'As at first'],
  ],
  load: async () => (await import('../run/shard.js')).runShardMaxAge,
}

export const shardCommands: CommandGroup = {
  usage: 'shard',
  describe: 'Shards: add, list, enable, resize and more',
  commands: [addCommand, listCommand, enableCommand, disableCommand, resizeCommand, maxAgeCommand],
  examples: [['$0 shard add 1 1,4 100gb', 'Make a shard of servers 1 and 4']],
}
