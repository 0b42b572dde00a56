// Decides how many names a listing requests of each shard: a little more than the shard had in the last pages. Pure.
import type { Shard } from '@backpack/cluster-model'

/** By shard id: the fraction of the names of a page that were in that shard. */
export type PageShares = ReadonlyMap<string, number>

export type PageLimits = (shard: Shard) => number

const limitMax = 2_000
/** Makes up for names that turn out to be deleted, and lets the share of a shard grow from nothing. */
const spareNames = 16

interface PagePlan {
  /** How many names the listing still needs. */
  readonly wanted: number
  readonly shardCount: number
  /** Undefined: the shards get equal shares. */
  readonly shares: PageShares | undefined
  /** From 0. Shares can change within a page, so each further round relies less on them. */
  readonly round: number
}

export function pageLimitsOf({ wanted, shardCount, shares, round }: PagePlan): PageLimits {
  return ({ id }) => {
    const expected = wanted * (shares === undefined ? 1 / shardCount : (shares.get(id) ?? 0))
    // With the spare names, this is about three standard deviations of a small share, if names are spread at random.
    const limit = Math.ceil(expected + 1.5 * Math.sqrt(expected)) + spareNames * 4 ** round
    return Math.min(limit, wanted + spareNames, limitMax)
  }
}

/** One page shows the shares only roughly, so the earlier pages count for half. */
export function averagedShares(earlier: PageShares | undefined, latest: PageShares): PageShares {
  return new Map([...latest].map(([id, share]) => [id, (share + (earlier?.get(id) ?? share)) / 2]))
}

/** Undefined if there are too few lines to tell. */
export function sharesIn(
  lines: readonly { readonly source: { readonly shard: Shard } }[],
): PageShares | undefined {
  if (lines.length < spareNames) return undefined
  const counts = new Map<Shard, { names: number }>()
  for (const { source } of lines) {
    const count = counts.get(source.shard)
    if (count === undefined) counts.set(source.shard, { names: 1 })
    else count.names++
  }
  return new Map([...counts].map(([{ id }, { names }]) => [id, names / lines.length]))
}
