// `GET /-/cluster` shows the model as this coordinator sees it, with what it knows about the nodes and the queue.
import type { CoordinatorContext } from '../context.js'

export async function describeCluster({
  watch,
  health,
  inFlight,
  queue,
  alarms,
  uploads,
  served,
}: CoordinatorContext) {
  const { snapshot } = watch
  const [figures, condition] = await Promise.all([queue.figures(), alarms.look()])
  return {
    atMs: Date.now(),
    alarms: condition.alarms,
    // Null stands for an unknown number.
    underReplicated: condition.underReplicated ?? null,
    shards: [...snapshot.shards.values()].map(({ nodes, leaving = [], access, ...shard }) => ({
      ...shard,
      // Users and tokens are left out, because everybody can read this.
      access: typeof access === 'string' ? access : 'acl',
      nodes: nodes.map(({ id }) => id),
      leaving: leaving.map(({ id }) => id),
      inFlightBytes: inFlight.bytesByShard.get(shard.id) ?? 0,
      repair: condition.repairs.get(shard.id) ?? null,
      photos: condition.copies.get(shard.id)?.photos ?? null,
      underReplicated: condition.copies.get(shard.id)?.missing ?? null,
    })),
    servers: [...snapshot.servers.values()].map((server) => {
      const downSinceMs = health.downSinceMs(server.id)
      return {
        ...server,
        // While the status is being polled, failures are detected as quickly as for other clients.
        up: health.isUp(server.id),
        ...(downSinceMs === undefined ? {} : { downSinceMs }),
      }
    }),
    queue: { ...snapshot.queue, figures: figures ?? null },
    daemons: snapshot.daemons,
    /** Of this coordinator, since its start. */
    traffic: { uploads: uploads.uploaded, uploadedBytes: uploads.uploadedBytes, reads: served.filesRead },
    problems: snapshot.problems,
  }
}
