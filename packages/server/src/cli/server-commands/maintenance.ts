// The maintenance commands that have one form for a server and another for a single store.
import {
  clusterSecretOption,
  type Command,
  compactOptions,
  fileOption,
  jsonOption,
  quietOption,
} from '@backpack/command-line'
import { keyMapOptions, storeWork } from '@backpack/store/internal'
import { loadOwnerWork } from './load-work.js'
import { objectOrDirectory, serverOrStore } from './server-or-store.js'

export const compactCommand: Command = {
  usage: 'compact [directory]',
  describe: 'Reclaim the space of deleted objects',
  positionals: {
    directory: { type: 'string', describe: 'The data directory of a server, or of a single stopped store' },
  },
  options: {
    ...fileOption,
    url: {
      type: 'string',
      describe: 'Compact this running store instead of a data directory: http://host:port/',
    },
    ...compactOptions,
    ...keyMapOptions,
    ...clusterSecretOption,
    ...jsonOption,
    ...quietOption,
  },
  optionGroups: {
    Compaction: ['dry-run', 'min-garbage', 'compact-rate'],
    'Only for a single store': ['url', ...Object.keys(keyMapOptions)],
  },
  examples: [
    ['$0 compact', 'Compact every disk and replica of the server in ./data, running or not'],
    ['$0 compact ./data --dry-run', 'Show how much space would be reclaimed'],
    ['$0 compact --url http://127.0.0.1:10001/', 'Compact a single store while it runs'],
    [
      '$0 compact --compact-rate 1gb --url http://127.0.0.1:10001/',
      'Compact at full speed, which slows downloads',
    ],
  ],
  epilogue: [
    'Compaction moves the live blobs of a volume to another volume and removes the old one, so the disk needs free space for the live blobs of one volume. Downloads and uploads continue meanwhile.',
    '',
    'You can interrupt it and run it again without losing progress. It leaves the trash that `backpack retention` keeps.',
    '',
    'Exit code 1: damage was found, a volume was skipped for lack of disk space, or a store is unreachable.',
  ].join('\n'),
  load: async () =>
    serverOrStore({
      server: () => loadOwnerWork('compact'),
      store: storeWork.compact,
    }),
}

export const undeleteCommand: Command = {
  usage: 'undelete <name> [directory]',
  describe: 'Restore a deleted or overwritten object',
  positionals: {
    name: { type: 'string', describe: 'BUCKET/KEY, or the name of a blob in a single store' },
    directory: { type: 'string', describe: 'The data directory of a server, or of a single stopped store' },
  },
  options: {
    ...fileOption,
    url: { type: 'string', describe: 'The URL of a single store, if it is running' },
    list: { type: 'boolean', default: false, describe: 'Only list the versions that can be restored' },
    version: {
      type: 'string',
      describe: 'Restore this version, as --list prints it; default: the version before the current one',
    },
    ...keyMapOptions,
    ...clusterSecretOption,
    ...jsonOption,
  },
  optionGroups: {
    Versions: ['list', 'version'],
    'Only for a single store': ['url', 'cluster-secret-file', ...Object.keys(keyMapOptions)],
  },
  examples: [
    ['$0 undelete photos/cat.jpg', 'Restore the previous version on the server in ./data, running or not'],
    ['$0 undelete photos/cat.jpg --list', 'List the available versions'],
    ['$0 undelete photos/cat.jpg --version 019b7ca990700007', 'Restore a specific version'],
    ['$0 undelete cat.jpg --url http://127.0.0.1:10001/', 'Restore in a single running store'],
    ['$0 undelete cat.jpg ./store', 'Restore in a single stopped store'],
  ],
  epilogue: [
    'The version that is replaced can be restored in the same way, so for an overwritten blob, repeating the command undoes it.',
    '',
    'A store keeps deleted and overwritten blobs for the time set by `backpack retention` or `backpack serve --keep-deleted`, or otherwise until compaction reclaims their space.',
    '',
    'With separate daemons, use `backpack-cluster undelete`, which restores the blob on all stores of its shard.',
    '',
    'Exit code 1: there is nothing to restore, or the store rejected the request.',
  ].join('\n'),
  load: async () =>
    serverOrStore({
      server: async () => {
        const work = await loadOwnerWork('undelete')
        return (given, signal) =>
          work({ ...(given as object), photo: (given as { name: unknown }).name }, signal)
      },
      store: storeWork.undelete,
    }),
}

export const doctorCommand: Command = {
  usage: 'doctor [directory]',
  describe: 'Check for risks and suggest fixes',
  positionals: {
    directory: {
      type: 'string',
      describe: 'The data directory of a server, or of a single store, which need not exist yet',
    },
  },
  options: {
    ...fileOption,
    ...keyMapOptions,
    'reserve-bytes': {
      type: 'string',
      describe:
        'The free space to reserve, as given to `backpack serve` (10gb, 1.5tb); default: 3.5gb plus 2 % of the disk',
    },
    ...jsonOption,
  },
  optionGroups: {
    'For a server': ['file'],
    'For a single store': ['reserve-bytes', ...Object.keys(keyMapOptions)],
  },
  examples: [
    ['$0 doctor', 'Check the disks, copies and access rules of the server in ./data, running or not'],
    ['$0 doctor ./store', 'Check the disk, memory, limits, permissions and clock for a single store'],
    ['$0 doctor ./store --redis 127.0.0.1:6379', 'Also check the Redis that holds the key map'],
  ],
  epilogue:
    'Exit code 0: all checks passed, possibly with warnings. 1: a check failed.\nTo measure sync latency, the command writes a small temporary file beside the data.',
  load: async () =>
    serverOrStore({
      server: () => loadOwnerWork('doctor'),
      store: storeWork.doctor,
    }),
}

export const erasedCommand: Command = {
  usage: 'erased <directory> [name]',
  describe: 'Prove that a deleted object is gone from the disks',
  positionals: {
    directory: {
      type: 'string',
      describe:
        'BUCKET/KEY, BUCKET/FOLDER/, or the data directory of a server or a store, which may be running',
    },
    name: { type: 'string', describe: 'After a directory: BUCKET/KEY, the name of a blob, or its URL' },
  },
  options: { ...fileOption, ...jsonOption },
  examples: [
    ['$0 erased photos/cat.jpg', 'Look for old bytes on every disk of the server in ./data'],
    ['$0 erased photos/users/1/', 'Verify the erasure of a folder'],
    ['$0 erased ./store cat.jpg', 'Look in a single store'],
    ['$0 erased ./store cat.jpg --json', 'Print JSON, with every location'],
  ],
  epilogue: [
    'The command reads every location on the disk that has held a blob of this name, or one of its parts. `backpack erase` and `--erase-after` overwrite these locations within their deadlines. The name itself remains until compaction removes the volume.',
    '',
    'Exit code 0: no data remains, or only the current blob. 1: old data remains, a disk or a damaged part of a volume may contain some, or the name begins with no known bucket.',
  ].join('\n'),
  load: async () =>
    objectOrDirectory({
      server: () => loadOwnerWork('erased'),
      store: storeWork.erased,
      prefersServer: true,
    }),
}
