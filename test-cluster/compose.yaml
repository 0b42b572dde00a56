# The cluster of the 2013 README for people with Docker: six stores, two coordinators, two replicators, with ZooKeeper and
# two Redis servers. In this folder:
#   docker compose up             builds the workspace in a volume of its own, starts everything, describes the cluster
#   curl -T photo.jpg http://127.0.0.1:12001/photo.jpg
#   docker compose down -v        ends it, with its data

x-node: &node
  image: node:20
  working_dir: /workspace
  volumes: [workspace:/workspace:ro, data:/data]
  depends_on:
    workspace:
      condition: service_completed_successfully

x-daemon: &daemon
  image: node:20
  working_dir: /workspace
  volumes: [workspace:/workspace:ro, data:/data]
  restart: on-failure
  depends_on:
    describe:
      condition: service_completed_successfully

services:
  zookeeper:
    image: zookeeper:3.8
    environment:
      ZOO_AUTOPURGE_PURGEINTERVAL: 1
    healthcheck:
      test: [CMD, zkServer.sh, status]
      interval: 2s
      retries: 30

  redis-1:
    image: redis:7
    command: redis-server --appendonly yes --appendfsync always

  redis-2:
    image: redis:7
    command: redis-server --appendonly yes --appendfsync always

  # The packages of this workspace, installed and built once. The image has what compiles the ZooKeeper client.
  workspace:
    image: node:20
    environment:
      npm_config_nodedir: /usr/local
    volumes: [..:/source:ro, workspace:/workspace]
    command: sh -c 'tar -C /source --exclude=node_modules --exclude=dist --exclude=.git --exclude=./data -cf - . | tar -C /workspace -xf - && cd /workspace && npm run build'

  store-1:
    <<: *node
    command: node packages/store/bin/backpack.cjs serve /data/store-1 --host 0.0.0.0 --port 10001
    ports: [127.0.0.1:10001:10001]

  store-2:
    <<: *node
    command: node packages/store/bin/backpack.cjs serve /data/store-2 --host 0.0.0.0 --port 10002
    ports: [127.0.0.1:10002:10002]

  store-3:
    <<: *node
    command: node packages/store/bin/backpack.cjs serve /data/store-3 --host 0.0.0.0 --port 10003
    ports: [127.0.0.1:10003:10003]

  store-4:
    <<: *node
    command: node packages/store/bin/backpack.cjs serve /data/store-4 --host 0.0.0.0 --port 10004
    ports: [127.0.0.1:10004:10004]

  store-5:
    <<: *node
    command: node packages/store/bin/backpack.cjs serve /data/store-5 --host 0.0.0.0 --port 10005
    ports: [127.0.0.1:10005:10005]

  store-6:
    <<: *node
    command: node packages/store/bin/backpack.cjs serve /data/store-6 --host 0.0.0.0 --port 10006
    ports: [127.0.0.1:10006:10006]

  # The commands of the README, in their order; again at each start, when they find everything as it is.
  describe:
    image: node:20
    working_dir: /workspace
    volumes: [workspace:/workspace:ro]
    depends_on:
      workspace:
        condition: service_completed_successfully
      zookeeper:
        condition: service_healthy
    command: sh test-cluster/describe-cluster.sh zookeeper:2181 /backpack

  coordinator-1:
    <<: *daemon
    command: node packages/coordinator/bin/backpack-coordinator.cjs zookeeper:2181 /backpack 0.0.0.0 12001
    ports: [127.0.0.1:12001:12001]

  coordinator-2:
    <<: *daemon
    command: node packages/coordinator/bin/backpack-coordinator.cjs zookeeper:2181 /backpack 0.0.0.0 12002
    ports: [127.0.0.1:12002:12002]

  replicator-1:
    <<: *daemon
    command: node packages/replicator/bin/backpack-replicator.cjs zookeeper:2181 /backpack

  replicator-2:
    <<: *daemon
    command: node packages/replicator/bin/backpack-replicator.cjs zookeeper:2181 /backpack

volumes:
  workspace:
  data:
