// A shard of real stores in this process, each behind its daemon, and a plain copy between them. Gone when the test ends.
import { type ServerNode, type Task } from '@backpack/cluster-model'
import { HttpNodeClient } from '@backpack/store-client'
import { nameOfPath } from '@backpack/protocol'
import type { Store, StoreOptions } from '@backpack/store'
import { StoreNode, type StoreNodeOptions } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { onTestFinished } from 'vitest'
import type { CopyTask } from '../../src/repair/apply-tasks.js'

export const hourMs = 3_600_000

export type NodeOptions = Pick<StoreOptions, 'durability' | 'scrubDays'> & Pick<StoreNodeOptions, 'daemon'>

export async function startNodes(
  count: number,
  { durability = 'os', scrubDays, daemon = {} }: NodeOptions = {},
): Promise<StoreNode[]> {
  const nodes: StoreNode[] = []
  for (let number = 1; number <= count; number++)
    nodes.push(
      await StoreNode.start({
        id: String(number),
        store: { durability, scrubDays, compactGraceMs: 0 },
        daemon,
      }),
    )
  return nodes
}

export function openClient(options: { idleMs?: number } = {}): HttpNodeClient {
  const client = new HttpNodeClient({ readsUnverified: true, ...options })
  onTestFinished(() => client.close())
  return client
}

/** A store holds each epoch history request for seconds. This client's wait until release() instead, then only briefly. */
export function openHeldClient() {
  const client = openClient()
  const getJson = client.getJson.bind(client)
  let isReleased = false
  client.getJson = async (node, target, signal) => {
    const held = /\?wait=[1-9]\d*$/
    if (held.test(target))
      await until(() => isReleased || signal?.aborted === true, 'the request is released')
    return getJson(node, target.replace(held, '?wait=50'), signal)
  }
  return { client, release: () => void (isReleased = true) }
}

/** Copies as a replicator does, without its checks; `tasks` records the requested tasks. */
export function plainCopies(nodes: readonly ServerNode[], client: HttpNodeClient) {
  const tasks: Task[] = []
  const copyTask: CopyTask = async (task) => {
    tasks.push(task)
    const to = nodes.find(({ id }) => id === task.to)
    const from = nodes.find(({ id }) => id === task.from[0])
    if (to === undefined || from === undefined) return 'failed'
    if (task.op === 'delete') {
      await client.delete(to, task.path, task.version)
      return 'done'
    }
    const got = await client.get(from, task.path)
    if (got.outcome === 'deleted') await client.delete(to, task.path, got.version)
    if (got.outcome !== 'found') return got.outcome === 'deleted' ? 'done' : 'failed'
    const { sizeBytes, contentType, version } = got.blob
    await client.put(to, task.path, () => got.body, { sizeBytes, contentType, version })
    return 'done'
  }
  return { tasks, copyTask, names: () => tasks.map(({ path }) => nameOfPath(path)).sort() }
}

/** A version from this many hours ago. */
export function hoursAgo(hours: number, ms = 0): bigint {
  return (BigInt(Date.now() - Math.round(hours * hourMs) + ms) << 16n) | 1n
}

/** Everything about every blob and tombstone of a store; equal for equal replicas. */
export async function contentsOf(store: Store): Promise<Map<string, string>> {
  const contents = new Map<string, string>()
  for await (const page of store.digestBucket({ beforeMs: 2 ** 48, bucket: '0-0', to: '99999999-15' })) {
    for (const { name, version, checksum, tombstone } of page) {
      if (tombstone) {
        contents.set(name, `deleted ${version}`)
        continue
      }
      const { info, data } = (await store.get(name))!
      // A blob without a type is served with this one, and copied with it.
      const contentType = info.contentType ?? 'application/octet-stream'
      contents.set(name, `${info.etag} ${version} ${checksum} ${contentType} ${data.toString('base64')}`)
    }
  }
  return contents
}
