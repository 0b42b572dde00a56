/** Uses what the READMEs show. If a type became `any`, the last lines would fail. */
export const consumer = `
import { Coordinator } from '@backpack/coordinator'
import { GatewayClient, parseEvent, responsiveImage } from '@backpack/coordinator/client'
import { startBackpack } from '@backpack/coordinator/server'
import { Replicator } from '@backpack/replicator'
import { Store } from '@backpack/store'

export async function main(): Promise<string> {
  const coordinator = await Coordinator.open({ cluster: { file: './cluster.json' }, queue: { directory: './queue' } })
  const replicator = await Replicator.open({ cluster: coordinator.tree, queue: coordinator.queue })
  const { shardId } = await coordinator.put('cat.jpg', Buffer.from('cat'))
  // @ts-expect-error a shard's id is a string
  const wrong: number = shardId
  // @ts-expect-error there is no such option
  await Store.open({ path: 'x', durabilty: 'os' })
  // @ts-expect-error it takes options
  new GatewayClient(1)
  // @ts-expect-error a port is a number
  await startBackpack({ port: '80' })
  const event = parseEvent('', new Headers(), { secret: '' })
  // @ts-expect-error only some kinds have a key
  console.log(event.key)
  if (event.kind === 'created' && event.image !== undefined) {
    const options = { endpoint: '', bucket: '', credentials: { accessKeyId: '', secretAccessKey: '' } }
    // @ts-expect-error there is no such parameter
    responsiveImage({ ...event, ...event.image }, { ...options, parameters: { qualty: 50 } })
  }
  await replicator.close()
  await coordinator.close()
  return shardId + String(wrong)
}
`

/** Options of tsc for a project that has only this file. */
export const consumerOptions = [
  '--noEmit',
  '--strict',
  '--module',
  'nodenext',
  '--target',
  'es2022',
  '--types',
  'node',
]
