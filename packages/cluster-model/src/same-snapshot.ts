import type { ClusterSnapshot, ShardAccess } from './cluster-snapshot.js'

/** After a reconnection everything is read again, usually without a change. */
export function sameSnapshot(one: ClusterSnapshot, other: ClusterSnapshot): boolean {
  return describe(one) === describe(other)
}

function describe({ servers, shards, buckets, adminAccess, ...rest }: ClusterSnapshot): string {
  const accesses = [...[...shards.values()].map(({ access }) => access), adminAccess].map(describeAccess)
  const named = [...buckets.values()].map(({ name, writableAtMs, access, cors, createdAtMs }) => {
    return [name, [...writableAtMs], describeAccess(access), cors, createdAtMs]
  })
  return JSON.stringify([[...servers.values()], [...shards.values()], accesses, named, rest])
}

/** Secrets hide their text, so tokens are revealed to notice a change. The text is only compared. */
function describeAccess(access: ShardAccess): unknown {
  if (typeof access === 'string') return access
  return [...access.users.values()].map(({ user, token, flags }) => [user, token.reveal(), flags])
}
