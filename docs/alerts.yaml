# Alerts for Prometheus: add this file to `rule_files`. docs/reference/alarms.md explains them.
#
# A coordinator exports one series of backpack_coordinator_alarms per problem. All coordinators report the same problems, so max()
# merges their series into one alert.
groups:
  - name: backpack
    rules:
      - alert: BackpackNotScraped
        expr: absent(backpack_coordinator_shards)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No Backpack coordinator is being scraped
          description: Start a coordinator, and check that Prometheus scrapes its /-/metrics.
      - alert: BackpackUploadsFail
        expr: sum(rate(backpack_coordinator_files_failed[5m])) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Uploads to Backpack are failing
          description: Check the logs of the coordinators and `backpack-cluster status`.
      - alert: BackpackUnderReplicated
        expr: max(backpack_coordinator_under_replicated_photos) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} photos in Backpack have been under-replicated for an hour"
          description: "`backpack-cluster status` shows the affected shards and the cause."
      - alert: BackpackShardAway
        expr: max by (shard) (backpack_coordinator_alarms{code="SHARD_AWAY"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "All stores of a shard are unreachable, so its photos cannot be read (shard {{ $labels.shard }})"
          description: "Start at least one of its stores. If they are running, check the network connection to their machines."
      - alert: BackpackNodeMisplaced
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_MISPLACED"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A store is using a disk that belongs to another shard (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Mount the correct disk, or start the store with an empty directory."
      - alert: BackpackNoWritableShard
        expr: max(backpack_coordinator_alarms{code="NO_WRITABLE_SHARD"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No shard accepts uploads"
          description: "Add a shard with `backpack-cluster shard add`, or enable one with `backpack-cluster shard enable`."
      - alert: BackpackDiskFull
        expr: max by (shard, node) (backpack_coordinator_alarms{code="DISK_FULL"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The disk of a store or a spool has no room for a large photo, so uploads fail (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Delete photos, free some space on the disk, or enlarge it. If deleted photos still occupy space, the alarm says why."
      - alert: BackpackQueueAway
        expr: max(backpack_coordinator_alarms{code="QUEUE_AWAY"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No queue server accepts tasks, so an upload fails unless every store of its shard is reachable"
          description: "Start the Redis servers of the queue, or free their memory and disks. `backpack-cluster queue show` gives the reason."
      - alert: BackpackBucketUnreadable
        expr: max(backpack_coordinator_alarms{code="BUCKET_UNREADABLE"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A lookup of a missing object in a bucket fails, so some of its reads and deletes fail"
          description: "Make at least one complete store reachable in each shard of the bucket. The message names the shard."
      - alert: BackpackBucketUnlistable
        expr: max(backpack_coordinator_alarms{code="BUCKET_UNLISTABLE"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A bucket cannot be listed, so its listings and multipart uploads fail"
          description: "If the shard waits for a current copy, follow `COPY_OUTDATED`. Otherwise start the stores of the shard that the message names, without `--no-name-index`. If they are building their name index, wait. If their disks are full, free some space."
      - alert: BackpackPartsMissing
        expr: max(backpack_coordinator_alarms{code="PARTS_MISSING"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Multipart objects are listed, but cannot be read because parts are missing"
          description: "`backpack-cluster check` names all such objects. Restore their shards from a backup, or upload them again, or delete them."
      - alert: BackpackEventsDropped
        expr: max(backpack_coordinator_alarms{code="EVENTS_DROPPED"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The undelivered events of a bucket have reached their limit, so new ones are dropped"
          description: "Start or repair the receiver. It gets a notice when it has caught up, and must then compare its data with a listing of the bucket."
      - alert: BackpackNoReplicator
        expr: max(backpack_coordinator_alarms{code="NO_REPLICATOR"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No replicator is running, so missing replicas are not created"
          description: "Start `backpack-replicator` on at least one machine."
      - alert: BackpackNodeDown
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_DOWN"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store is unreachable (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Start the store, and check its log if it exits again. If its disk has failed, start it with an empty directory, and replication refills it. If its machine is lost, run `backpack-cluster server replace`."
      - alert: BackpackNodeNotReady
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_NOT_READY"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store is reachable, but is not serving photos (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Wait if the store is starting or stopping. Otherwise its key map is waiting for Redis: check its log."
      - alert: BackpackNodeEmptied
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_EMPTIED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store lost its photos and is being refilled (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "No action is needed if you replaced the disk: replicators copy its photos. Otherwise check that the disk is mounted."
      - alert: BackpackNodePutBack
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_PUT_BACK"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store was restored from a backup and is catching up (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "No action is needed: replicators copy what it missed, and the other stores serve its requests until then."
      - alert: BackpackNodeIncomplete
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_INCOMPLETE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store was unreachable for so long that it needs a full repair (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "No action is needed while replicators and the other stores of the shard are running."
      - alert: BackpackCopyOutdated
        expr: max by (shard, node) (backpack_coordinator_alarms{code="COPY_OUTDATED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store has missed writes, so requests fail unless they reach a current copy of its shard (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Keep the current copy running until `backpack repair --watch` has ended. If it is unreachable, `backpack status` shows the choices."
      - alert: BackpackShardIncomplete
        expr: max by (shard) (backpack_coordinator_alarms{code="SHARD_INCOMPLETE"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A shard missed changes of a bucket, so reading its objects requires the other shards of the bucket (shard {{ $labels.shard }})"
          description: "Start all stores of these shards, and a replicator with repairs enabled. It then repairs the shard automatically."
      - alert: BackpackRepairIncomplete
        expr: max by (shard) (backpack_coordinator_alarms{code="REPAIR_INCOMPLETE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The last repair of a shard did not finish (shard {{ $labels.shard }})"
          description: "Fix the cause that the message names, then run `backpack-cluster repair`. Replicators also retry automatically."
      - alert: BackpackDiskSlow
        expr: max by (shard, node) (backpack_coordinator_alarms{code="DISK_SLOW"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A disk is very slow, or hangs (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Check the disk with `dmesg` and `smartctl`. The store returns by itself if the disk recovers. If it is failing, stop the store, replace the disk and start the store with an empty directory."
      - alert: BackpackVolumeSealed
        expr: max by (shard, node) (backpack_coordinator_alarms{code="VOLUME_SEALED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A disk write failed, and the store sealed the volume (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Check the disk soon with `dmesg` and `smartctl`. If it is failing, replace it and start the store with an empty directory."
      - alert: BackpackPhotosDamaged
        expr: max by (shard, node) (backpack_coordinator_alarms{code="PHOTOS_DAMAGED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store contains damaged photos (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Check the disk. Replicators restore the photos from other stores. If the alarm persists, upload the photos that `backpack volumes` lists again."
      - alert: BackpackDiskNearlyFull
        expr: max by (shard, node) (backpack_coordinator_alarms{code="DISK_NEARLY_FULL"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The disk of a store has less than 5 % free space (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Add a shard on other disks, or delete photos."
      - alert: BackpackTrashShortened
        expr: max by (shard, node) (backpack_coordinator_alarms{code="TRASH_SHORTENED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store has dropped the oldest part of its trash, because its disk was nearly full (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Enlarge the disk, or free some space on it. The alarm ends a day after the trash was last shortened."
      - alert: BackpackBackupLate
        expr: max(backpack_coordinator_alarms{code="BACKUP_LATE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The last successful backup to a target is more than 36 hours old"
          description: "Run `backpack backup` by hand, and check the output of the server or of cron. For a longer interval, pass it `--late-after`, and for a target that is no longer used, `--forget`."
      - alert: BackpackObjectsVanished
        expr: max(backpack_coordinator_alarms{code="OBJECTS_VANISHED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Objects have vanished from the server without having been deleted, and only a backup has them"
          description: "Restore them for each bucket with `backpack rewind BUCKET --to now --from-backup TARGET`, and back up again. To give them up, run `backpack backup` with `--release`."
      - alert: BackpackMassDeletion
        expr: max(backpack_coordinator_alarms{code="MASS_DELETION"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "More than a fifth of a large bucket was deleted or overwritten within a day, and can still be restored"
          description: "Undo it with the `rewind` command that the alarm gives. If it was intended, run `backpack alarm dismiss BUCKET`."
      - alert: BackpackErasureLate
        expr: max(backpack_coordinator_alarms{code="ERASURE_LATE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Deleted objects may not be erased within the period of --erase-after"
          description: "Fix the cause that the message names: erasure then continues by itself. Wipe or destroy a disk that does not return. `backpack erased` shows what remains of an object."
      - alert: BackpackTimeInFuture
        expr: max(backpack_coordinator_alarms{code="TIME_IN_FUTURE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A change is dated in the future, so the clock is wrong or has been"
          description: "Check the clock, and synchronise it with NTP. If it is right, the alarm ends at that time. Until then, take the times for a rewind from `trash list`."
      - alert: BackpackRoomLow
        expr: max(backpack_coordinator_alarms{code="ROOM_LOW"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The writable shards have less than 5 % of their capacity left"
          description: "Add a shard soon, or increase the capacity of one with `backpack-cluster shard resize`."
      - alert: BackpackClockDiffers
        expr: max by (shard, node) (backpack_coordinator_alarms{code="CLOCK_DIFFERS"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The clocks of a store and a coordinator differ by more than 5 s (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Synchronise both machines with NTP. Their clocks determine which version of a photo is the newest."
      - alert: BackpackCopiesTogether
        expr: max by (shard) (backpack_coordinator_alarms{code="COPIES_TOGETHER"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Two stores of a shard are on the same machine (shard {{ $labels.shard }})"
          description: "Replace one of them with a store on another machine."
      - alert: BackpackQueueServerAway
        expr: max(backpack_coordinator_alarms{code="QUEUE_SERVER_AWAY"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A queue server is unreachable or rejects tasks"
          description: "Start that Redis server, or free its memory and disk. The log of a replicator gives the reason."
      - alert: BackpackTasksParked
        expr: max(backpack_coordinator_alarms{code="TASKS_PARKED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Replication tasks failed permanently and were parked"
          description: "`backpack-cluster queue parked` gives the reasons. Fix them, then run `backpack-cluster queue retry`."
      - alert: BackpackTasksLate
        expr: max(backpack_coordinator_alarms{code="TASKS_LATE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A replication task has been waiting for more than 2 minutes"
          description: "Check the logs of the replicators. If they are busy, start more of them or raise their concurrency."
      - alert: BackpackZookeeperAway
        expr: max(backpack_coordinator_alarms{code="ZOOKEEPER_AWAY"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "ZooKeeper is unreachable"
          description: "Start the ZooKeeper servers. Until then, daemons use the last known cluster configuration, and it cannot be changed."
      - alert: BackpackZookeeperServerAway
        expr: max(backpack_coordinator_alarms{code="ZOOKEEPER_SERVER_AWAY"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A ZooKeeper server does not respond, so one more failure may stop ZooKeeper"
          description: "Start that ZooKeeper server, or its machine."
      - alert: BackpackMachinesDisagree
        expr: max(backpack_coordinator_alarms{code="MACHINES_DISAGREE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The machines of a cluster were started with different keys, access, retention or image settings"
          description: "Give every machine the same options, and restart those that you have changed, one at a time."
      - alert: BackpackShardUneven
        expr: max by (shard) (backpack_coordinator_alarms{code="SHARD_UNEVEN"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A machine has no copy of a shard, or a new shard has too few copies to take uploads (shard {{ $labels.shard }})"
          description: "Run `backpack grow` with an empty directory on each machine that has no copy of it."
      - alert: BackpackEventsDelayed
        expr: max(backpack_coordinator_alarms{code="EVENTS_DELAYED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "An event has waited for ten minutes, or the undelivered events of a bucket have reached a tenth of their limit"
          description: "Start or repair the receiver. `backpack bucket notify BUCKET --test` shows how it responds."
      - alert: BackpackModelProblem
        expr: max(backpack_coordinator_alarms{code="MODEL_PROBLEM"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Part of the cluster configuration is invalid"
          description: "Correct the cluster configuration with `backpack-cluster`."
      - alert: BackpackNodeNew
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_NEW"}) > 0
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "A store has not yet been compared with the rest of its shard (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "No action is needed: a replicator compares the stores automatically."
      - alert: BackpackVersionsMixed
        expr: max(backpack_coordinator_alarms{code="VERSIONS_MIXED"}) > 0
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "Daemons of the same kind are running different versions"
          description: "Finish the upgrade: first the stores, then the replicators, then the coordinators."
