// Keys with limits, which are in no access list. docs/design/formats/limited-keys.md has the format and the reasons. Pure.
import { Secret } from '@backpack/protocol'
import { formatTime } from '@backpack/system'
import * as z from 'zod'
import type { LimitedKey } from './cluster-snapshot.js'

/** An unknown field may be a limit that this version cannot enforce. */
const storedSchema = z.strictObject({
  format: z.literal([1, 2]),
  user: z.string().min(1),
  token: z.string().min(1),
  write: z.boolean().default(false),
  prefix: z.string().default(''),
  noDelete: z.boolean().default(false),
  writeOnly: z.boolean().optional(),
  mayErase: z.boolean().optional(),
  expiresAtMs: z.int().min(0).max(8.64e15).optional(),
})

const namedSchema = z.object({ user: z.string() })

export type StoredLimitedKey = z.input<typeof storedSchema>

/** The entries of a stored field, also those that this version cannot use. */
export function storedKeysIn(field: unknown): readonly unknown[] {
  return Array.isArray(field) ? field : []
}

export function nameOfStoredKey(entry: unknown): string | undefined {
  return namedSchema.safeParse(entry).data?.user
}

/** Undefined if none remains, so that the field disappears. */
export function withoutStoredKey(field: unknown, user: string): unknown[] | undefined {
  const rest = storedKeysIn(field).filter((entry) => nameOfStoredKey(entry) !== user)
  return rest.length === 0 ? undefined : rest
}

/** By name. Undefined if there is no usable entry. */
export function limitedKeysIn(field: unknown): ReadonlyMap<string, LimitedKey> | undefined {
  const keys = storedKeysIn(field).flatMap((entry): [string, LimitedKey][] => {
    const { data } = storedSchema.safeParse(entry)
    if (data === undefined) return []
    const { format: _, token, ...limits } = data
    return [[data.user, Object.freeze({ ...limits, token: new Secret(token) })]]
  })
  return keys.length === 0 ? undefined : new Map(keys)
}

export function hasKeyExpired({ expiresAtMs }: Pick<LimitedKey, 'expiresAtMs'>, nowMs: number): boolean {
  return expiresAtMs !== undefined && nowMs >= expiresAtMs
}

/** Such as `prefix "users/1/"`, one for each limit. */
export function describeKeyLimits({
  prefix,
  noDelete,
  writeOnly,
  mayErase,
  expiresAtMs,
}: Omit<LimitedKey, 'user' | 'token' | 'write'>): string[] {
  return [
    prefix !== '' && `prefix ${JSON.stringify(prefix)}`,
    noDelete && 'no delete',
    writeOnly === true && 'write only',
    mayErase === true && 'may erase',
    expiresAtMs !== undefined && `until ${formatTime(expiresAtMs)}`,
  ].filter((limit) => limit !== false)
}
