# Gives the server the backup disk; docs/server/docker.md says how to schedule the backups:
#   docker compose -f docs/docker/compose.yaml -f docs/docker/compose.backup.yaml up --detach
services:
  backpack:
    # The mount point, not the target: while the disk is missing, backups then fail, but the server starts.
    volumes: [/backup:/backup]
