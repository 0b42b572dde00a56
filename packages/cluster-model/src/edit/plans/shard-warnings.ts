// Warnings about shards that are allowed, but risky.

/** A sentence for each host that runs more than one of these nodes. */
export function warnOfSharedHosts(
  shardId: string,
  nodes: readonly string[],
  servers: ReadonlyMap<string, { readonly host: string }>,
): string[] {
  const byHost = new Map<string, string[]>()
  for (const node of nodes) {
    const host = servers.get(node)?.host.toLowerCase()
    if (host === undefined) continue
    byHost.set(host, [...(byHost.get(host) ?? []), node])
  }
  return [...byHost]
    .filter(([, ids]) => ids.length > 1)
    .map(([host, ids]) => {
      return `Stores ${ids.join(' and ')} of shard ${shardId} are both on ${host}: when it is lost, so are their copies`
    })
}

export function warnOfSingleNode(shardId: string, nodes: readonly string[]): string[] {
  return nodes.length === 1
    ? [`Shard ${shardId} has a single store: there is no second copy of its photos`]
    : []
}
