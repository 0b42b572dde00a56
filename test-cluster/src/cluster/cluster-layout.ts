// Decides which store is on which server, and which stores form a shard. Pure.

export interface ClusterLayout {
  /** Ids of the stores of each server: [[1, 2, 3], [4, 5, 6]]. */
  readonly storesOfServers: readonly (readonly number[])[]
  /** Ids of the stores of each shard, one on each server: { '1': [1, 4], '2': [2, 5], '3': [3, 6] }. */
  readonly shards: Readonly<Record<string, readonly number[]>>
}

/**
 * Each server has one store of each shard, so there are as many copies as servers.
 */
export function layOut({ servers, shardCount }: { servers: number; shardCount: number }): ClusterLayout {
  const storesOfServers = Array.from({ length: servers }, (_, server) =>
    Array.from({ length: shardCount }, (_, place) => server * shardCount + place + 1),
  )
  const shards = Object.fromEntries(
    Array.from({ length: shardCount }, (_, place) => [
      String(place + 1),
      storesOfServers.map((stores) => stores[place] ?? 0),
    ]),
  )
  return { storesOfServers, shards }
}

/** The server (from 1) that gets process `id` (from 1) when processes are assigned round-robin. */
export function serverOf(id: number, servers: number): number {
  return ((id - 1) % servers) + 1
}

/** 1 up to `last`. */
export function range(last: number): number[] {
  return Array.from({ length: last }, (_, index) => index + 1)
}
