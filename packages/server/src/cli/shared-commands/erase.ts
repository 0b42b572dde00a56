import { jsonOption, redisAccessOptions, type SharedCommand } from '@backpack/command-line'

export const eraseCommand: SharedCommand = {
  usage: 'erase <target>',
  describe: 'Delete an object or a folder for good',
  positionals: { target: { type: 'string', describe: 'BUCKET/KEY, or BUCKET/FOLDER/ with its final slash' } },
  options: {
    yes: { type: 'boolean', default: false, describe: 'Erase; default: only print the plan' },
    ...redisAccessOptions,
    ...jsonOption,
  },
  examples: [
    ['$0 erase photos/users/1/', 'Show what would be erased'],
    ['$0 erase photos/users/1/ --yes', 'Erase the folder, including its trash'],
  ],
  epilogue:
    'No undelete, rewind or restore brings the objects back, and their bytes leave the disks within a day. Only `rewind --include-erased` undoes a mistake. If the command is interrupted, repeat it.',
}
