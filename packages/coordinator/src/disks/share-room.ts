// Divides the free space of file systems among the shards that have a copy on them, so that it is counted once. Pure.
import type { Shard } from '@backpack/cluster-model'
import { type DiskIdentity, locateDisks } from '@backpack/system'

export type FiguresOf = (
  nodeId: string,
) => { readonly availableBytes?: number | undefined; readonly disk?: DiskIdentity | undefined } | undefined

export interface CopyRoom {
  /** The same for all copies that share their free space. */
  readonly fileSystem: string
  readonly availableBytes: number
}

/**
 * Takes the copies of each shard, and returns what each shard can still take if all grow alike. A shard stops when one of its file
 * systems is full, and leaves the rest of its others to the shards that go on.
 *
 * For example, shards 1 and 2 share a disk with 10 TB free, and the second copy of shard 1 has 1 TB. Shard 1 gets 1 TB, and shard 2 gets 9.
 *
 * A copy that reports less than others on its file system has a quota, as a ZFS dataset may. That limits only its own shard.
 */
export function shareRoom(shards: ReadonlyMap<string, readonly CopyRoom[]>): Map<string, number> {
  const free = new Map<string, number>()
  for (const { fileSystem, availableBytes } of [...shards.values()].flat())
    free.set(fileSystem, Math.max(availableBytes, free.get(fileSystem) ?? 0))
  const rooms = new Map<string, number>()
  let growing = [...shards].filter(([, copies]) => copies.length > 0)
  for (let level = 0; growing.length > 0;) {
    const counts = new Map<string, number>()
    for (const { fileSystem } of growing.flatMap(([, copies]) => copies))
      counts.set(fileSystem, (counts.get(fileSystem) ?? 0) + 1)
    const shares = new Map([...counts].map(([name, count]) => [name, (free.get(name) ?? 0) / count]))
    const quotaOf = (copies: readonly CopyRoom[]) => Math.min(...copies.map((copy) => copy.availableBytes))
    const left = new Map(growing.map(([id, copies]) => [id, Math.max(0, quotaOf(copies) - level)]))
    const step = Math.min(...shares.values(), ...left.values())
    level += step
    for (const [name, count] of counts) free.set(name, Math.max(0, (free.get(name) ?? 0) - step * count))
    for (const [id] of growing) rooms.set(id, Math.floor(level))
    growing = growing.filter(
      ([id, copies]) =>
        left.get(id) !== step && copies.every(({ fileSystem }) => shares.get(fileSystem) !== step),
    )
  }
  return rooms
}

/** What the disks of each chosen shard can still take. A shard is missing if none of its nodes has figures. */
export function roomsOf(
  shards: readonly Shard[],
  figuresOf: FiguresOf,
  isChosen: (shard: Shard) => boolean,
): Map<string, number> {
  const disks = locateDisks(
    shards.flatMap(({ nodes }) =>
      nodes.map(({ id, host, localDirectory }) => ({
        id,
        host: localDirectory === undefined ? host : undefined,
        disk: figuresOf(id)?.disk,
      })),
    ),
  )
  const pools = new Map(disks.map(({ id, pool }) => [id, pool]))
  const copiesOf = ({ nodes }: Shard) =>
    nodes.flatMap(({ id }) => {
      const { availableBytes } = figuresOf(id) ?? {}
      return availableBytes === undefined ? [] : { fileSystem: pools.get(id) ?? id, availableBytes }
    })
  return shareRoom(new Map(shards.filter(isChosen).map((shard) => [shard.id, copiesOf(shard)])))
}
