# Alerts for Prometheus: add this file to `rule_files`. docs/reference/alarms.md explains them.
#
# A coordinator exports one series of backpack_coordinator_alarms per problem. All coordinators report the same problems, so max()
# merges their series into one alert. The remedy of an alarm depends on the setup, so the rules refer to `status` for it.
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
        expr: sum(rate(backpack_coordinator_files_failed_total[5m])) > 0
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
          description: &remedy "`backpack status` shows the remedy. With separate daemons, run `backpack-cluster status`."
      - alert: BackpackNodeMisplaced
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_MISPLACED"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A store is using a disk that belongs to another shard (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackNoWritableShard
        expr: max(backpack_coordinator_alarms{code="NO_WRITABLE_SHARD"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No shard accepts uploads"
          description: *remedy
      - alert: BackpackDiskFull
        expr: max by (shard, node) (backpack_coordinator_alarms{code="DISK_FULL"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The disk of a store or a spool has no room for a large photo, so uploads fail (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackQueueAway
        expr: max(backpack_coordinator_alarms{code="QUEUE_AWAY"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No queue server accepts tasks, so an upload fails unless every store of its shard is reachable"
          description: *remedy
      - alert: BackpackBucketUnreadable
        expr: max(backpack_coordinator_alarms{code="BUCKET_UNREADABLE"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A lookup of a missing object in a bucket fails, so some of its reads and deletes fail"
          description: *remedy
      - alert: BackpackBucketUnlistable
        expr: max(backpack_coordinator_alarms{code="BUCKET_UNLISTABLE"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A bucket cannot be listed, so its listings and multipart uploads fail"
          description: *remedy
      - alert: BackpackPhotosLost
        expr: max by (shard) (backpack_coordinator_alarms{code="PHOTOS_LOST"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The newest version of some photos is lost or damaged on every copy, so reading them fails"
          description: *remedy
      - alert: BackpackPartsMissing
        expr: max(backpack_coordinator_alarms{code="PARTS_MISSING"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Multipart objects are listed, but cannot be read because parts are missing"
          description: *remedy
      - alert: BackpackEventsDropped
        expr: max(backpack_coordinator_alarms{code="EVENTS_DROPPED"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The undelivered events of a bucket have reached their limit, so new ones are dropped"
          description: *remedy
      - alert: BackpackNoReplicator
        expr: max(backpack_coordinator_alarms{code="NO_REPLICATOR"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No replicator is running, so missing replicas are not created"
          description: *remedy
      - alert: BackpackRequestsFailing
        expr: max(backpack_coordinator_alarms{code="REQUESTS_FAILING"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "At least 5 % of the reads, listings, writes or image requests have failed for a minute, and no other alarm explains that"
          description: *remedy
      - alert: BackpackOriginFailing
        expr: max(backpack_coordinator_alarms{code="ORIGIN_FAILING"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The copy from the origin of a bucket keeps failing, so photos that are only there may be unreadable"
          description: *remedy
      - alert: BackpackJobFailing
        expr: max(backpack_coordinator_alarms{code="JOB_FAILING"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A background job has made no progress for 30 minutes, or has kept failing for a minute while no other alarm explains that"
          description: *remedy
      - alert: BackpackNodeDown
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_DOWN"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store is unreachable (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackNodeNotReady
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_NOT_READY"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store is reachable, but is not serving photos (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackNodeEmptied
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_EMPTIED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store lost its photos and is being refilled (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackNodePutBack
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_PUT_BACK"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store is an older copy or was restored from a backup, so it may lack writes (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackNodeIncomplete
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_INCOMPLETE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store was unreachable for so long that it needs a full repair (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackCopyOutdated
        expr: max by (shard, node) (backpack_coordinator_alarms{code="COPY_OUTDATED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store has missed writes, so requests fail unless they reach a current copy of its shard (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackShardIncomplete
        expr: max by (shard) (backpack_coordinator_alarms{code="SHARD_INCOMPLETE"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A shard missed changes of a bucket, so reading its objects requires the other shards of the bucket (shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackRepairIncomplete
        expr: max by (shard) (backpack_coordinator_alarms{code="REPAIR_INCOMPLETE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The last repair of a shard did not finish (shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackDiskSlow
        expr: max by (shard, node) (backpack_coordinator_alarms{code="DISK_SLOW"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A disk is very slow, or hangs (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackVolumeSealed
        expr: max by (shard, node) (backpack_coordinator_alarms{code="VOLUME_SEALED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A disk write failed, and the store sealed the volume (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackPhotosDamaged
        expr: max by (shard, node) (backpack_coordinator_alarms{code="PHOTOS_DAMAGED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store contains damaged photos (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackScrubLate
        expr: max by (node) (backpack_coordinator_alarms{code="SCRUB_LATE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The scrub of a store is too slow to verify every photo within its period, so damage is found late (store {{ $labels.node }})"
          description: *remedy
      - alert: BackpackDiskNearlyFull
        expr: max by (shard, node) (backpack_coordinator_alarms{code="DISK_NEARLY_FULL"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The disk of a store has less than 5 % free space (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackTrashShortened
        expr: max by (shard, node) (backpack_coordinator_alarms{code="TRASH_SHORTENED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A store has dropped the oldest part of its trash, because its disk was nearly full (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackBackupLate
        expr: max(backpack_coordinator_alarms{code="BACKUP_LATE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The last successful backup to a target is more than 36 hours old"
          description: *remedy
      - alert: BackpackBackupFailing
        expr: max(backpack_coordinator_alarms{code="BACKUP_FAILING"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The last attempt to back up to a target, or to verify it, has failed"
          description: *remedy
      - alert: BackpackBackupDamaged
        expr: max(backpack_coordinator_alarms{code="BACKUP_DAMAGED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A backup has damaged or missing files that could not be copied again"
          description: *remedy
      - alert: BackpackObjectsVanished
        expr: max(backpack_coordinator_alarms{code="OBJECTS_VANISHED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Objects have vanished from the server without having been deleted, and only a backup has them"
          description: *remedy
      - alert: BackpackMassDeletion
        expr: max(backpack_coordinator_alarms{code="MASS_DELETION"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "More than a fifth of a large bucket was deleted or overwritten within a day, and can still be restored"
          description: *remedy
      - alert: BackpackErasureLate
        expr: max(backpack_coordinator_alarms{code="ERASURE_LATE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Deleted objects may not be erased in time"
          description: *remedy
      - alert: BackpackTimeInFuture
        expr: max(backpack_coordinator_alarms{code="TIME_IN_FUTURE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A change is dated in the future, so the clock is wrong or has been"
          description: *remedy
      - alert: BackpackRoomLow
        expr: max(backpack_coordinator_alarms{code="ROOM_LOW"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The writable shards have less than 5 % of their capacity left, or a bucket with a quota has used 90 % of it or has an unknown size"
          description: *remedy
      - alert: BackpackFullSoon
        expr: max(backpack_coordinator_alarms{code="FULL_SOON"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "At their recent growth, the writable shards will be full in about three weeks or less"
          description: *remedy
      - alert: BackpackOpenFilesLow
        expr: max(backpack_coordinator_alarms{code="OPEN_FILES_LOW"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A process is close to its limit on open files, at which new clients get 503"
          description: *remedy
      - alert: BackpackMemoryLow
        expr: max(backpack_coordinator_alarms{code="MEMORY_LOW"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The memory of a container, of a machine or of the heap of a process is nearly used up"
          description: *remedy
      - alert: BackpackClockDiffers
        expr: max by (shard, node) (backpack_coordinator_alarms{code="CLOCK_DIFFERS"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The clocks of a store and a coordinator differ by more than 5 s (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackCopiesTogether
        expr: max by (shard) (backpack_coordinator_alarms{code="COPIES_TOGETHER"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Two stores of a shard are on the same machine (shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackQueueServerAway
        expr: max(backpack_coordinator_alarms{code="QUEUE_SERVER_AWAY"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A queue server is unreachable or rejects tasks"
          description: *remedy
      - alert: BackpackTasksParked
        expr: max(backpack_coordinator_alarms{code="TASKS_PARKED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Replication tasks failed permanently and were parked"
          description: *remedy
      - alert: BackpackTasksLate
        expr: max(backpack_coordinator_alarms{code="TASKS_LATE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A replication task has been waiting for more than 2 minutes"
          description: *remedy
      - alert: BackpackZookeeperAway
        expr: max(backpack_coordinator_alarms{code="ZOOKEEPER_AWAY"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "ZooKeeper is unreachable"
          description: *remedy
      - alert: BackpackZookeeperServerAway
        expr: max(backpack_coordinator_alarms{code="ZOOKEEPER_SERVER_AWAY"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A ZooKeeper server does not respond, so one more failure may stop ZooKeeper"
          description: *remedy
      - alert: BackpackMachinesDisagree
        expr: max(backpack_coordinator_alarms{code="MACHINES_DISAGREE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The machines of a cluster were started with different keys, access, retention or image settings"
          description: *remedy
      - alert: BackpackCrashLoop
        # Each crash interrupts the series.
        expr: max(max_over_time(backpack_coordinator_alarms{code="CRASH_LOOP"}[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "A process has crashed or was killed three times, with less than 30 minutes of running in between"
          description: *remedy
      - alert: BackpackRestartNeeded
        expr: max(backpack_coordinator_alarms{code="RESTART_NEEDED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The installed files of a running process were upgraded or removed"
          description: *remedy
      - alert: BackpackOptionsDropped
        expr: max(backpack_coordinator_alarms{code="OPTIONS_DROPPED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A restart without an earlier option has ended the nightly backup, the alerts, the heartbeat or the image settings"
          description: *remedy
      - alert: BackpackKeyExpiring
        expr: max(backpack_coordinator_alarms{code="KEY_EXPIRING"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A key that is in use expires within two weeks, or has expired"
          description: *remedy
      - alert: BackpackMarkMissing
        expr: max(backpack_coordinator_alarms{code="MARK_MISSING"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A bucket requires a watermark that the server lacks, so its public variants fail"
          description: *remedy
      - alert: BackpackMachineStopping
        expr: max(backpack_coordinator_alarms{code="MACHINE_STOPPING"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A machine of a cluster is finishing its requests before it stops"
          description: *remedy
      - alert: BackpackSingleMachine
        expr: max(backpack_coordinator_alarms{code="SINGLE_MACHINE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A cluster has only one data machine, so no other one can take over"
          description: *remedy
      - alert: BackpackShardUneven
        expr: max by (shard) (backpack_coordinator_alarms{code="SHARD_UNEVEN"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A machine has no copy of a shard, or a new shard has too few copies to take uploads (shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackEventsDelayed
        expr: max(backpack_coordinator_alarms{code="EVENTS_DELAYED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Deliveries have failed for 90 seconds, an event has waited for ten minutes, or the undelivered events of a bucket have reached a tenth of their limit"
          description: *remedy
      - alert: BackpackModelProblem
        expr: max(backpack_coordinator_alarms{code="MODEL_PROBLEM"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Part of the cluster configuration is invalid or unsafe, or a stored record cannot be read"
          description: *remedy
      - alert: BackpackNodeNew
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_NEW"}) > 0
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "A store has not yet been compared with the rest of its shard (store {{ $labels.node }} of shard {{ $labels.shard }})"
          description: *remedy
      - alert: BackpackVersionsMixed
        expr: max(backpack_coordinator_alarms{code="VERSIONS_MIXED"}) > 0
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "Daemons of the same kind are running different versions"
          description: *remedy
