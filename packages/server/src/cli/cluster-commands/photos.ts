// The commands that act on photos: compact and undelete.
import { type Command, compactOptions, quietOption, jsonOption } from '@backpack/command-line'
import { serverWork } from '../server-work.js'

export const compactCommand: Command = {
  usage: 'compact',
  describe: 'Reclaim the space of deleted objects',
  options: { ...compactOptions, ...jsonOption, ...quietOption },
  examples: [
    ['$0 compact --dry-run', 'Show how much space each store would reclaim'],
    ['$0 compact --min-garbage 5', 'Compact all stores, one after another'],
  ],
  epilogue:
    'Exit code 1: damage was found, a volume was skipped for lack of disk space, or a store is unreachable.',
  load: serverWork.compact,
}

export const undeleteCommand: Command = {
  usage: 'undelete <photo>',
  describe: 'Restore a deleted or overwritten photo',
  positionals: {
    photo: { type: 'string', describe: 'The address of the photo: <bucket>/<name> or <shard>:<name>' },
  },
  options: {
    list: {
      type: 'boolean',
      default: false,
      describe: 'List the versions that can be restored, without restoring any',
    },
    version: {
      type: 'string',
      describe: 'The version to restore, as printed by --list; default: the version before the current one',
    },
    coordinator: {
      type: 'string',
      describe: 'The URL of the coordinator to use; default: the first one that responds',
    },
    ...jsonOption,
  },
  examples: [
    ['$0 undelete photos/cat.jpg', 'Restore the photo as it was before it was deleted or overwritten'],
    ['$0 undelete 1:cat.jpg --list', 'List its versions and the stores that hold them'],
    ['$0 undelete 1:cat.jpg --version 019b7ca990700007', 'Restore a specific version'],
  ],
  epilogue: [
    'The version that a restore replaces can itself be restored, so running the command twice on an overwritten photo undoes the restore.',
    '',
    'Stores retain deleted and overwritten photos for the period set by `backpack serve --keep-deleted`. Without that option, they retain them until compaction reclaims the space.',
    '',
    'Exit code 1: there is nothing to restore, or some stores are unreachable.',
  ].join('\n'),
  load: serverWork.undelete,
}
