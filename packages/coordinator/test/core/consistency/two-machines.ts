// One shard whose nodes A and B are current, and belong to two machines. No replicator runs, so only the test copies a photo.
import * as model from '@backpack/cluster-model'
import { ClusterError, codeOf } from '@backpack/protocol'
import { coordinate, patientLimits } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { randomUUID } from 'node:crypto'
import { text } from 'node:stream/consumers'
import { heldCluster } from './held-cluster.js'

const ids = ['A', 'B']
const { currentCopies: recordPath, serversMap } = model.treePaths
const limits = { ...patientLimits, nameIndexMs: 30_000, recheckFirstMs: 10_000, recheckEveryMs: 10_000 }

/** With `isCompared: false`, the record of the shard has not begun. With `isServer`, the nodes are disks of one server, and with `areDaemons` separate stores. */
export async function twoMachines({ isCompared = true, isServer = false, areDaemons = false } = {}) {
  const { cluster, tree, stores, unreachable, holdRead } = await heldCluster({ 1: ids })
  const servers = JSON.parse(String((await tree.get(serversMap))!.data)) as Record<string, { port?: string }>
  const machine = { cluster: randomUUID(), directory: 'store' }
  for (const id of areDaemons ? [] : ids) {
    const local = { directory: id, port: Number(servers[id]!.port) }
    const place = isServer ? { local } : { machine: { ...machine, id: randomUUID() } }
    servers[id] = { ...servers[id], ...place }
  }
  await model.writeNode(tree, serversMap, Buffer.from(JSON.stringify(servers)))
  // Only the queue of one server can vouch for an outdated node.
  if (!isServer) Object.assign(cluster.queue, { isDelivered: undefined })
  const shard = (await model.readCluster(tree)).shards.get('1')!
  const recordBothCurrent = async () => {
    const both = [{ shard, nodes: shard.nodes }]
    const begun = await model.changeCopyRecord(tree, (record) => model.planJoining(record, both))
    await model.changeCopyRecord(tree, (record) => model.planJoined(record, begun, both))
  }
  const loseRecord = () =>
    model.writeNode(tree, recordPath, model.copyRecordCodec.encode(model.emptyCopyRecord))
  if (isCompared) await recordBothCurrent()
  else await loseRecord()
  await until(
    () => [...stores.values()].every(({ store }) => store.leases.totalSum() !== undefined),
    'the stores have their sums',
  )
  return {
    holdRead,
    queue: cluster.queue,
    recordBothCurrent,
    loseRecord,
    storeOf: (id: string) => stores.get(id)!.store,
    reachAll: () => unreachable.clear(),
    reachOnly: (reached: string) => {
      for (const id of ids) unreachable.add(id)
      unreachable.delete(reached)
    },
    open: async (ownLimits: { furtherCopiesMs?: number } = {}) => {
      const zooKeeper = new ZooKeeperView(tree)
      const coordinator = await coordinate(cluster, {
        cluster: zooKeeper.tree,
        limits: { ...limits, ...ownLimits },
      })
      const bucket = coordinator.bucket('photos')
      const readName = (name: string) =>
        bucket.get(name).then((found) => (found ? text(found.body) : 'missing'), codeOf)
      return {
        zooKeeper,
        writeIfAbsent: (body: string) => bucket.put('x', Buffer.from(body), { ifNoneMatch: '*' }),
        write: (body: string) => bucket.put('x', Buffer.from(body)),
        /** Returns the content of x, 'missing', or the code of the error. */
        read: () => readName('x'),
        readName,
        list: async () => (await bucket.list()).photos.map(({ name }) => name),
      }
    },
  }
}

/**
 * Shows a tree to a coordinator as its ZooKeeper server would. A real server serves old data only for a moment after it has lost its
 * majority, and a test cannot hold that moment.
 */
class ZooKeeperView {
  readonly tree: model.ClusterTree
  /** The next change of the record of current copies waits for this function. */
  beforeChange: (() => Promise<void>) | undefined
  readonly #majority: model.ClusterTree
  #oldRecord: Awaited<ReturnType<model.ClusterTree['get']>>
  #readVersion = -1

  constructor(tree: model.ClusterTree) {
    this.#majority = tree
    const own: Partial<model.ClusterTree> = {
      servers: [],
      get: async (path) => {
        if (path !== recordPath) return tree.get(path)
        const node = this.#oldRecord ?? (await tree.get(path))!
        this.#readVersion = Math.max(this.#readVersion, node.version)
        return node
      },
      set: async (path, data, version) => {
        if (this.#oldRecord !== undefined) throw new ClusterError('TREE_AWAY', 'There is no majority')
        if (path === recordPath && data.length > 0) {
          const { beforeChange } = this
          this.beforeChange = undefined
          await beforeChange?.()
        }
        return tree.set(path, data, version)
      },
    }
    this.tree = new Proxy(tree, {
      get: (_, name: keyof model.ClusterTree): unknown => {
        const value = own[name] ?? tree[name]
        return typeof value === 'function' ? value.bind(tree) : value
      },
    })
  }

  /** From now on set() fails, and reads return the present record. */
  async loseMajority(): Promise<void> {
    this.#oldRecord = await this.#majority.get(recordPath)
  }

  async untilRecordIsRead(): Promise<void> {
    const { version } = (await this.#majority.get(recordPath))!
    await until(() => this.#readVersion >= version, 'the coordinator has read the record')
  }
}
