// The order in which the servers of the queue hand out a task, by rendezvous hashing. Everybody who knows the same servers finds
// the same order. Adding or removing a server leaves the relative order of the others unchanged.

/** The position of each server in the order for this member; 0 is the first. Only the names of `servers` matter, not their order. */
export function fairOrderOf(member: string, servers: readonly string[]): number[] {
  const weights = servers.map((server) => hash(`${server} ${member}`))
  return servers.map((server, at) => {
    const own = weights[at] as number
    return weights.reduce((turn, weight, other) => {
      const sooner = weight > own || (weight === own && (servers[other] as string) < server)
      return sooner ? turn + 1 : turn
    }, 0)
  })
}

/** FNV-1a over UTF-16 code units, with the finalizer of MurmurHash3. It spreads names that differ in one digit. */
function hash(text: string): number {
  let state = 0x811c9dc5
  for (let at = 0; at < text.length; at++) state = Math.imul(state ^ text.charCodeAt(at), 0x01000193)
  state = Math.imul(state ^ (state >>> 16), 0x85ebca6b)
  state = Math.imul(state ^ (state >>> 13), 0xc2b2ae35)
  return (state ^ (state >>> 16)) >>> 0
}
