// Recommends a retention setting, and finds the stores that cannot honour it. Pure.
import type { Finding } from '@backpack/command-line'
import type { NamedStores } from '@backpack/cluster-model'
import {
  describeDeviation,
  describePeriods,
  type RetentionStatus,
  type StoreRetentionStatus,
} from '../status/collect-retention.js'

const check = 'retention'

/** `program` is the command that the user typed. Another check reports the stores that are unreachable. */
export function examineRetention(status: RetentionStatus, model: NamedStores, program: string): Finding[] {
  const setting: Finding =
    status.keepDeletedMs === null
      ? {
          check,
          state: 'warn',
          says: status.stores.some(({ applied }) => (applied?.keepDeletedMs ?? null) !== null)
            ? 'Retention is set only by options of the stores, so a new, restored or restarted store may lack it'
            : 'No retention is set, so a mistaken delete or overwrite can be final within an hour',
          remedy: `Keep deleted and overwritten objects for 7 days: ${program} retention --default`,
        }
      : { check, state: 'ok', says: describePeriods(status) }
  const stores = status.stores.flatMap((store): Finding[] => {
    const says = describeDeviation(status, store, model)
    const remedy = remedyFor(store, status)
    return says === undefined || remedy === undefined ? [] : [{ check, state: 'warn', says, remedy }]
  })
  return [setting, ...stores]
}

/** Undefined if the store does at least what the setting asks for. */
function remedyFor({ state, applied }: StoreRetentionStatus, setting: RetentionStatus): string | undefined {
  if (state === 'behind')
    return 'Coordinators deliver it within seconds. Check that one is running, and look at its log'
  return (applied?.keepDeletedMs ?? 0) < (setting.keepDeletedMs ?? 0)
    ? 'Start it without --erase-after, or with a longer period'
    : undefined
}
