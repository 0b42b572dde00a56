// Merges the versions of a photo that the nodes of a shard report. They may differ: one was unreachable during an overwrite, another
// has reclaimed the space of what was deleted. Pure.
import type { ServerNode } from '@backpack/cluster-model'
import type { NodeVersion, NodeVersions } from '@backpack/store-client'

export interface ShardVersion extends NodeVersion {
  /** The nodes that have it. */
  readonly nodes: readonly ServerNode[]
}

export interface ShardVersions {
  /** The newest version on any node, also if that was deleted. Undefined: no node knows the name. */
  readonly present: string | undefined
  /** Photos that any node has, the newest first. */
  readonly versions: readonly ShardVersion[]
  /** How long each node keeps deleted photos. Undefined for those that do not. */
  readonly keepDeletedMs: readonly (number | undefined)[]
}

export interface NodeSaid {
  readonly node: ServerNode
  readonly said: NodeVersions
}

export function mergeVersions(responses: readonly NodeSaid[]): ShardVersions {
  const present = responses
    .flatMap(({ said }) => said.present ?? [])
    .sort()
    .at(-1)
  const isDeleted = responses.every(({ said }) => said.versions.every(({ version }) => version !== present))
  const merged = new Map<string, ShardVersion>()
  for (const { node, said } of responses) {
    for (const version of said.versions) {
      const key = keyOf(version)
      const known = merged.get(key)
      const nodes = [...(known?.nodes ?? []), node]
      merged.set(key, { ...(known === undefined ? version : firstReplaced(known, version)), nodes })
    }
  }
  const versions = [...merged.values()].map((version) =>
    version.replacedAtMs !== undefined || version.version === present || present === undefined
      ? version
      : { ...version, replacedAtMs: msOf(present), deleted: isDeleted },
  )
  return {
    present,
    versions: versions.sort((one, other) => (keyOf(one) < keyOf(other) ? 1 : -1)),
    keepDeletedMs: responses.map(({ said }) => said.keepDeletedMs),
  }
}

/**
 * Equal versions may differ: a store of an earlier release has lost the headers. What has more of them sorts later, so that it is
 * preferred.
 */
function keyOf({ etag, headers, expiresAtMs }: NodeVersion): string {
  return `${etag}${headers === undefined ? '' : JSON.stringify(headers)}${expiresAtMs ?? ''}`
}

/** A node that missed an overwrite knows only of a later one. */
function firstReplaced(one: NodeVersion, other: NodeVersion): NodeVersion {
  const { replacedAtMs = Number.POSITIVE_INFINITY } = one
  return (other.replacedAtMs ?? Number.POSITIVE_INFINITY) < replacedAtMs ? other : one
}

function msOf(version: string): number {
  return Number(BigInt(`0x${version}`) >> 16n)
}
