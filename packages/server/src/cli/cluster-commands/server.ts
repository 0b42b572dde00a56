import {
  type Command,
  redisAccessOptions,
  type CommandGroup,
  jsonOption,
  editOptions,
} from '@backpack/command-line'

const addCommand: Command = {
  usage: 'add <id> <url>',
  describe: 'Register a store with the cluster',
  positionals: {
    id: { type: 'string', describe: "The store's ID: 1 to 32 letters, digits, - or _" },
    url: { type: 'string', describe: 'The URL of the store, such as http://one:10001' },
  },
  options: {
    update: { type: 'boolean', default: false, describe: 'Change the URL of an existing store' },
    ...editOptions,
  },
  examples: [
    ['$0 server add 1 http://one:10001', 'Register a new store'],
    ['$0 server add 1 http://three:10001 --update', 'Change its URL'],
  ],
  load: async () => (await import('../../admin/run/server.js')).runServerAdd,
}

const listCommand: Command = {
  usage: 'list',
  describe: 'List the stores and their shards',
  options: jsonOption,
  examples: [
    ['$0 server list', 'Print a table'],
    ['$0 server list --json', 'Print a JSON array'],
  ],
  load: async () => (await import('../../admin/run/server.js')).runServerList,
}

const leavingOptions = {
  force: {
    type: 'boolean',
    default: false,
    describe: 'Give up the restorable photos that only the trash of this store has',
  },
  ...redisAccessOptions,
  ...editOptions,
} as const

const replaceCommand: Command = {
  usage: 'replace <id> <url>',
  describe: 'Replace a store with a new, empty machine or disk',
  positionals: {
    id: { type: 'string', describe: 'The ID of the store to replace' },
    url: {
      type: 'string',
      describe:
        'The URL of the new store, such as http://three:10001, or an empty directory to replace a disk of `backpack start`',
    },
  },
  options: {
    ...leavingOptions,
    force: {
      ...leavingOptions.force,
      describe: 'Give up the writes and the restorable photos that only this store has',
    },
  },
  examples: [
    ['$0 server replace 4 http://three:10004', 'Replace a store whose disk or machine has failed'],
    ['$0 server replace 2 /mnt/new', 'Replace a failed disk of `backpack start`'],
    ['$0 server replace 4 http://three:10004 --dry-run', 'Preview the changes'],
  ],
  epilogue:
    'The replicators detect the new store and copy all photos of its shard to it. `repair --watch` shows their progress.',
  load: async () => (await import('../../admin/run/server-replace.js')).runServerReplace,
}

const drainCommand: Command = {
  usage: 'drain <id>',
  describe: 'Remove a store from its shard after copying its photos to the other stores',
  positionals: { id: { type: 'string', describe: 'The ID of the store to drain' } },
  options: {
    copies: {
      type: 'string',
      default: '2',
      describe: 'The minimum number of stores that must remain in the shard',
    },
    ...leavingOptions,
  },
  examples: [
    ['$0 server drain 4', 'Drain store 4, so that it can be removed'],
    ['$0 server drain 4 --copies 1', 'Accept a single remaining copy'],
    ['$0 server drain 4 --dry-run', 'Show what is missing on the other stores'],
  ],
  epilogue: [
    'The command compares the stores of the shard and copies missing photos to the remaining ones. It then stops uploads to the store and compares again. All photos stay readable throughout. If the command is interrupted, run it again.',
    '',
    "Exit code 1: the store cannot be removed yet (see standard error). To cancel a drain, set the shard's stores again with shard add --update.",
  ].join('\n'),
  load: async () => (await import('../../admin/run/server-drain.js')).runServerDrain,
}

const promoteCommand: Command = {
  usage: 'promote',
  describe: 'Serve from outdated or restored stores while no current one is reachable',
  options: {
    yes: { type: 'boolean', default: false, describe: 'Promote without asking' },
    force: {
      type: 'boolean',
      default: false,
      describe: 'Promote although the clock of this machine is behind',
    },
    ...editOptions,
  },
  examples: [
    ['$0 server promote --dry-run', 'Show which stores have missed writes, and since when'],
    ['$0 server promote', 'Serve without those writes'],
  ],
  epilogue:
    'Missed uploads return 404, deleted photos are served, and a conditional write can replace an unseen photo.\nIf the other store returns, the newest version of each name wins.',
  load: async () => (await import('../../admin/run/machine-promote.js')).runServerPromote,
}

const removeCommand: Command = {
  usage: 'remove <ids..>',
  describe: 'Unregister stores that belong to no shard',
  positionals: { ids: { type: 'string', array: true, describe: 'The IDs of the stores' } },
  options: editOptions,
  examples: [
    ['$0 server remove 7', 'Unregister store 7'],
    ['$0 server remove 7 8 --dry-run', 'Check whether two stores can be removed'],
  ],
  load: async () => (await import('../../admin/run/server.js')).runServerRemove,
}

export const serverCommands: CommandGroup = {
  usage: 'server',
  describe: 'Add, list, replace, promote and remove stores',
  commands: [addCommand, listCommand, replaceCommand, drainCommand, promoteCommand, removeCommand],
  examples: [['$0 server add 1 http://one:10001', 'Register a store']],
}
