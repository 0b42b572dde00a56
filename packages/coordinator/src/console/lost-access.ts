// What an edit of keys takes away that the sender cannot give back in the console. The sentences have no full stop.
import { commandFor } from '../api/status/console-page.js'
import { describeKeys } from '../settings/describe-keys.js'
import type { ConsoleCall } from './call.js'

/** Each allows more than the one before. */
export const accessLevels = ['none', 'read', 'write'] as const

const namesMax = 12

/** A key exists only in access lists, so it ends with its last entry. */
export function keysOnlyFor({ core }: ConsoleCall, bucket: string): string[] {
  return describeKeys(core.snapshot()).flatMap(({ accessKey, admin, buckets, shards }) =>
    !admin && shards.length === 0 && buckets.length === 1 && buckets[0]?.name === bucket ? accessKey : [],
  )
}

/** For an edit that sets the access of `key` to these buckets. That also closes a bucket that was open. */
export function describeLockouts(
  { core, signature }: ConsoleCall,
  key: { readonly accessKey: string; readonly admin?: boolean },
  names: readonly string[],
  access: (typeof accessLevels)[number],
): string[] {
  const snapshot = core.snapshot()
  const admins = describeKeys(snapshot).filter(({ admin }) => admin)
  const isAdmin = key.admin ?? admins.some(({ accessKey }) => accessKey === key.accessKey)
  const given = accessLevels.indexOf(access)
  const losses = names.flatMap((name) => {
    const levelOf = (isWanted: (accessKey: string) => boolean) =>
      Math.max(
        0,
        ...admins.flatMap(({ accessKey, buckets }) =>
          buckets.flatMap((each) =>
            each.name === name && isWanted(accessKey) ? 1 + Number(each.write) : [],
          ),
        ),
      )
    const before = snapshot.buckets.get(name)?.access === 'open' ? 2 : levelOf(() => true)
    const after = Math.max(
      levelOf((each) => each !== key.accessKey),
      isAdmin ? given : 0,
    )
    const verbOf = (level: number) => (level === 0 ? 'read' : 'write to')
    if (after < before) return { name, isLast: true, start: `No admin key will be able to ${verbOf(after)}` }
    const isOwn = key.accessKey === signature?.claim.user && given < levelOf((each) => each === key.accessKey)
    return isOwn ? { name, isLast: false, start: `Your key will no longer be able to ${verbOf(given)}` } : []
  })
  return [...Map.groupBy(losses, ({ start }) => start)].map(([start, group]) => {
    const shown = group.slice(0, namesMax).map(({ name }) => name)
    const more = group.length > namesMax ? ` and ${group.length - namesMax} more` : ''
    const remedy = group[0]?.isLast
      ? `Only a command on the server can undo that: \`${commandFor(snapshot, `key create NAME --admin --bucket ${shown[0]}`)}\``
      : 'Only another admin key can undo that'
    return `${start} bucket${group.length > 1 ? 's' : ''} ${shown.join(', ')}${more}. ${remedy}`
  })
}
