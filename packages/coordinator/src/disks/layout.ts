// Where a server keeps the copies of each shard, and which failures that survives. Pure.
import type { ClusterSnapshot, ServerNode } from '@backpack/cluster-model'
import { countOf } from '@backpack/system'
import { resolve } from 'node:path'

export interface Place {
  /** An absolute directory, the URL of a replica, or `host:directory` for a disk of another member. */
  readonly place: string
  readonly isLocal: boolean
  /** The host of the member that has it. */
  readonly machine?: string | undefined
}

/** The copies by shard id. */
export type Layout = ReadonlyMap<string, readonly Place[]>

/** `directory` is the data directory. */
export function placeOf({ localDirectory, url, host, machine }: ServerNode, directory: string): Place {
  const member = machine && { machine: host }
  if (localDirectory !== undefined)
    return { place: resolve(directory, localDirectory), isLocal: true, ...member }
  return { place: machine === undefined ? url : `${host}:${machine.directory}`, isLocal: false, ...member }
}

/** Undefined for a local directory. */
export function hostOf({ place, isLocal, machine }: Place): string | undefined {
  return isLocal ? undefined : (machine ?? new URL(place).hostname)
}

/** A shard that waits for its copies has no photos, and is left out. */
export function layoutOf({ shards }: Pick<ClusterSnapshot, 'shards'>, directory: string): Layout {
  const inUse = [...shards].filter(([, { isWaiting }]) => !isWaiting)
  return new Map(inUse.map(([id, { nodes }]) => [id, nodes.map((node) => placeOf(node, directory))]))
}

export function withShard(layout: Layout, id: string, copies: readonly Place[]): Layout {
  return new Map([...layout, [id, copies]])
}

/** The copies of the weakest shard. */
export function copiesIn(layout: Layout): number {
  return layout.size === 0 ? 0 : Math.min(...[...layout.values()].map((copies) => copies.length))
}

/** Such as `2 copies of each photo`, or `At least 1 copy of each photo` if the shards differ. With members, it counts the machines too. `unavailable` are places. */
export function describeCopies(layout: Layout, unavailable: readonly string[] = []): string {
  const count = copiesIn(layout)
  const isEven = [...layout.values()].every((copies) => copies.length === count)
  const onMachines = (shards: readonly (readonly Place[])[]) => {
    const machines = Math.min(...shards.map((copies) => new Set(copies.map(hostOf)).size))
    return hasMembers(layout) && machines > 0 ? ` on ${countOf(machines, 'machine')}` : ''
  }
  const reduced = [...layout].flatMap(([id, copies]) => {
    const available = copies.filter(({ place }) => !unavailable.includes(place))
    return available.length < count ? `${available.length}${onMachines([available])} in shard ${id}` : []
  })
  const exception = reduced.length === 0 ? '' : ` (available now: ${reduced.join(', ')})`
  return `${isEven ? '' : 'At least '}${countCopies(count)} of each photo${onMachines([...layout.values()])}${exception}`
}

/** The other machines that have a copy of every shard, and so can take over. */
export function takeoverHostsIn(layout: Layout): string[] {
  if (hasMembers(layout)) return []
  const [first = [], ...others] = [...layout.values()].map(hostsOf)
  return first.filter((host) => others.every((hosts) => hosts.includes(host)))
}

/** A sentence, before and after the change. */
export interface Weakening {
  readonly planned: string
  readonly accepted: string
}

/** What would work no longer, or less well, if shard `id` had these copies. */
export function findWeakenings(before: Layout, id: string, copies: readonly Place[]): Weakening[] {
  const others = new Map([...before].filter(([other]) => other !== id))
  const present = before.get(id)
  const found: string[] = []
  if (copies.length < (present?.length ?? Number.POSITIVE_INFINITY)) {
    const count = countCopies(copies.length)
    if (copies.length < copiesIn(others)) found.push(`${count}, and the others have ${copiesIn(others)}`)
    else if (present !== undefined && copies.length === 1) found.push(count)
  }
  if (!hasLocal(copies) && (present === undefined || hasLocal(present)))
    found.push('no copy on this machine, so backups would fail')
  const hosts = takeoverHostsIn(before)
  if (hosts.length > 0 && takeoverHostsIn(withShard(before, id, copies)).length === 0)
    found.push(`no copy on ${hosts.join(' or ')}, so no machine could take over`)
  return found.map((what) => ({
    planned: `Shard ${id} would have ${what}`,
    accepted: `Shard ${id} has ${what}`,
  }))
}

/** What is weak about an existing layout, with the command of `backpack` that corrects it. */
export function findWeaknesses(layout: Layout): { says: string; command: string }[] {
  const most = Math.max(0, ...[...layout.values()].map((copies) => copies.length))
  const [host] =
    hasMembers(layout) || takeoverHostsIn(layout).length > 0 ? [] : [...layout.values()].flatMap(hostsOf)
  return [...layout].flatMap(([id, copies]) => {
    const weakness = (says: string, place: string) => ({
      says: `Shard ${id} has ${says}`,
      command: `disk add ${place} --shard ${id}`,
    })
    if (!hasLocal(copies)) return weakness('no copy on this machine, so backups fail', '<directory>')
    if (host !== undefined && !hostsOf(copies).includes(host))
      return weakness(`no copy on ${host}, so no machine can take over`, `http://${host}:<port>`)
    if (copies.length === most) return []
    return weakness(`${countCopies(copies.length)}, and another has ${most}`, '<directory or URL>')
  })
}

function countCopies(count: number): string {
  return count === 1 ? '1 copy' : `${count} copies`
}

function hasMembers(layout: Layout): boolean {
  return [...layout.values()].flat().some(({ machine }) => machine !== undefined)
}

function hasLocal(copies: readonly Place[]): boolean {
  return copies.some(({ isLocal }) => isLocal)
}

function hostsOf(copies: readonly Place[]): string[] {
  return [...new Set(copies.flatMap((copy) => hostOf(copy) ?? []))]
}
