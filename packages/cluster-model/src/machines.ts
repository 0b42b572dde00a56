// The members of a cluster: the machines on which `backpack start --zookeeper` runs. Pure.
import type { ClusterSnapshot, ServerNode, Shard } from './cluster-snapshot.js'

export interface Machine {
  readonly id: string
  readonly host: string
  readonly nodes: readonly ServerNode[]
}

export function machinesOf({ servers }: Pick<ClusterSnapshot, 'servers'>): Machine[] {
  const machines = new Map<string, Machine>()
  for (const node of servers.values()) {
    if (node.machine === undefined) continue
    const { id } = node.machine
    machines.set(id, { id, host: node.host, nodes: [...(machines.get(id)?.nodes ?? []), node] })
  }
  return [...machines.values()]
}

/** Undefined unless the cluster has a member. */
export function clusterIdOf({ servers }: Pick<ClusterSnapshot, 'servers'>): string | undefined {
  return [...servers.values()].find(({ machine }) => machine !== undefined)?.machine?.cluster
}

export function isMachineRunning({ daemons }: Pick<ClusterSnapshot, 'daemons'>, id: string): boolean {
  return daemons.some(({ machine }) => machine === id)
}

/** What a shard needs before it is protected like the others. */
export interface Shortfall {
  /** The members without a copy of it. One that has not finished joining does not count. */
  readonly machines: readonly Machine[]
  /** How many copies it has fewer than the weakest other shard in use. */
  readonly copies: number
}

export function shortfallOf(snapshot: Pick<ClusterSnapshot, 'servers' | 'shards'>, shard: Shard): Shortfall {
  const others = [...snapshot.shards.values()].filter(({ id, isWaiting }) => id !== shard.id && !isWaiting)
  const holds = ({ nodes }: Shard, { id }: Machine) => nodes.some(({ machine }) => machine?.id === id)
  const counts = others.map(({ nodes }) => nodes.length)
  return {
    machines: machinesOf(snapshot).filter(
      (machine) => !holds(shard, machine) && others.some((other) => holds(other, machine)),
    ),
    copies: others.length === 0 ? 0 : Math.max(0, Math.min(...counts) - shard.nodes.length),
  }
}

/** Such as `a copy on two and three`. Undefined if nothing is missing. */
export function describeShortfall({ machines, copies }: Shortfall): string | undefined {
  if (machines.length > 0) return `a copy on ${machines.map(({ host }) => host).join(' and ')}`
  return copies === 0 ? undefined : `${copies} more ${copies === 1 ? 'copy' : 'copies'}`
}
