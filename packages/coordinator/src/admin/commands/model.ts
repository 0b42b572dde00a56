// The commands for the model as a whole: init, save and restore.
import { type Command, type CommandGroup, jsonOption } from '@backpack/command-line'
import { editOptions } from './shared-options.js'

const path = { type: 'string', describe: 'The file' } as const

const saveCommand: Command = {
  usage: 'save <path>',
  describe: 'Write servers, shards, access lists and the place of the queue to a file',
  positionals: { path },
  options: jsonOption,
  examples: [
    ['$0 model save /backup/model.json', 'Replaces an earlier copy'],
    ['$0 shard list --file /backup/model.json', 'Every command can read the copy'],
  ],
  epilogue: 'The file has the tokens of the users, and only you may read it. It has no photos.',
  load: async () => (await import('../run/model.js')).runModelSave,
}

const restoreCommand: Command = {
  usage: 'restore <path>',
  describe: 'Give a cluster that has no servers and shards those of a file',
  positionals: { path },
  options: editOptions,
  examples: [['$0 model restore /backup/model.json', 'When all ZooKeeper servers lost their disks']],
  load: async () => (await import('../run/model.js')).runModelRestore,
}

export const modelCommands: CommandGroup = {
  usage: 'model',
  describe: 'What all this is kept in: save, restore',
  isRare: true,
  commands: [saveCommand, restoreCommand],
  examples: [['$0 model save /backup/model.json', 'Every night, beside the backup of the photos']],
}

export const initCommand: Command = {
  usage: 'init <servers>',
  describe: 'Make the maps and the queue where missing',
  positionals: {
    servers: { type: 'string', describe: 'Redis servers of the queue, host:port,host:port' },
  },
  options: {
    key: {
      type: 'string',
      default: 'backpack-queue',
      describe: "What the queue's keys in Redis begin with",
    },
    ...editOptions,
  },
  examples: [
    ['$0 init one:13001,two:13002 --zookeeper one:2181', 'A new cluster below /backpack'],
    ['$0 init one:13001,two:13002 --dry-run', 'Only say what is missing'],
  ],
  load: async () => (await import('../run/model.js')).runInit,
}
