// The commands that repair a store, reclaim its space or restore its blobs.
import {
  clusterSecretOption,
  type Command,
  compactOptions,
  fileOption,
  jsonOption,
  quietOption,
} from '@backpack/command-line'
import { keyMapOptions } from './serve.js'
import { loadSharedWork, serverOrStore } from '../../../../server/src/cli/server-commands/shared.js'
import { defaultUrl } from '@backpack/transfer'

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
    'You can interrupt it and run it again without losing progress. It leaves the trash that `backpack retention` keeps. If a stopped server last ran 1.2.0 or earlier, its --keep-deleted is unknown: start it once first.',
    '',
    'Exit code 1: damage was found, a volume was skipped for lack of disk space, or a store is unreachable.',
  ].join('\n'),
  load: () =>
    serverOrStore({
      server: () => loadSharedWork('compact'),
      store: async () => (await import('../run/compact.js')).runCompact,
      defaultsToServer: true,
    }),
}

export const rebuildCommand: Command = {
  usage: 'rebuild <directory>',
  describe: 'Rebuild the index logs from the volumes',
  isRare: true,
  positionals: {
    directory: { type: 'string', describe: 'The data directory; the store must be stopped' },
  },
  options: { ...jsonOption, ...quietOption },
  examples: [['$0 rebuild ./data', 'Read every volume and rebuild its index log']],
  load: async () => (await import('../run/rebuild.js')).runRebuild,
}

export const undeleteCommand: Command = {
  usage: 'undelete <name> [directory]',
  describe: 'Restore a deleted or overwritten object',
  isRare: true,
  positionals: {
    name: { type: 'string', describe: 'The name of the blob; for a server: <bucket>/<key>' },
    directory: { type: 'string', describe: 'The data directory of a server, or of a single stopped store' },
  },
  options: {
    file: { type: 'string', describe: 'The data directory of `backpack start`' },
    url: { type: 'string', describe: `The URL of a single store, if it is running; default: ${defaultUrl}` },
    list: { type: 'boolean', default: false, describe: 'Only list the versions that can be restored' },
    version: {
      type: 'string',
      describe: 'Restore this version, as --list prints it; default: the version before the current one',
    },
    ...keyMapOptions,
    ...clusterSecretOption,
    ...jsonOption,
  },
  examples: [
    ['$0 undelete photos/cat.jpg --file ./data', 'Restore the previous version on a server, running or not'],
    ['$0 undelete cat.jpg', 'Restore the previous version in a single running store'],
    ['$0 undelete cat.jpg --list', 'List the available versions'],
    ['$0 undelete cat.jpg --version 019b7ca990700007', 'Restore a specific version'],
    ['$0 undelete cat.jpg ./store', 'Restore in a single stopped store'],
  ],
  epilogue: [
    'The version that is replaced can be restored in the same way, so for an overwritten blob, repeating the command undoes it.',
    '',
    'A store keeps deleted and overwritten blobs for the time set by `backpack retention` or `backpack serve --keep-deleted`, or otherwise until compaction reclaims their space.',
    '',
    'In a cluster, use `backpack-cluster undelete`, which restores the blob on all nodes of its shard.',
    '',
    'Exit code 1: there is nothing to restore, or the store rejected the request.',
  ].join('\n'),
  load: () =>
    serverOrStore({
      server: async () => {
        const work = await loadSharedWork('undelete')
        return (given, signal) =>
          work({ ...(given as object), photo: (given as { name: unknown }).name }, signal)
      },
      store: async () => (await import('../run/undelete.js')).runUndelete,
      defaultsToServer: false,
    }),
}

export const holdCommand: Command = {
  usage: 'hold <directory>',
  describe: 'Keep all volumes while you copy the directory',
  isRare: true,
  positionals: { directory: { type: 'string', describe: 'The data directory; the store may be running' } },
  options: {
    for: {
      type: 'string',
      default: '6h',
      describe: 'Release the hold automatically after this time (30m, 2d); at most 7d',
    },
    release: {
      type: 'boolean',
      default: false,
      describe: 'Release the hold now, because the copy is complete',
    },
    ...jsonOption,
  },
  examples: [
    ['$0 hold ./data', 'Before you copy a running store'],
    ['$0 hold ./data --release', 'When the copy is done'],
    ['$0 hold ./data --for 2d', 'Keep the volumes for a very long copy'],
  ],
  epilogue:
    'Compaction moves photos out of a volume and then removes it. A copy that takes longer than the grace period (`backpack serve --compact-grace`) could miss them. During a hold, compacted volumes are kept, so the store needs more space. Exclude names/, sizes/, incoming/ and *.tmp from the copy: the hold does not cover these files.',
  load: async () => (await import('../run/hold.js')).runHold,
}
