// The part of a blob that `offset` and `size` in a query select. Pure.
import { type ByteRange, ClusterError, type RequestedRange } from '@backpack/protocol'

const numberPattern = /^\d{1,15}$/

/** The bytes that `offset` and `size` in a query ask for. */
export interface RequestedSlice {
  readonly offset: number
  /** Undefined: to the end of the blob. */
  readonly size: number | undefined
}

/** Undefined if the query has neither. A `size` of 0 means the rest of the blob. Throws REQUEST_INVALID. */
export function sliceOfQuery(
  query: readonly (readonly [string, string])[] | undefined,
): RequestedSlice | undefined {
  const offset = numberOf(query, 'offset')
  const size = numberOf(query, 'size')
  if (offset === undefined && size === undefined) return undefined
  return { offset: offset ?? 0, size: size === 0 ? undefined : size }
}

function numberOf(
  query: readonly (readonly [string, string])[] | undefined,
  name: string,
): number | undefined {
  const text = query?.find(([each]) => each === name)?.[1]
  if (text === undefined) return undefined
  if (!numberPattern.test(text))
    throw new ClusterError('REQUEST_INVALID', `${name} must be a number of bytes`)
  return Number(text)
}

/** Undefined if a part of the slice lies outside of the blob. */
export function placeSlice({ offset, size }: RequestedSlice, sizeBytes: number): ByteRange | undefined {
  const end = size === undefined ? sizeBytes : offset + size
  return offset < sizeBytes && end <= sizeBytes ? { start: offset, end: end - 1 } : undefined
}

export function rangeOfSlice({ offset, size }: RequestedSlice): RequestedRange {
  return { start: offset, end: size === undefined ? undefined : offset + size - 1 }
}
