import { clusterSecretOption, type Command, type CommandGroup, jsonOption } from '@backpack/command-line'
import { editOptions } from './shared-options.js'

const addCommand: Command = {
  usage: 'add <id> <url>',
  describe: 'Register a server: a store and where it listens',
  positionals: {
    id: { type: 'string', describe: '1 to 32 letters, digits, - or _' },
    url: { type: 'string', describe: 'Such as http://one:10001' },
  },
  options: {
    update: { type: 'boolean', default: false, describe: 'Give a server that exists this address' },
    ...editOptions,
  },
  examples: [
    ['$0 server add 1 http://one:10001', 'A new server'],
    ['$0 server add 1 http://three:10001 --update', 'It has moved'],
  ],
  load: async () => (await import('../run/server.js')).runServerAdd,
}

const listCommand: Command = {
  usage: 'list',
  describe: 'Show all servers and the shards they are in',
  options: jsonOption,
  examples: [
    ['$0 server list', 'A table'],
    ['$0 server list --json', 'One JSON array'],
  ],
  load: async () => (await import('../run/server.js')).runServerList,
}

const replaceCommand: Command = {
  usage: 'replace <id> <url>',
  describe: 'Give the place of a server to a new, empty machine or disk',
  positionals: {
    id: { type: 'string', describe: 'The server that is replaced' },
    url: {
      type: 'string',
      describe:
        'Where the new machine listens: http://three:10001. For a disk of `backpack start`, an empty directory',
    },
  },
  options: { ...clusterSecretOption, ...editOptions },
  examples: [
    ['$0 server replace 4 http://three:10004', 'Its disk or its machine is lost'],
    ['$0 server replace 2 /mnt/new', 'A disk of `backpack start` is lost'],
    ['$0 server replace 4 http://three:10004 --dry-run', 'Only say what would be done'],
  ],
  epilogue:
    'The replicators notice the new machine and copy all photos of its shard to it. `repair --watch` shows how far they are.',
  load: async () => (await import('../run/server-replace.js')).runServerReplace,
}

const drainCommand: Command = {
  usage: 'drain <id>',
  describe: 'Let a server leave its shard when the others have all of its photos',
  positionals: { id: { type: 'string', describe: 'The server that leaves' } },
  options: {
    copies: { type: 'string', default: '2', describe: 'Refuse if fewer servers would have the photos' },
    ...editOptions,
  },
  examples: [
    ['$0 server drain 4', 'Then it can be removed'],
    ['$0 server drain 4 --copies 1', 'One copy is enough'],
    ['$0 server drain 4 --dry-run', 'What do the others lack?'],
  ],
  epilogue: [
    'It compares the servers of the shard and copies what the others lack. Then the server takes no more photos, and they are compared once more. Meanwhile all photos can be read. If the command is interrupted, run it again.',
    '',
    'Exit code 1: the server must stay for now, and standard error says why. To put it back, give the shard its nodes again with shard add --update.',
  ].join('\n'),
  load: async () => (await import('../run/server-drain.js')).runServerDrain,
}

const removeCommand: Command = {
  usage: 'remove <ids..>',
  describe: 'Forget servers that are in no shard',
  positionals: { ids: { type: 'string', array: true, describe: 'Their ids' } },
  options: editOptions,
  examples: [
    ['$0 server remove 7', 'One'],
    ['$0 server remove 7 8 --dry-run', 'Would two be let go?'],
  ],
  load: async () => (await import('../run/server.js')).runServerRemove,
}

export const serverCommands: CommandGroup = {
  usage: 'server',
  describe: 'Servers: add, list, replace, drain, remove',
  commands: [addCommand, listCommand, replaceCommand, drainCommand, removeCommand],
  examples: [['$0 server add 1 http://one:10001', 'Register a server']],
}
