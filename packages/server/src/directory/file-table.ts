// The decisions of znode-table.ts, for the files of a data directory and of a store. No code selects these files one by one: a restore
// writes a new directory, a takeover keeps a store's, and a migration keeps both. test/faults/records compares the tables with that.
import { type RecordRules, survives } from '@backpack/cluster-model'
import type { dataFiles } from './data-directory.js'

const ofServer = { kind: 'working', ...survives.migration } as const
const ofStore = { kind: 'working', ...survives.everything, restore: 'drop', ifUnreadable: 'repeat' } as const
const written = { restore: 'rewrite', takeover: 'rewrite' } as const

const temporary = {
  ...ofServer,
  restart: 'rewrite',
  migration: 'rewrite',
  ifAbsent: 'No process is using it',
  ifUnreadable: 'ignore',
  unknownEnds: 'Its process creates it again',
} as const

/** By the key in `dataFiles`. */
export const dataFileTable = {
  model: {
    ...ofServer,
    ...written,
    kind: 'configuration',
    migration: 'rewrite',
    ifAbsent: 'The server is new, and refuses the disks of an earlier one',
    ifUnreadable: 'refuse',
    unknownEnds: '`backpack takeover DISK`, or a restore',
  },
  queue: {
    ...ofServer,
    ...written,
    kind: 'evidence',
    migration: 'rewrite',
    ifAbsent: 'Tasks and events may be lost',
    ifUnreadable: 'repeat',
    unknownEnds: 'Outdated stores are repaired, and every receiver gets the notice of dropped events',
  },
  clusterSecret: {
    ...ofServer,
    takeover: 'rewrite',
    ifAbsent: 'The next start generates one',
    ifUnreadable: 'refuse',
    unknownEnds: 'Remove it, and start with the secret of the other machines',
  },
  redisPassword: {
    ...ofServer,
    migration: 'rewrite',
    ifAbsent: 'Commands have no password for Redis',
    ifUnreadable: 'refuse',
    unknownEnds: 'Start with the password, which replaces the file',
  },
  savedModel: {
    ...ofServer,
    ifAbsent: 'A backup needs ZooKeeper, and a start cannot check a restored configuration',
    ifUnreadable: 'repeat',
    unknownEnds: 'The running member writes it again',
  },
  formerModel: {
    ...ofServer,
    migration: 'rewrite',
    ifAbsent: 'No configuration was replaced',
    ifUnreadable: 'ignore',
    unknownEnds: 'Nothing reads it',
  },
  added: {
    ...ofServer,
    ifAbsent: 'No option has added a disk or replica',
    ifUnreadable: 'refuse',
    unknownEnds: 'Remove it, and the options of replaced disks',
  },
  growth: {
    ...ofServer,
    ifAbsent: 'There is no forecast',
    ifUnreadable: 'repeat',
    unknownEnds: 'The server takes new samples',
  },
  traffic: {
    ...ofServer,
    ifAbsent: 'The console has no traffic of earlier days',
    ifUnreadable: 'ignore',
    unknownEnds: 'The console names an unreadable day until it is 90 days old',
  },
  backup: {
    ...ofServer,
    ifAbsent: 'The directory is neither a backup nor an unfinished restore',
    ifUnreadable: 'refuse',
    unknownEnds: 'Restore into an empty directory',
  },
  drill: {
    ...ofServer,
    takeover: 'rewrite',
    ifAbsent: 'The server is no drill',
    ifUnreadable: 'ignore',
    unknownEnds: 'Only its existence counts',
  },
  migrated: {
    ...ofServer,
    migration: 'rewrite',
    ifAbsent: 'The server has not moved to separate daemons',
    ifUnreadable: 'refuse',
    unknownEnds: 'Use the daemons',
  },
  images: {
    ...ofServer,
    ...written,
    ifAbsent: 'No image configuration was inherited',
    ifUnreadable: 'refuse',
    unknownEnds: 'Correct it',
  },
  marks: {
    ...ofServer,
    restore: 'rewrite',
    ifAbsent: 'No watermark was restored',
    ifUnreadable: 'refuse',
    unknownEnds: 'Put the file back, or correct `images.json`',
  },
  successor: {
    ...ofServer,
    takeover: 'rewrite',
    ifAbsent: 'The server was no replica before',
    ifUnreadable: 'repeat',
    unknownEnds: 'Each start warns of it. Remove it when the old server is gone',
  },
  store: {
    ...ofStore,
    kind: 'configuration',
    restore: 'rewrite',
    ifAbsent: 'The disk is not mounted, or empty',
    ifUnreadable: 'refuse',
    unknownEnds: 'Mount the disk, or replace it',
  },
  modelCopy: {
    ...ofStore,
    takeover: 'rewrite',
    migration: 'rewrite',
    ifAbsent: 'The store cannot take over',
    ifUnreadable: 'refuse',
    unknownEnds: 'Remove it if it is unreadable. The server writes it again, at the latest at its next start',
  },
  running: {
    ...ofServer,
    restart: 'rewrite',
    ifAbsent: 'The last stop was clean',
    ifUnreadable: 'ignore',
    unknownEnds: 'A new server counts its own crashes',
  },
  spool: temporary,
  opening: temporary,
  ballast: { ...temporary, ...written },
  commandLock: temporary,
  memberLock: temporary,
  backupLock: temporary,
} as const satisfies Record<keyof typeof dataFiles, RecordRules>

