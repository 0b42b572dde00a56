// What a run records. All times are on one monotonic clock.

/** The id of the write whose object a key holds, or null if it holds none. */
export type Value = string | null

export type Expectation = { readonly is: Value } | { readonly isNot: Value }

/** One request's atomic step on one key. A read only expects, a plain write only writes, and a conditional write does both. */
export interface Operation {
  readonly key: string
  /** For the report, such as `PUT If-Match: 200`. */
  readonly label: string
  readonly coordinator: number
  readonly startMs: number
  /** When the response arrived, or the client gave up. */
  readonly endMs: number
  readonly expects?: Expectation | undefined
  readonly writes?: Value | undefined
  /** The write failed or timed out. It may take effect at any later time, or never. */
  readonly isIndeterminate?: boolean
  /** From the ETag of the response. */
  readonly version?: string | undefined
}

/** A needle in the volumes of a node, until its disk was replaced. */
export interface Replica {
  readonly key: string
  readonly node: number
  readonly version: string
  /** Only if a tagging has rewritten the object: the version of this needle. `version` remains that of the write. */
  readonly taggedVersion?: string | undefined
  readonly value: Value
  readonly fromMs: number
  readonly toMs: number
}

export interface Fault {
  readonly label: string
  readonly startMs: number
  readonly endMs: number
  /** The nodes that it makes unreachable. */
  readonly nodes?: readonly number[] | undefined
  /** The only coordinator for which they are. Default: all. */
  readonly coordinator?: number | undefined
  /** A coordinator that is paused or killed cannot reach it either. */
  readonly zookeeper?: 'is unreachable' | 'loses its data' | undefined
}

export interface History {
  readonly operations: readonly Operation[]
  readonly replicas: readonly Replica[]
  readonly faults: readonly Fault[]
  /** The nodes of each shard. */
  readonly shards?: readonly (readonly number[])[] | undefined
  /** No request is exempt. `backpack start` knows which copies are current, so it must fail a request that reaches none. */
  readonly isStrict?: boolean | undefined
}

/** Those that affect the coordinator of the operation at some time between its start and its end. */
export function faultsDuring({ startMs, endMs, coordinator }: Operation, faults: readonly Fault[]): Fault[] {
  return faults.filter(
    (fault) =>
      fault.startMs <= endMs && fault.endMs >= startMs && (fault.coordinator ?? coordinator) === coordinator,
  )
}

export function versionBefore(version: string): string {
  return (BigInt(`0x${version}`) - 1n).toString(16).padStart(version.length, '0')
}

export function groupByKey<Item extends { readonly key: string }>(
  items: readonly Item[],
): Map<string, Item[]> {
  const groups = new Map<string, Item[]>()
  for (const item of items) {
    const group = groups.get(item.key) ?? []
    group.push(item)
    groups.set(item.key, group)
  }
  return groups
}
