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
  /** Values that the key may hold although the request has seen another. Only a documented exception sets them. */
  readonly overlooks?: readonly Value[] | undefined
  readonly writes?: Value | undefined
  /** The write failed or timed out. It may take effect at any later time, or never. */
  readonly isIndeterminate?: boolean
  /** The write takes effect before its end, or never. Only a documented exception sets this. */
  readonly isOptional?: boolean
  /** From the ETag of the response, or from that of a condition that has failed. */
  readonly version?: string | undefined
}

/** A needle in the volumes of a node, until its disk was replaced. */
export interface Replica {
  readonly key: string
  readonly node: number
  readonly version: string
  readonly value: Value
  readonly fromMs: number
  readonly toMs: number
}

export interface Fault {
  readonly label: string
  readonly startMs: number
  readonly endMs: number
}

export interface History {
  readonly operations: readonly Operation[]
  readonly replicas: readonly Replica[]
  readonly faults: readonly Fault[]
}

export function expectedValues({ expects, overlooks = [] }: Operation): Value[] {
  return [...Object.values<Value>(expects ?? {}), ...overlooks]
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
