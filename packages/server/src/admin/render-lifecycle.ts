// The table of lifecycle rules in `backpack-cluster bucket show`. Pure.
import { formatSize, type LifecycleRule, type NamedBucket } from '@backpack/cluster-model'
import { formatTable, showName } from '@backpack/command-line'
import { countOf } from '@backpack/system'

export function renderLifecycle(buckets: readonly Pick<NamedBucket, 'name' | 'lifecycle'>[]): string[] {
  const rows = buckets.flatMap(({ name, lifecycle = [] }) =>
    lifecycle.map((rule) => [name, showName(rule.id), describeFilter(rule), describeActions(rule)]),
  )
  return rows.length === 0
    ? []
    : [...formatTable(['bucket', 'lifecycle rule', 'objects', 'action'], rows), '']
}

function describeFilter({ prefix, tags = [], sizeAboveBytes, sizeBelowBytes }: LifecycleRule): string {
  const conditions = [
    prefix ? `${showName(prefix)}*` : [],
    tags.map(({ key, value }) => `tag ${showName(`${key}=${value}`)}`),
    sizeAboveBytes === undefined ? [] : `over ${formatSize(sizeAboveBytes)}`,
    sizeBelowBytes === undefined ? [] : `under ${formatSize(sizeBelowBytes)}`,
  ]
  return conditions.flat().join(', ') || 'all'
}

function describeActions({ enabled, expireAfterDays, expireAtMs, abortAfterDays }: LifecycleRule): string {
  const actions = [
    expireAfterDays === undefined ? [] : `expire after ${countOf(expireAfterDays, 'day')}`,
    expireAtMs === undefined ? [] : `expire from ${new Date(expireAtMs).toISOString().slice(0, 10)}`,
    abortAfterDays === undefined ? [] : `abort uploads within ${countOf(abortAfterDays, 'day')}`,
  ]
  return (actions.flat().join(', ') || 'none without versioning') + (enabled ? '' : ' (disabled)')
}
