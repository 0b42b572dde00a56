// The operator of a cluster knows a store by its id. The owner of a server knows it by its path or URL.
import { resolve } from 'node:path'
import type { ClusterSnapshot } from './cluster-snapshot.js'

export type NamedStores = Pick<ClusterSnapshot, 'setup' | 'servers' | 'dataDirectory'>

/** A capital begins a sentence. */
type Noun = 'store' | 'Store'

/**
 * Such as `store 2` in a cluster, and `disk /mnt/b` or `replica http://two:10001` on a server, and `disk /mnt/b on two` on a member. It is for messages to the operator: a client
 * must not learn the paths of the machine.
 */
export function nameOfStore(model: NamedStores, noun: Noun, id: string): string {
  const node = model.setup === 'daemons' ? undefined : model.servers.get(id)
  if (node === undefined) return `${noun} ${id}`
  const isCapital = noun !== noun.toLowerCase()
  if (node.machine !== undefined)
    return `${isCapital ? 'Disk' : 'disk'} ${node.machine.directory} on ${node.host}`
  if (node.localDirectory === undefined) return `${isCapital ? 'Replica' : 'replica'} ${node.url}`
  return `${isCapital ? 'Disk' : 'disk'} ${resolve(model.dataDirectory ?? '', node.localDirectory)}`
}
