// The commands for the disks of a server.
import { type Command, type CommandGroup, fileOption, jsonOption } from '@backpack/command-line'
import { loadOwnerWork } from './load-work.js'

const placeHelp = 'An empty directory, or the URL of an empty `backpack serve` that has the cluster secret'
const diskHelp = 'Its path or URL, as `backpack disk list` shows it'

const changeOptions = {
  ...fileOption,
  'dry-run': { type: 'boolean', default: false, describe: 'Check everything, and change nothing' },
  ...jsonOption,
} as const

function forceOption(describe: string) {
  return { force: { type: 'boolean', default: false, describe } } as const
}

export const growCommand: Command = {
  usage: 'grow <places..>',
  describe: 'Add space: a new shard with a copy in each place',
  positionals: { places: { type: 'string', describe: placeHelp } },
  options: {
    ...changeOptions,
    ...forceOption('Accept fewer copies than the other shards have, or the loss of takeover or backups'),
  },
  examples: [
    ['$0 grow /mnt/c/backpack /mnt/d/backpack', 'Add a pair of disks'],
    ['$0 grow /mnt/c/backpack http://two:10002', 'Add one disk on each of two machines'],
  ],
  epilogue:
    'The server may be running. A shard cannot be removed later, but its disks can be replaced.\nIn a cluster, run it on each machine: the shard takes uploads when all have a copy.',
  load: () => loadOwnerWork('grow'),
}

export const diskCommands: CommandGroup = {
  usage: 'disk',
  describe: 'List, add, replace and remove disks and replicas',
  examples: [
    ['$0 disk list', 'Show the disks of the server in ./data'],
    ['$0 disk replace /mnt/b/backpack /mnt/new/backpack', 'Replace a failed or small disk'],
  ],
  commands: [
    {
      usage: 'list',
      describe: 'List the disks and replicas, with their shards and space',
      options: { ...fileOption, ...jsonOption },
      examples: [['$0 disk list', 'Show the disks of the server in ./data']],
      load: () => loadOwnerWork('disk list'),
    },
    {
      usage: 'add <place>',
      describe: 'Add a further copy of a shard; for more space, use `backpack grow`',
      positionals: { place: { type: 'string', describe: placeHelp } },
      options: {
        shard: { type: 'string', describe: 'The shard that gets the copy; required if there are several' },
        ...changeOptions,
      },
      examples: [
        ['$0 disk add /mnt/b/backpack', 'Keep a second copy'],
        ['$0 disk add http://two:10002 --shard 2', 'Keep a copy of shard 2 on another machine'],
      ],
      load: () => loadOwnerWork('disk add'),
    },
    {
      usage: 'replace <disk> <place>',
      describe: 'Move a copy to another place, or replace a failed disk',
      positionals: {
        disk: { type: 'string', describe: diskHelp },
        place: { type: 'string', describe: placeHelp },
      },
      options: {
        ...changeOptions,
        ...forceOption(
          'Accept the loss of takeover, backups or the trash, or replace a disk that does not respond, or the last copy of a lost shard',
        ),
      },
      examples: [['$0 disk replace /mnt/a/backpack /mnt/large/1', 'Retire a small disk']],
      epilogue:
        'If the old disk works, the command ends when the new one has all of its photos. It can be interrupted and repeated.',
      load: () => loadOwnerWork('disk replace'),
    },
    {
      usage: 'set-url <replica> <url>',
      describe: 'Record that a replica has another address',
      positionals: {
        replica: { type: 'string', describe: 'Its present URL, as `backpack disk list` shows it' },
        url: { type: 'string', describe: 'The URL at which the same store responds now' },
      },
      options: changeOptions,
      examples: [['$0 disk set-url http://two:10001 https://two:10443', 'Reach a replica through TLS']],
      epilogue: 'Nothing is copied. For another store, use `backpack disk replace`.',
      load: () => loadOwnerWork('disk set-url'),
    },
    {
      usage: 'remove <disk>',
      describe: 'Remove a copy, once the others have all of its photos',
      positionals: { disk: { type: 'string', describe: diskHelp } },
      options: {
        ...changeOptions,
        ...forceOption(
          'Accept one copy or fewer than the other shards have, the loss of takeover, backups or the trash, or an unavailable disk',
        ),
      },
      examples: [['$0 disk remove /mnt/b/backpack', 'Remove one of three copies']],
      epilogue: 'No file is deleted.',
      load: () => loadOwnerWork('disk remove'),
    },
  ],
}

export const machineCommands: CommandGroup = {
  usage: 'machine',
  describe: 'Promote or remove a machine of a cluster',
  examples: [['$0 machine remove two --force', 'Give up a machine that is lost']],
  commands: [
    {
      usage: 'promote',
      describe: 'Serve from outdated or restored copies while no current one is reachable',
      options: {
        ...changeOptions,
        yes: { type: 'boolean', default: false, describe: 'Promote without asking' },
        ...forceOption(
          'Promote although the current machine is still connected to ZooKeeper, or this clock is behind',
        ),
      },
      examples: [
        ['$0 machine promote --dry-run', 'Show since when this machine has missed writes'],
        ['$0 machine promote', 'Serve without those writes'],
      ],
      epilogue:
        'Run it on the machine or server that waits. Missed uploads return 404, deleted photos are served, and a conditional write can replace an unseen photo.\nIf the other copy returns, the newest version of each name wins.',
      load: () => loadOwnerWork('machine promote'),
    },
    {
      usage: 'remove <machine>',
      describe: 'Remove another machine with all its disks, once the rest have its photos',
      positionals: { machine: { type: 'string', describe: 'Its name, as it was given to --advertise' } },
      options: {
        ...changeOptions,
        ...forceOption('Accept one copy or the loss of the trash, or remove a machine that does not respond'),
      },
      examples: [['$0 machine remove two --force', 'Give up a machine that is lost']],
      epilogue: 'No file is deleted. The machine stops, and `backpack export` can still read its disks.',
      load: () => loadOwnerWork('machine remove'),
    },
  ],
}
