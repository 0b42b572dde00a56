import { type SharedCommand, type SharedGroup, jsonOption, editOptions } from '@backpack/command-line'

const id = {
  type: 'string',
  describe: "The shard's ID, which is the part before the colon in /1:cat.jpg",
} as const
const ids = { type: 'string', array: true, describe: 'The IDs of the shards' } as const
const size = {
  type: 'string',
  describe: "The shard's capacity on each store, such as 100gb or 1.5tb",
} as const

const addCommand: SharedCommand = {
  usage: 'add <id> <stores> <size>',
  describe: 'Create a shard, which is read-only until you enable it',
  positionals: {
    id,
    stores: { type: 'string', describe: "Comma-separated IDs of the shard's stores, such as 1,4" },
    size,
  },
  options: {
    update: {
      type: 'boolean',
      default: false,
      describe: 'Change the stores of an existing shard, keeping its size and other settings',
    },
    ...editOptions,
  },
  examples: [
    ['$0 shard add 1 1,4 100gb', 'Create a shard on two stores'],
    ['$0 shard add 1 1,5 100gb --update', 'Replace store 4 with store 5'],
  ],
}

const listCommand: SharedCommand = {
  usage: 'list',
  describe: 'List the shards with their stores and usage',
  options: jsonOption,
  examples: [
    ['$0 shard list', 'Print a table'],
    ['$0 shard list --json', 'Print a JSON array'],
  ],
}

const enableCommand: SharedCommand = {
  usage: 'enable <ids..>',
  describe: 'Allow uploads to shards',
  positionals: { ids },
  options: editOptions,
  examples: [
    ['$0 shard enable 1', 'Enable shard 1'],
    ['$0 shard enable 1 2 3 --dry-run', 'Preview the changes'],
  ],
}

const disableCommand: SharedCommand = {
  usage: 'disable <ids..>',
  describe: 'Make shards read-only',
  positionals: { ids },
  options: editOptions,
  examples: [
    ['$0 shard disable 1', 'Make shard 1 read-only'],
    ['$0 shard disable 1 2 3 --dry-run', 'Preview the changes'],
  ],
}

const resizeCommand: SharedCommand = {
  usage: 'resize <id> <size>',
  describe: "Change a shard's capacity on each store",
  positionals: { id, size },
  options: editOptions,
  examples: [
    ['$0 shard resize 1 1.5tb', 'Raise the capacity after enlarging the disks'],
    ['$0 shard resize 1 50gb --dry-run', 'Check whether the shard already holds more than 50gb'],
  ],
}

const maxAgeCommand: SharedCommand = {
  usage: 'max-age <id> <time>',
  describe: "Set how long browsers and caches may cache a shard's photos without revalidating",
  positionals: {
    id,
    time: {
      type: 'string',
      describe: 'A duration such as 30s, 10m, 6h or 7d; 0 to always revalidate; or default (5m)',
    },
  },
  options: editOptions,
  examples: [
    ['$0 shard max-age 1 1d', 'Cache for a day, if photos are never overwritten'],
    ['$0 shard max-age 1 0', 'Make changes visible immediately'],
    ['$0 shard max-age 1 default', 'Return to the default'],
  ],
}

export const shardCommands: SharedGroup = {
  usage: 'shard',
  describe: 'Add, list, enable and resize shards',
  commands: [addCommand, listCommand, enableCommand, disableCommand, resizeCommand, maxAgeCommand],
  examples: [['$0 shard add 1 1,4 100gb', 'Create a shard on stores 1 and 4']],
}

/** A server gets its shards from `backpack grow`. */
export const shardCommandsOfServer: SharedGroup = {
  usage: 'shard',
  describe: 'List, enable and resize shards',
  commands: shardCommands.commands.filter((command) => command !== addCommand),
  examples: [['$0 shard resize 1 1.5tb', 'Give shard 1 a fixed capacity']],
}
