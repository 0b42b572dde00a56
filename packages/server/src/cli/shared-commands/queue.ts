import {
  type SharedCommand,
  type SharedGroup,
  jsonOption,
  redisAccessOptions,
  editOptions,
} from '@backpack/command-line'

const accessOptions = { ...redisAccessOptions, ...jsonOption }

const setCommand: SharedCommand = {
  usage: 'set <key> <servers>',
  describe: 'Set the Redis servers and the key prefix of the queue',
  positionals: {
    key: { type: 'string', describe: "The prefix of the queue's keys in Redis" },
    servers: { type: 'string', describe: 'The Redis servers, as host:port,host:port' },
  },
  options: editOptions,
  examples: [['$0 queue set backpack-queue one:13001,two:13002', 'Use two servers, so that either may fail']],
}

const showCommand: SharedCommand = {
  usage: 'show',
  describe: "Show the queue's servers and its pending tasks",
  options: accessOptions,
  examples: [
    ['$0 queue show', 'Print a summary'],
    ['$0 queue show --json', 'Print a JSON object'],
  ],
}

const parkedCommand: SharedCommand = {
  usage: 'parked',
  describe: 'List the parked tasks, which wait for a manual retry, and why they failed',
  options: {
    limit: { type: 'string', default: '100', describe: 'The maximum number of tasks to list' },
    ...accessOptions,
  },
  examples: [
    ['$0 queue parked', 'List the first 100 tasks'],
    ['$0 queue parked --json --limit 10000', 'Print one JSON object per line, with the IDs for queue retry'],
  ],
}

const retryCommand: SharedCommand = {
  usage: 'retry [ids..]',
  describe: 'Retry parked tasks',
  positionals: {
    ids: {
      type: 'string',
      array: true,
      describe: 'Task IDs, as printed by queue parked --json; default: all parked tasks',
    },
  },
  options: accessOptions,
  examples: [['$0 queue retry', 'Retry all parked tasks after fixing the cause']],
}

export const queueCommands: SharedGroup = {
  usage: 'queue',
  describe: 'Manage the replication queue',
  commands: [setCommand, showCommand, parkedCommand, retryCommand],
  examples: [['$0 queue show', 'Show the replication backlog']],
}

/** The queue of a server is in its data directory. */
export const queueCommandsOfServer: SharedGroup = {
  ...queueCommands,
  commands: queueCommands.commands.filter((command) => command !== setCommand),
}
