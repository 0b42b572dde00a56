# Adds HTTPS on port 443 to compose.yaml:
#   docker compose -f docs/docker/compose.yaml -f docs/docker/compose.tls.yaml up --detach
services:
  backpack:
    command: start /data --host 0.0.0.0 --port 12002 --tls-cert /tls/fullchain.pem --tls-key /tls/privkey.pem ${BACKPACK_OPTIONS:-}
    ports: [443:12002]
    # The directory, because a mounted file keeps its old contents when a renewal replaces it.
    volumes: [/etc/backpack/tls:/tls:ro]
