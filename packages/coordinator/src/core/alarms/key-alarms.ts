// Warns of keys that expire while they are in use. Pure.
import { keyIdOf, type LimitedKey } from '@backpack/cluster-model'
import { formatLocalTime } from '@backpack/system'
import { type RaisedAlarm, raise } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

const dayMs = 86_400_000
const warningMs = 14 * dayMs
/** A key counts as in use for this long after the start of the day of its last use. The first period covers monthly jobs. */
const inUseMs = { valid: 35 * dayMs, expired: 2 * dayMs }

/** Includes the keys that have expired. */
export function expiringKeysOf(model: ClusterFacts['model'], atMs: number): LimitedKey[] {
  const lists = [model.metricsKeys, ...[...(model.buckets?.values() ?? [])].map((each) => each.limitedKeys)]
  const keys = new Map(lists.flatMap((list) => [...(list ?? [])]))
  return [...keys.values()].filter(
    ({ expiresAtMs = Number.POSITIVE_INFINITY }) => expiresAtMs - atMs <= warningMs,
  )
}

export function alarmsOfKeys({ atMs, model, keyActivity }: ClusterFacts): RaisedAlarm[] {
  return expiringKeysOf(model, atMs).flatMap((key) => {
    const { user, expiresAtMs = 0 } = key
    const hasExpired = expiresAtMs <= atMs
    const lastUsedMs = keyActivity?.lastUsedMs[keyIdOf(key)]
    if (lastUsedMs === undefined || atMs - lastUsedMs > inUseMs[hasExpired ? 'expired' : 'valid']) return []
    const day = new Date(lastUsedMs).toISOString().slice(0, 10)
    const message = `Key ${user} ${hasExpired ? 'expired' : 'expires'} at ${formatLocalTime(expiresAtMs)}, and was last used on ${day}`
    return raise('KEY_EXPIRING', message, { target: user })
  })
}
