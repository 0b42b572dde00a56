// Finds what can be written to without a secret. Each finding is only a warning: on a private network it may be intended.
import { type ClusterSnapshot, type ShardAccess, programFor } from '@backpack/cluster-model'
import type { Finding } from '@backpack/command-line'
import { anySignal } from '@backpack/system'
import { unsignedUsersOf } from '@backpack/coordinator/internal'
import { coordinatorUrls } from '../coordinator-urls.js'

const check = 'write access'
const timeoutMs = 3_000

export async function examineAccess(snapshot: ClusterSnapshot, signal: AbortSignal): Promise<Finding[]> {
  const served = await Promise.all(coordinatorUrls(snapshot).map((url) => servesShardAddresses(url, signal)))
  return judgeAccess(snapshot, served.includes(true))
}

/**
 * The plain listener refuses the method with 405, and the admin listener of `backpack start` has no such route. A coordinator with a
 * gateway has a plain listener too. One that is unreachable from here may be reachable for others, so it counts.
 */
async function servesShardAddresses(url: string, signal: AbortSignal): Promise<boolean> {
  try {
    const deadline = anySignal([signal, AbortSignal.timeout(timeoutMs)])
    const response = await fetch(`${url}/doctor`, { method: 'OPTIONS', redirect: 'error', signal: deadline })
    await response.body?.cancel()
    return response.status !== 404
  } catch {
    return true
  }
}

function judgeAccess(snapshot: ClusterSnapshot, areShardsServed: boolean): Finding[] {
  const { buckets, shards, adminAccess } = snapshot
  const findings: Finding[] = []
  const warn = (says: string, remedy: string) => findings.push({ check, state: 'warn', says, remedy })
  const program = programFor(snapshot)
  const importLists = `${program} bucket import FILE`
  for (const { name, access, publicAccess } of buckets.values()) {
    if (publicAccess?.uploads === true)
      warn(
        `Everybody can write to bucket ${name}, because of its ACL`,
        `End that: ${program} bucket deny ${name} '*'`,
      )
    if (access === 'open')
      warn(
        `Everybody can read and write bucket ${name}`,
        `Close it: ${program} key create NAME --bucket ${name}`,
      )
    for (const user of unsignedUsersOf(access, 'write')) {
      warn(
        `Everybody can write to bucket ${name}, as user ${user} without a signature`,
        `Remove the user: ${program} bucket deny ${name} '${user}'`,
      )
    }
  }
  const served = areShardsServed ? [...shards.values()] : []
  const open = served.filter(({ access }) => access === 'open').map(({ id }) => id)
  if (open.length > 0) {
    warn(
      `Everybody who reaches the plain API or a gateway can write to shard ${open.join(', ')}, whatever the buckets allow`,
      snapshot.setup === 'daemons'
        ? `Give each shard an access list: ${importLists}`
        : `The first key closes all shard addresses: ${program} key create NAME --admin`,
    )
  }
  for (const { id, access } of served)
    for (const user of unsignedUsersOf(access, 'write'))
      warn(
        `Everybody can write to shard ${id}, as user ${user} without a signature`,
        `Change its list: ${importLists}`,
      )
  for (const user of unsignedUsersOf(adminAccess, 'admin'))
    warn(
      `Everybody can administer, as user ${user} without a signature`,
      `Change the admin list: ${importLists}`,
    )
  const lists: ShardAccess[] = [...buckets.values(), ...shards.values()].map(({ access }) => access)
  if (snapshot.setup !== 'daemons' && [adminAccess, ...lists].every((access) => access === 'open'))
    warn('Everybody can create buckets through S3', `Create an admin key: ${program} key create NAME --admin`)
  return findings.length > 0 ? findings : [{ check, state: 'ok', says: 'Every write needs a key' }]
}
