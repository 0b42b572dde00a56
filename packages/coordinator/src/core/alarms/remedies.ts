// What to do about each alarm in each setup. The type of the table requires a remedy for every pair. Pure.
import type { Setup } from '@backpack/cluster-model'
import type { Alarm, AlarmCode, RaisedAlarm } from './alarm.js'
import {
  bringBackMachine,
  bringBackStore,
  byCopies,
  catchUp,
  compareMachines,
  completeShard,
  deliverEvents,
  freeSpace,
  onItsMachine,
  resolveLosses,
  restoreDamaged,
  undoDeletion,
  unlessAtCapacity,
  unlessOfQuota,
  unlessOfRecord,
  unlessStopped,
  whileCurrent,
} from './conditional-remedies.js'
import { unlessDoubted, unlessRefused } from './doubted-disks.js'
import { generalSituation, type Remedy, type RemedyFacts, situationOf, textOf } from './situation.js'

/** The end of a sentence. */
export const imageCpuAdvice =
  'add cores or an image server, or raise `limits.workers` in the image configuration if cores are idle. To generate fewer variants on request, use presets, a larger variant cache or a CDN.'

const growServer =
  'Add disks with `backpack grow`, delete photos, or enlarge the disk. `backpack start` still serves reads and deletes.'

const keepOldDisk = 'Keep the old disk until you know that the other stores have its photos.'

const addRoom = {
  ...serverAndMember(
    'Add disks with `backpack grow`, or delete photos. If the disks have more room than the shard, run `backpack shard resize`.',
  ),
  daemons: 'Add a shard soon, or increase the capacity of one with `backpack-cluster shard resize`.',
}

