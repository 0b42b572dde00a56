// Decides when lifecycle rules expire an object. Pure.
import type { LifecycleRule } from '@backpack/cluster-model'
import { msOfVersion } from '@backpack/protocol'
import type { ListedPhoto } from '../objects/bucket.js'

export const dayMs = 86_400_000

export interface Expiration {
  /** Always midnight UTC. */
  readonly atMs: number
  readonly ruleId: string
}

export type ExaminedObject = Pick<ListedPhoto, 'name' | 'version' | 'sizeBytes' | 'attributes'>

/** The earliest one of all rules that match. The age counts from the version, never from an imported date. */
export function expirationOf(
  rules: readonly LifecycleRule[],
  object: ExaminedObject,
): Expiration | undefined {
  const tags = object.attributes?.tags
  let earliest: Expiration | undefined
  for (const rule of rules) {
    const atMs = timeIgnoringTags(rule, object)
    if (atMs >= (earliest?.atMs ?? Number.POSITIVE_INFINITY)) continue
    if (rule.tags?.every(({ key, value }) => tags?.[key] === value) !== false)
      earliest = { atMs, ruleId: rule.id }
  }
  return earliest
}

/** For an object from a listing, whose tags are unknown. */
export function mayHaveExpired(
  rules: readonly LifecycleRule[],
  object: ExaminedObject,
  nowMs: number,
): boolean {
  return rules.some((rule) => timeIgnoringTags(rule, object) <= nowMs)
}

/** The prefixes under which objects may have expired by `nowMs`. None begins with another. */
export function prefixesToExamine(rules: readonly LifecycleRule[], nowMs: number): string[] {
  const prefixes = rules
    .filter(({ enabled, expireAfterDays, expireAtMs = Number.POSITIVE_INFINITY }) => {
      return enabled && (expireAfterDays !== undefined || expireAtMs <= nowMs)
    })
    .map(({ prefix = '' }) => prefix)
  const outermost: string[] = []
  for (const prefix of prefixes.sort()) {
    const last = outermost.at(-1)
    if (last === undefined || !prefix.startsWith(last)) outermost.push(prefix)
  }
  return outermost
}

/** The rule that aborts uploads of this name first. */
export function abortRuleOf(rules: readonly LifecycleRule[], name: string): LifecycleRule | undefined {
  return rules
    .filter(({ enabled, prefix = '', abortAfterDays }) => {
      return enabled && abortAfterDays !== undefined && name.startsWith(prefix)
    })
    .sort((one, other) => (one.abortAfterDays ?? 0) - (other.abortAfterDays ?? 0))[0]
}

/** As at Amazon, the time is rounded up to the next midnight UTC. */
export function midnightAfter(timeMs: number, days = 0): number {
  return (Math.floor(timeMs / dayMs) + days + 1) * dayMs
}

/** Infinity if the rule never expires the object. */
function timeIgnoringTags(rule: LifecycleRule, { name, version, sizeBytes }: ExaminedObject): number {
  const { prefix = '', sizeAboveBytes = -1, sizeBelowBytes = Number.POSITIVE_INFINITY } = rule
  if (!rule.enabled || !name.startsWith(prefix) || sizeBytes <= sizeAboveBytes || sizeBytes >= sizeBelowBytes)
    return Number.POSITIVE_INFINITY
  if (rule.expireAfterDays !== undefined) return midnightAfter(msOfVersion(version), rule.expireAfterDays)
  return rule.expireAtMs ?? Number.POSITIVE_INFINITY
}
