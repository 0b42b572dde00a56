// Photos that strangers can reach although the owner has made keys. No upgrade closes them, because a live site could go dark. Pure.
import { publicRightsOf } from '@backpack/cluster-model'
import { answersStrangers } from '@backpack/store-client'
import { type RaisedAlarm, raise } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

export function alarmsOfAccess({ model, node }: ClusterFacts): RaisedAlarm[] {
  const buckets = [...(model.buckets?.values() ?? [])]
  const open = model.hasKeys ? buckets.filter(({ access }) => access === 'open') : []
  const alarms = open.map(({ name: bucket }) =>
    raise('MODEL_PROBLEM', `Anybody may read and write bucket ${bucket}, although keys exist`, { bucket }),
  )
  for (const server of model.servers.values()) {
    if (!answersStrangers(server, node(server.id).figures?.openTo)) continue
    const exposed = buckets.find(
      (bucket) =>
        bucket.shards.some(({ nodes }) => nodes.some(({ id }) => id === server.id)) &&
        !publicRightsOf(bucket).some(({ kind }) => kind === 'write'),
    )
    if (exposed === undefined) continue
    const message = `Store ${server.id} has no cluster secret, so anybody who can reach it can read and delete the photos of bucket ${exposed.name}`
    alarms.push(raise('MODEL_PROBLEM', message, { node: server.id }))
  }
  return alarms
}
