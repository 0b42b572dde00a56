import { type Command, type CommandGroup, jsonOption, redisAccessOptions } from '@backpack/command-line'
import { editOptions } from './shared-options.js'

const accessOptions = { ...redisAccessOptions, ...jsonOption }

const setCommand: Command = {
  usage: 'set <key> <servers>',
  describe: 'Say on which Redis servers the queue is',
  positionals: {
    key: { type: 'string', describe: "What the queue's keys begin with" },
    servers: { type: 'string', describe: 'host:port,host:port' },
  },
  options: editOptions,
  examples: [['$0 queue set backpack-queue one:13001,two:13002', 'Two servers; either may fail']],
  load: async () => (await import('../run/model.js')).runQueueSet,
}

const showCommand: Command = {
  usage: 'show',
  describe: 'Show where the queue is and what waits in it',
  options: accessOptions,
  examples: [
    ['$0 queue show', 'For people'],
    ['$0 queue show --json', 'For machines'],
  ],
  load: async () => (await import('../run/queue.js')).runQueueShow,
}

const parkedCommand: Command = {
  usage: 'parked',
  describe: 'List the tasks that were set aside, and why',
  options: { limit: { type: 'string', default: '100', describe: 'At most so many' }, ...accessOptions },
  examples: [
    ['$0 queue parked', 'The first hundred'],
    ['$0 queue parked --json --limit 10000', 'One JSON object per line, with the ids that retry takes'],
  ],
  load: async () => (await import('../run/queue.js')).runQueueParked,
}

const retryCommand: Command = {
  usage: 'retry [ids..]',
  describe: 'Make parked tasks due again; all of them when none is named',
  positionals: { ids: { type: 'string', array: true, describe: 'Ids that queue parked --json prints' } },
  options: accessOptions,
  examples: [['$0 queue retry', 'After what was wrong has been mended']],
  load: async () => (await import('../run/queue.js')).runQueueRetry,
}

export const queueCommands: CommandGroup = {
  usage: 'queue',
  describe: 'Copies to be made: set, show, parked, retry',
  commands: [setCommand, showCommand, parkedCommand, retryCommand],
  examples: [['$0 queue show', 'What waits to be copied?']],
}
