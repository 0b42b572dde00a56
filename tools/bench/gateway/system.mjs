// The measured system: a coordinator with a gateway, and two shards of two stores each. `1` is open, `b2` has an ACL.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startBase, untilDrained } from '../cluster/daemons.mjs'
import { freePort } from '../store/servers/child.mjs'
/** @import { Scope, Session } from '../types.js' */

export const openShard = '1'
export const guardedShard = 'b2'
/** It lies on the open shard. Everybody may read it, and `user` may write. */
export const bucket = 'photos'
const shards = { [openShard]: [1, 2], [guardedShard]: [3, 4] }

/** May read and write the guarded shard with signed requests. The key has the form that Garage requires. */
export const user = `GK${'0'.repeat(24)}`
export const token = '0123456789abcdef'.repeat(4)
const mayWrite = 2

/** @param {Session} session @param {Scope} scope */
export async function startSystem({ work, say }, scope) {
  say('• Starting ZooKeeper, Redis, four stores, replicator, coordinator with a gateway')
  // With syncs, the load of the disk would decide how many uploads share a batch of tasks, and so its cost.
  const base = await startBase({ work, shards, durability: 'os' }, scope)
  const bucketsPath = join(work, 'buckets.json')
  const acl = [{ user, token, flags: mayWrite }]
  writeFileSync(bucketsPath, JSON.stringify({ buckets: { [guardedShard]: { groups: [3, 4], acl } } }))
  await base.administer('bucket', 'import', bucketsPath)
  const tokenPath = join(work, 'token')
  writeFileSync(tokenPath, token, { mode: 0o600 })
  await base.administer('bucket', 'add', bucket, '--shards', openShard)
  await base.administer('bucket', 'allow', bucket, user, '--write', '--token-file', tokenPath)
  await base.administer('bucket', 'allow', bucket, '*')
  const s3Port = await freePort()
  const gatewayPort = await freePort()
  const configPath = join(work, 'gateway.json')
  writeFileSync(configPath, JSON.stringify({ proxy: { address: `127.0.0.1:${gatewayPort}` } }))
  const coordinator = await base.startCoordinator('--config', configPath, '--s3', `127.0.0.1:${s3Port}`)
  return {
    /** All listeners are in one process. */
    plain: { ...coordinator, label: 'plain listener' },
    gateway: { ...coordinator, port: gatewayPort, label: 'gateway' },
    s3: { ...coordinator, port: s3Port, label: 'S3' },
    stores: base.stores,
    untilDrained: () => untilDrained(coordinator.port),
  }
}
