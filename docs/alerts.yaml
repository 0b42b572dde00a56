# Alerts for Prometheus: name this file in `rule_files`. docs/operations/monitoring.md explains them.
#
# A coordinator has a series of backpack_coordinator_alarms for each thing that is wrong. All coordinators see the same, so max() makes
# one alert of their series.
groups:
  - name: backpack
    rules:
      - alert: BackpackNotScraped
        expr: absent(backpack_coordinator_shards)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No coordinator of Backpack gives its metrics
          description: Start a coordinator, and see whether Prometheus scrapes its /-/metrics.
      - alert: BackpackUploadsFail
        expr: sum(rate(backpack_coordinator_files_failed[5m])) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Uploads to Backpack fail
          description: The logs of the coordinators say why. `backpack-cluster status` names what is wrong.
      - alert: BackpackUnderReplicated
        expr: max(backpack_coordinator_under_replicated_photos) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} photos of Backpack have had too few copies for an hour"
          description: "In which shards, and why, says `backpack-cluster status`."
      - alert: BackpackShardAway
        expr: max by (shard) (backpack_coordinator_alarms{code="SHARD_AWAY"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No node of a shard answers: its photos cannot be read (shard {{ $labels.shard }})"
          description: "Start at least one of its stores. If they run, see whether their machines can be reached from here."
      - alert: BackpackNodeMisplaced
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_MISPLACED"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A node has the disk of a node of another shard (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Put the disks back where they belong, or start the store with an empty directory."
      - alert: BackpackNoWritableShard
        expr: max(backpack_coordinator_alarms{code="NO_WRITABLE_SHARD"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No shard takes uploads"
          description: "Add a shard with `backpack-cluster shard add`, or enable one with `backpack-cluster shard enable`."
      - alert: BackpackDiskFull
        expr: max by (shard, node) (backpack_coordinator_alarms{code="DISK_FULL"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The disk of a node is full: it takes no photos (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Delete photos and run `backpack compact`, or give the store a larger disk."
      - alert: BackpackQueueAway
        expr: max(backpack_coordinator_alarms{code="QUEUE_AWAY"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No server of the queue takes tasks: uploads need all nodes of a shard"
          description: "Start the Redis servers of the queue, or free their memory and disks. `backpack-cluster queue show` gives the reason."
      - alert: BackpackNoReplicator
        expr: max(backpack_coordinator_alarms{code="NO_REPLICATOR"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No replicator is running: nobody makes missing copies"
          description: "Start `backpack-replicator` on at least one machine. Without it no missing copy is made."
      - alert: BackpackNodeDown
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_DOWN"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A node does not answer (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Start the store. Its log says why it does not stay up. If its disk is lost, start it with an empty directory: it gets its photos again. If its machine is lost, run `backpack-cluster server replace`."
      - alert: BackpackNodeNotReady
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_NOT_READY"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A node answers, but does not serve photos (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Wait, if the store was just started or is stopping. Otherwise its key map waits for Redis: see its log."
      - alert: BackpackNodeEmptied
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_EMPTIED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A node lost its photos, and gets them again (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Nothing, if the disk was replaced: replicators copy its photos. Otherwise see whether the disk is mounted."
      - alert: BackpackNodePutBack
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_PUT_BACK"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A node came back from a backup, and gets what it missed (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Nothing: replicators bring what it missed. Until then the other nodes answer in its place."
      - alert: BackpackNodeIncomplete
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_INCOMPLETE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A node was away for so long that it must be compared with the others (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Nothing, while replicators and the other nodes of the shard run: they bring what it lacks."
      - alert: BackpackRepairIncomplete
        expr: max by (shard) (backpack_coordinator_alarms{code="REPAIR_INCOMPLETE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The last repair of a shard left something to do (shard {{ $labels.shard }})"
          description: "Mend what the message names, then run `backpack-cluster repair`. Replicators try again by themselves, too."
      - alert: BackpackVolumeSealed
        expr: max by (shard, node) (backpack_coordinator_alarms{code="VOLUME_SEALED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A disk failed to write, and the store closed a volume (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Check the disk soon, with `dmesg` and `smartctl`. If it fails, replace it and start the store with an empty directory."
      - alert: BackpackPhotosDamaged
        expr: max by (shard, node) (backpack_coordinator_alarms{code="PHOTOS_DAMAGED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A node has damaged photos (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Replicators replace them from other nodes. If they stay, `backpack volumes` names them: store them again. Check the disk, too."
      - alert: BackpackDiskNearlyFull
        expr: max by (shard, node) (backpack_coordinator_alarms{code="DISK_NEARLY_FULL"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The disk of a node has less than 5 % left (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Add a shard on other disks, or delete photos."
      - alert: BackpackRoomLow
        expr: max(backpack_coordinator_alarms{code="ROOM_LOW"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The shards that take uploads have less than 5 % of their capacity left"
          description: "Add a shard soon, or give one more capacity with `backpack-cluster shard resize`."
      - alert: BackpackClockDiffers
        expr: max by (shard, node) (backpack_coordinator_alarms{code="CLOCK_DIFFERS"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The clocks of a node and a coordinator differ by more than 5 s (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Synchronise both machines with NTP. Versions of photos come from these clocks."
      - alert: BackpackCopiesTogether
        expr: max by (shard) (backpack_coordinator_alarms{code="COPIES_TOGETHER"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Two nodes of a shard are on one machine (shard {{ $labels.shard }})"
          description: "Use a store on another machine for one of them."
      - alert: BackpackQueueServerAway
        expr: max(backpack_coordinator_alarms{code="QUEUE_SERVER_AWAY"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A server of the queue does not answer, or takes no tasks"
          description: "Start that Redis server, or free its memory and disk. The log of a replicator has the reason."
      - alert: BackpackTasksParked
        expr: max(backpack_coordinator_alarms{code="TASKS_PARKED"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Copies or deletes could not be made and were set aside"
          description: "`backpack-cluster queue parked` gives the reasons. Mend them, then run `backpack-cluster queue retry`."
      - alert: BackpackTasksLate
        expr: max(backpack_coordinator_alarms{code="TASKS_LATE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A missing copy has waited for more than 2 minutes"
          description: "See the logs of the replicators. If they are busy, start more of them or raise `--concurrency`."
      - alert: BackpackZookeeperAway
        expr: max(backpack_coordinator_alarms{code="ZOOKEEPER_AWAY"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "ZooKeeper does not answer"
          description: "Start the ZooKeeper servers. Until then the model is as it was last, and edits are refused."
      - alert: BackpackModelProblem
        expr: max(backpack_coordinator_alarms{code="MODEL_PROBLEM"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A part of the model cannot be used"
          description: "Correct the model with `backpack-cluster`."
      - alert: BackpackNodeNew
        expr: max by (shard, node) (backpack_coordinator_alarms{code="NODE_NEW"}) > 0
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "A node was never compared with its shard (node {{ $labels.node }} of shard {{ $labels.shard }})"
          description: "Nothing: a replicator compares it with the others of its shard."
      - alert: BackpackVersionsMixed
        expr: max(backpack_coordinator_alarms{code="VERSIONS_MIXED"}) > 0
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "Daemons of one kind have several versions"
          description: "Finish the upgrade: first the stores, then the replicators, then the coordinators."