const remedies: Record<AlarmCode, Record<Setup, Remedy>> = {
  SHARD_AWAY: {
    server: unlessStopped(
      ({ command, rewindFromBackup }) =>
        `Check that its disks are mounted and its replicas are reachable. If all are lost, replace them with ${command('disk replace DISK EMPTY_DIRECTORY --force')}, and then run ${rewindFromBackup}.`,
    ),
    member: ({ command, rewindFromBackup }) =>
      `Check that its machines are running and its disks are mounted. If all disks are lost, replace them with ${command('disk replace DISK EMPTY_DIRECTORY --force')}, and then run ${rewindFromBackup}.`,
    daemons:
      'Start at least one of its stores. If they are running, check the network connection to their machines.',
  },
  NODE_MISPLACED: {
    ...serverAndMember(
      onItsMachine(({ replaceDisk }) => `Mount the disks where they belong, or run ${replaceDisk()}.`),
    ),
    daemons:
      'Keep the files of this disk. Mount the correct disk, or start the store with another, empty directory.',
  },
  NO_WRITABLE_SHARD: {
    ...serverAndMember(
      unlessAtCapacity(
        ({ command }) =>
          `Enable a shard with ${command('shard enable SHARD')}, or add one with \`backpack grow\`.`,
      ),
    ),
    daemons: unlessAtCapacity(
      'Add a shard with `backpack-cluster shard add`, or enable one with `backpack-cluster shard enable`.',
    ),
  },
  DISK_FULL: {
    ...serverAndMember(freeSpace(growServer)),
    daemons: freeSpace(
      'Delete photos, free some space on the disk, or enlarge it. If deleted photos still occupy space, the alarm says why.',
    ),
  },
  QUEUE_AWAY: {
    server: unlessStopped('Check that the disk of the data directory is neither full nor failing.'),
    member:
      'Start the Redis servers, or free their memory and disks. `backpack queue show` gives the reason.',
    daemons:
      'Start the Redis servers of the queue, or free their memory and disks. `backpack-cluster queue show` gives the reason.',
  },
  BUCKET_UNREADABLE: {
    ...serverAndMember(
      ({ command }) =>
        `Bring back a current copy of the shard that the message names. ${command('disk list')} shows its disks.`,
    ),
    daemons:
      'Make at least one complete store reachable in each shard of the bucket. The message names the shard.',
  },
  BUCKET_UNLISTABLE: {
    ...serverAndMember(
      'If the shard waits for a current copy, follow the remedy of that alarm. Otherwise check that the disks of the shard are reachable and not full. If they are building their name index, wait. A replica must not be started as `backpack serve --no-name-index`.',
    ),
    daemons:
      'If the shard waits for a current copy, follow `COPY_OUTDATED`. Otherwise start the stores of the shard that the message names, but not as `backpack serve --no-name-index`. If they are building their name index, wait. If their disks are full, free some space.',
  },
  PHOTOS_LOST: everywhere(resolveLosses),
  PARTS_MISSING: {
    ...serverAndMember(
      ({ command, rewindFromBackup }) =>
        `${command('bucket check')} names all such objects. Restore them with ${rewindFromBackup}, upload them again, or delete them.`,
    ),
    daemons:
      '`backpack-cluster bucket check` names all such objects. Restore their shards from a backup, or upload them again, or delete them.',
  },
  EVENTS_DROPPED: everywhere(
    'Start or repair the receiver. It gets a notice when it has caught up, and must then compare its data with a listing of the bucket.',
  ),
  NO_REPLICATOR: {
    server: unlessStopped('Wait, if `backpack start` is starting or stopping. Otherwise see its log.'),
    member: 'Run `backpack start` on at least one machine.',
    daemons: 'Start `backpack-replicator` on at least one machine.',
  },
  REQUESTS_FAILING: everywhere(
    `Search the log for \`request failed\`, and fix the cause that it names. If the error is \`RequestTimeTooSkewed\`, synchronise the clocks of the machine and its clients with NTP. If too many requests are waiting for images, the image processes lack CPU: ${imageCpuAdvice}`,
  ),
  ORIGIN_FAILING: everywhere(
    'Mount or start the origin, or fix the cause that the message names. The copy then continues by itself. Keep the origin until it has finished.',
  ),
  JOB_FAILING: everywhere(({ alarm, storeCommand, setup }) => {
    if (alarm.isStalled === true) {
      const daemon = setup === 'daemons' ? 'the daemon that runs it' : `\`${storeCommand}\``
      const restart =
        alarm.job?.startsWith('backup') === true
          ? 'end the process of `backpack backup`'
          : `restart ${daemon}`
      return `Check that the disks and services that it uses respond, for example with \`dmesg\`. If they do, ${restart}. The alarm ends when the work continues.`
    }
    const end =
      alarm.job === 'scrub'
        ? `Then restart \`${storeCommand}\`, or the alarm lasts until the next pass has ended.`
        : 'The alarm ends when the job next succeeds.'
    const hint =
      alarm.job === 'change-index-check'
        ? ' The folder "changes" of a store has no photos, and is rebuilt if you delete it.'
        : ''
    return `Search the log for the name of the job, and fix the cause that it names.${hint} ${end}`
  }),
  CRASH_LOOP: everywhere(
    'Find the cause in its log, and look for a lack of memory with `dmesg`. The alarm ends after 30 minutes without a crash, or when you stop the program normally and start it again.',
  ),
  RESTART_NEEDED: {
    ...everywhere('Finish the installation, and restart the program.'),
    member:
      'Finish the installation, and restart the program. Restart one machine at a time, and only while there is no alarm about a disk or another machine that is stopping.',
  },
  OPTIONS_DROPPED: everywhere(
    ({ command, setup }) =>
      `Restart the server with these options. If the change is intended, run ${command('alarm dismiss OPTIONS_DROPPED')}${setup === 'member' ? ' on that machine' : ''}.`,
  ),
  KEY_EXPIRING: everywhere(
    ({ alarm, command }) =>
      `Create a new key, and switch the application to it. Then run ${command(`key revoke ${alarm.target ?? 'KEY'}`)}.`,
  ),
  MARK_MISSING: everywhere(
    'Restart the server with an image configuration that has it under `marks`. Or publish the variants of the bucket again, without the watermark.',
  ),
  MACHINE_STOPPING: everywhere(
    'Do not stop another machine until this one is back. If the stop takes more than a few minutes, see its log and check its disks.',
  ),
  NODE_DOWN: {
    server: bringBackStore,
    member: bringBackMachine,
    daemons: `Start the store, and check its log if it exits again. If it runs, check that it has the cluster secret of the coordinators. If its disk has failed, start it on a new disk, and replication refills it. ${keepOldDisk} If its machine is lost, run \`backpack-cluster server replace\`.`,
  },
  NODE_NOT_READY: {
    ...serverAndMember(
      ({ storeCommand }) => `Wait, if \`${storeCommand}\` is starting or stopping. Otherwise see its log.`,
    ),
    daemons:
      'Wait if the store is starting or stopping. Otherwise its key map is waiting for Redis: check its log.',
  },
  NODE_EMPTIED: {
    ...serverAndMember(
      byCopies({
        several: whileCurrent(
          'No action is needed if you replaced the disk: it is refilled from the other copies. Otherwise check that the disk is mounted.',
        ),
        one: ({ rewindFromBackup }) =>
          `Check that the right disk is mounted. If it is lost, run ${rewindFromBackup}.`,
      }),
    ),
    daemons: whileCurrent(
      'No action is needed if you replaced the disk: replicators copy its photos. Otherwise check that the disk is mounted.',
    ),
  },
  NODE_PUT_BACK: {
    ...serverAndMember(
      unlessDoubted(
        byCopies({
          several: whileCurrent(
            'No action is needed: it catches up with the other copies, which serve its requests until then.',
          ),
          one: ({ command, rewindFromBackup }) =>
            `Check that the right disk is mounted. To accept it, run ${command('repair')}. If a backup is newer than the disk, then run ${rewindFromBackup}.`,
        }),
      ),
    ),
    daemons:
      'No action is needed: replicators copy what it missed, and the other stores serve its requests until then.',
  },
  NODE_INCOMPLETE: {
    ...serverAndMember(
      whileCurrent(
        ({ command }) =>
          `No action is needed while the other copies are reachable. ${command('repair --watch')} shows the progress.`,
      ),
    ),
    daemons: 'No action is needed while replicators and the other stores of the shard are running.',
  },
  COPY_OUTDATED: everywhere(catchUp),
  SHARD_INCOMPLETE: {
    ...serverAndMember('Bring back all disks of the bucket. The shard is then repaired automatically.'),
    daemons:
      'Start all stores of these shards, and a replicator with repairs enabled. It then repairs the shard automatically.',
  },
  REPAIR_INCOMPLETE: everywhere(
    ({ command }) =>
      `Fix the cause that the message names, then run ${command('repair')}. The repair is also retried automatically.`,
  ),
  DISK_SLOW: {
    ...serverAndMember(
      onItsMachine(
        ({ replaceDisk }) =>
          `Check the disk with \`dmesg\` and \`smartctl\`. It is used again when it recovers. If it fails, run ${replaceDisk()}.`,
      ),
    ),
    daemons: `Check the disk with \`dmesg\` and \`smartctl\`. The store returns by itself if the disk recovers. If it is failing, restart the store on a new disk. ${keepOldDisk}`,
  },
  VOLUME_SEALED: {
    ...serverAndMember(
      onItsMachine(
        ({ replaceDisk }) =>
          `Check the disk soon, with \`dmesg\` and \`smartctl\`. If it fails, run ${replaceDisk()}.`,
      ),
    ),
    daemons: `Check the disk soon with \`dmesg\` and \`smartctl\`. If it is failing, restart the store on a new disk. ${keepOldDisk}`,
  },
  PHOTOS_DAMAGED: {
    ...serverAndMember(onItsMachine(restoreDamaged)),
    daemons: byCopies({
      several:
        'Check the disk. Replicators restore the photos from other stores. If the alarm persists, upload the photos that `backpack volumes` lists again.',
      one: 'Check the disk. The shard has no other store, so restore the photos that `backpack volumes` lists from a backup, or upload them again.',
    }),
  },
  SCRUB_LATE: everywhere(
    ({ setup, storeCommand }) =>
      `Check the disk with \`dmesg\` and \`smartctl\`. If it is sound, reduce its load, for example with a cache in front of it. Or choose a longer period with \`${setup === 'daemons' ? 'backpack serve' : storeCommand} --scrub-days DAYS\`.`,
  ),
  DISK_NEARLY_FULL: {
    ...serverAndMember(freeSpace(growServer)),
    daemons: freeSpace('Add a shard on other disks, or delete photos.'),
  },
  TRASH_SHORTENED: everywhere(
    'Enlarge the disk, or free some space on it. The alarm ends a day after the trash was last shortened.',
  ),
  BACKUP_LATE: everywhere(
    'Run `backpack backup` by hand with `--require-existing`, and check the output of the server or of cron. For a longer interval, pass it `--late-after`, and for a target that is no longer used, `--forget`.',
  ),
  BACKUP_FAILING: everywhere(
    'Run `backpack backup DIRECTORY TARGET --require-existing --verify-budget 1gb` to see the cause. The alarm ends when that command succeeds.',
  ),
  BACKUP_DAMAGED: everywhere(
    'Check the disk or service of the target. Then run `backpack backup DIRECTORY TARGET --require-existing --verify`, which repairs what it can, and says how to remove a generation that stays damaged.',
  ),
  OBJECTS_VANISHED: everywhere(
    'Restore them for each bucket with `backpack rewind BUCKET --to now --from-backup TARGET`, and back up again. To give them up, run `backpack backup` with `--release`.',
  ),
  MASS_DELETION: everywhere(undoDeletion),
  ERASURE_LATE: everywhere(
    'Fix the cause that the message names: erasure then continues by itself. Wipe or destroy a disk that does not return, once you know that other copies have its photos. `backpack erased` shows what remains of an object.',
  ),
  TIME_IN_FUTURE: everywhere(
    ({ command }) =>
      `Check the clock, and synchronise it with NTP. If it is right, the alarm ends at that time. Until then, take the times for a rewind from ${command('trash list BUCKET')}.`,
  ),
  ROOM_LOW: {
    server: unlessOfQuota(addRoom.server),
    member: unlessOfQuota(addRoom.member),
    daemons: unlessOfQuota(addRoom.daemons),
  },
  FULL_SOON: addRoom,
  OPEN_FILES_LOW: everywhere(
    'Raise the limit, and restart the program. Set `LimitNOFILE` in its systemd unit, `nofile` in its Compose file, or `ulimit -n` in its shell. `backpack doctor` says how many files full disks need.',
  ),
  MEMORY_LOW: everywhere(
    'Give the container or the machine more memory, or stop other programs there. `backpack doctor` says how much the disks need. If the message names the heap, raise `max-old-space-size` in `NODE_OPTIONS`, and restart the program.',
  ),
  CLOCK_DIFFERS: everywhere(
    'Synchronise both machines with NTP. Their clocks determine which version of a photo is the newest.',
  ),
  COPIES_TOGETHER: {
    ...serverAndMember(
      ({ command }) =>
        `Move one of the copies to another machine. ${command('disk list')} shows where they are.`,
    ),
    daemons: 'Replace one of them with a store on another machine.',
  },
  QUEUE_SERVER_AWAY: {
    server: 'Check that the disk of the data directory is neither full nor failing.',
    member: 'Start that Redis server, or free its memory and disk. `backpack queue show` gives the reason.',
    daemons:
      'Start that Redis server, or free its memory and disk. The log of a replicator gives the reason.',
  },
  TASKS_PARKED: everywhere(
    ({ command }) =>
      `${command('queue parked')} gives the reasons. Fix them, then run ${command('queue retry')}.`,
  ),
  TASKS_LATE: {
    server: 'See the log of `backpack start`, and check that its disks and replicas respond.',
    member: 'See the log of `backpack start` on each machine, and check that the machines reach each other.',
    daemons:
      'Check the logs of the replicators. If they are busy, start more of them or raise their concurrency.',
  },
  ZOOKEEPER_AWAY: {
    server:
      'Check the disk of the data directory and its `cluster.json`. Until then `backpack start` uses the last configuration that it read.',
    member:
      'Start the ZooKeeper servers, or check the network. Until then, conditional writes and changes of the configuration fail. A machine that also reaches no other data machine is not ready, so the site may be down.',
    daemons:
      'Start the ZooKeeper servers. Until then, daemons use the last known cluster configuration, and it cannot be changed.',
  },
  ZOOKEEPER_SERVER_AWAY: everywhere('Start that ZooKeeper server, or its machine.'),
  MACHINES_DISAGREE: everywhere(
    'Give every machine the same options, and restart those that you have changed, one at a time.',
  ),
  SINGLE_MACHINE: everywhere(
    'Run `backpack start` on a second machine. If you have done so, check that both machines have the same `--zookeeper` and `--root`. A machine that has created a cluster of its own joins only with an empty data directory and empty disks, so save its photos first with `backpack export`.',
  ),
  SHARD_UNEVEN: everywhere(completeShard),
  EVENTS_DELAYED: {
    server: deliverEvents('Check the disk of the data directory. The log has the cause.'),
    member: deliverEvents('Start the Redis servers. The log has the cause.'),
    daemons: deliverEvents('Start the Redis servers. The log has the cause.'),
  },
  MODEL_PROBLEM: {
    ...serverAndMember(
      unlessOfRecord(({ alarm, command }) =>
        alarm.job === 'declaration'
          ? `Correct the declaration. Then run ${command('bucket apply FILE')}, or restart the server.`
          : `Correct the setting that the message names. ${command('doctor')} checks the configuration.`,
      ),
    ),
    daemons: unlessOfRecord('Correct the cluster configuration with `backpack-cluster`.'),
  },
  NODE_NEW: {
    server: whileCurrent('No action is needed: the copies are compared automatically.'),
    member: compareMachines,
    daemons:
      'Keep the stores running, and a replicator with repairs enabled. It compares them automatically.',
  },
  VERSIONS_MIXED: {
    server: 'Finish the upgrade: first the replicas, then `backpack start`.',
    member: 'Finish the upgrade, one machine at a time.',
    daemons: 'Finish the upgrade: first the stores, then the replicators, then the coordinators.',
  },
}

export function withRemedy(alarm: RaisedAlarm, facts: RemedyFacts): Alarm {
  const situation = situationOf(alarm, facts)
  const usual = remedies[alarm.code][situation.setup]
  const isOfClosedDisk = alarm.code === 'SHARD_AWAY' || alarm.code === 'NODE_DOWN'
  return { ...alarm, remedy: textOf(isOfClosedDisk ? unlessRefused(usual) : usual, situation) }
}

/** The remedy for the usual case, with placeholders instead of paths and names. */
export function generalRemedy(code: AlarmCode, setup: Setup): string {
  return textOf(remedies[code][setup], generalSituation(setup))
}

function everywhere(remedy: Remedy): Record<Setup, Remedy> {
  return { server: remedy, member: remedy, daemons: remedy }
}

function serverAndMember(remedy: Remedy): Record<'server' | 'member', Remedy> {
  return { server: remedy, member: remedy }
}