/** The files of a data directory that only one module knows, by name. */
export const otherFileTable = {
  'superseded.json': {
    ...ofServer,
    ifAbsent: 'The server asks its disks and replicas whether it was replaced',
    ifUnreadable: 'refuse',
    unknownEnds: 'Use the server that has taken over',
  },
  'stopped-<id>': {
    ...ofServer,
    restart: 'rewrite',
    ifAbsent: 'Nothing proves that a copy of this disk is complete',
    ifUnreadable: 'ignore',
    unknownEnds: 'The shard is compared automatically, or `backpack machine promote` decides',
  },
  'cluster-checkpoint.json': {
    ...ofServer,
    ifAbsent: 'This member cannot recognise an older ZooKeeper',
    ifUnreadable: 'repeat',
    unknownEnds: 'The running member writes it again',
  },
} as const satisfies Record<string, RecordRules>

/** By name. Lost photos are recorded in the volumes, and so survive everything. */
export const storeFileTable = {
  'damaged.json': {
    ...ofStore,
    kind: 'evidence',
    ifAbsent: 'No damage was found yet. A restore verifies every photo',
    unknownEnds: 'A pass of the scrub, which begins at once if the file is unreadable',
  },
  'lineage.json': {
    ...ofStore,
    kind: 'evidence',
    ifAbsent: 'The store has not been compared',
    unknownEnds: 'The shard is compared automatically',
  },
  'history.json': {
    ...ofStore,
    kind: 'evidence',
    ...written,
    ifAbsent: 'The history before this start counts as incomplete',
    unknownEnds: 'The period of the trash passes',
  },
  'rolled-back.json': {
    ...ofStore,
    ifAbsent: 'No torn write is known. The log has their names too',
    ifUnreadable: 'ignore',
    unknownEnds: 'Its entries expire after 7 days anyway',
  },
  'scrub.json': { ...ofStore, ifAbsent: 'No pass has ended', unknownEnds: 'A new pass begins' },
  'compaction.json': {
    ...ofStore,
    ifAbsent: 'No result of a compaction is known',
    unknownEnds: 'The next compaction writes it',
  },
  'retired.json': {
    ...ofStore,
    ifAbsent: 'No volume waits for its removal',
    unknownEnds: 'Compaction empties the volumes again',
  },
  'hold.json': {
    ...ofStore,
    ifAbsent: 'No backup holds the directory',
    unknownEnds: 'An unreadable hold ends after 7 days',
  },
  'trash-holds.json': {
    ...ofStore,
    ifAbsent: 'No rewind holds the trash',
    unknownEnds: 'A running rewind learns that its hold has ended',
  },
  'erase.json': {
    ...ofStore,
    ifAbsent: 'Commands know of no period for erasure',
    unknownEnds: 'The next start writes it',
  },
  'deaths.json': {
    ...ofStore,
    ifAbsent: 'The deleted photos are not dated yet',
    unknownEnds: 'Erasure dates them again',
  },
  'tombstones.json': {
    ...ofStore,
    ifAbsent: 'Every tombstone must be kept',
    unknownEnds: 'The shard is compared automatically',
  },
  'clock.json': {
    ...ofStore,
    ifAbsent: 'The median time is unknown',
    unknownEnds: 'The store receives it again',
  },
  'clock-history.json': {
    ...ofStore,
    ifAbsent: 'It is unknown how much time has passed since the last write',
    unknownEnds: 'A new history begins',
  },
  'fence.json': {
    ...ofStore,
    ifAbsent: 'The store has seen no version of the configuration',
    unknownEnds: 'The next request brings one',
  },
  '<index>/index.json': {
    ...ofStore,
    ifAbsent: 'The index in that folder is not used',
    unknownEnds: 'The store rebuilds the index',
  },
  'changes/checked.json': {
    ...ofStore,
    ifAbsent: 'The change index has not been checked',
    unknownEnds: 'It is checked again',
  },
  'volumes/00000000.index.removed.tmp': {
    ...ofStore,
    ifAbsent: 'Only the newest volumes can show that the disk lacks writes',
    unknownEnds: 'The next start begins a new count',
  },
  'incoming/clean-stop.json': {
    ...ofStore,
    restart: 'rewrite',
    takeover: 'rewrite',
    ifAbsent: 'The last stop was not clean',
    unknownEnds: 'The volumes are measured, and the shard is compared',
  },
} as const satisfies Record<string, RecordRules>
