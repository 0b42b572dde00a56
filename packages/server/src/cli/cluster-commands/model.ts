// The commands for the model as a whole: init, save and restore.
import {
  type Command,
  type CommandGroup,
  askingEditOptions,
  jsonOption,
  editOptions,
} from '@backpack/command-line'

const path = { type: 'string', describe: 'The file that holds the saved cluster configuration' } as const

const saveCommand: Command = {
  usage: 'save <path>',
  describe: 'Save the cluster configuration (stores, shards, access lists and queue address) to a file',
  positionals: { path },
  options: jsonOption,
  examples: [
    ['$0 model save /backup/model.json', 'Save the configuration, overwriting the file'],
    ['$0 shard list --file /backup/model.json', 'Read the saved file with any command'],
  ],
  epilogue: "The file contains the users' tokens, so it is readable only by you. It contains no photos.",
  load: async () => (await import('../../admin/run/model.js')).runModelSave,
}

const restoreCommand: Command = {
  usage: 'restore <path>',
  describe: 'Restore a saved configuration to a cluster that has no stores or shards',
  positionals: { path },
  options: askingEditOptions,
  examples: [['$0 model restore /backup/model.json', 'Recover after ZooKeeper has lost all its data']],
  load: async () => (await import('../../admin/run/model.js')).runModelRestore,
}

export const modelCommands: CommandGroup = {
  usage: 'model',
  describe: 'Save or restore the configuration',
  commands: [saveCommand, restoreCommand],
  examples: [
    ['$0 model save /backup/model.json', 'Run this every night, along with the backup of the photos'],
  ],
}

export const initCommand: Command = {
  usage: 'init <servers>',
  describe: 'Initialise a cluster and its queue',
  positionals: {
    servers: {
      type: 'string',
      describe: 'The Redis servers of the replication queue, as host:port,host:port',
    },
  },
  options: {
    key: {
      type: 'string',
      default: 'backpack-queue',
      describe: "The prefix of the queue's keys in Redis",
    },
    ...editOptions,
  },
  examples: [
    ['$0 init one:13001,two:13002 --zookeeper one:2181', 'Initialise a cluster at /backpack'],
    ['$0 init one:13001,two:13002 --dry-run', 'Show what would be created'],
  ],
  load: async () => (await import('../../admin/run/model.js')).runInit,
}
