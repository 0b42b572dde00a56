# `backpack start` for production; docs/server/docker.md says how to create the key files. With the image built or loaded:
#   docker compose -f docs/docker/compose.yaml up --detach
name: backpack

services:
  backpack:
    image: backpack
    # No registry has the image.
    pull_policy: never
    # In a clone, `up --build` builds it.
    build:
      context: ../..
      dockerfile: docs/docker/Dockerfile
    # Compose reads BACKPACK_OPTIONS from the file .env in this directory.
    command: start /data --host 0.0.0.0 --port 12002 ${BACKPACK_OPTIONS:-}
    environment:
      BACKPACK_ACCESS_KEY_FILE: /run/secrets/access-key
      BACKPACK_SECRET_KEY_FILE: /run/secrets/secret-key
      BACKPACK_BUCKET: photos
    secrets: [access-key, secret-key]
    # Without TLS only for this machine. compose.tls.yaml opens port 443 to others.
    ports: [127.0.0.1:12002:12002]
    volumes: [data:/data]
    restart: unless-stopped
    # Requests in progress have 30 s to finish, and replication 10 s.
    stop_grace_period: 90s
    init: true
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]
    ulimits:
      nofile: 524288
    logging:
      # Unlike the default driver, this one rotates its files.
      driver: local

# Compose mounts these files with their owner and mode, so user 1000 must be able to read them.
secrets:
  access-key:
    file: /etc/backpack/access-key
  secret-key:
    file: /etc/backpack/secret-key

volumes:
  data:
