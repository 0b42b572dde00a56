// A cluster with the open bucket `photos`, in which a test can hold back single requests and cut a coordinator off from the tree.
import { addBucket, type ClusterTree, treePaths } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { coordinate, patientLimits } from '@backpack/test-cluster/small-cluster'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { createServer, type IncomingMessage, request as httpRequest } from 'node:http'
import type { CoordinatorLimits } from '../../../src/core/limits.js'

/** Sends the request on to its store. With 'lose' the connection breaks instead. */
type Release = (fate?: 'lose') => void

export async function heldCluster(shards: Record<string, string[]>, shardIds?: string[]) {
  const stores = new Map<string, StoreNode>()
  const holds = new Map<string, (release: Release) => void>()
  const readHolds: ((read: { id: string; release: Release }) => void)[] = []
  /** The nodes that no coordinator reaches. */
  const unreachable = new Set<string>()
  /** The target of every request to a node. */
  const targets: string[] = []
  const otherNodes: Record<string, string> = {}
  for (const id of Object.values(shards).flat()) {
    const store = await StoreNode.start({ id })
    stores.set(id, store)
    const proxy = createServer((request, response) => {
      targets.push(request.url ?? '')
      const release: Release = (fate) => {
        if (fate === 'lose' || unreachable.has(id)) return void response.destroy()
        const { method, headers, url: path } = request
        const upstream = httpRequest(
          { host: '127.0.0.1', port: store.port, method, headers, path },
          (reply) => reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers)),
        )
        request.pipe(upstream.on('error', () => response.destroy()))
      }
      const readHold = isRead(request) ? readHolds.shift() : undefined
      if (readHold !== undefined) return readHold({ id, release })
      const hold = isWrite(request) ? holds.get(id) : undefined
      if (hold === undefined) return release()
      holds.delete(id)
      hold(release)
    })
    otherNodes[id] = `http://127.0.0.1:${await listenOnFreePort(proxy)}`
  }
  const cluster = await LocalCluster.start({ shards, otherNodes })
  const { tree } = cluster
  await addBucket(tree, { name: 'photos', namespace: 'photos', shardIds })
  return {
    cluster,
    tree,
    stores,
    unreachable,
    targets,
    /** Resolves when the next write of an object to each of these nodes has arrived. */
    hold: async (...ids: string[]): Promise<Release> => {
      const held = await Promise.all(
        ids.map((id) => new Promise<Release>((resolve) => holds.set(id, resolve))),
      )
      return (fate) => {
        for (const release of held) release(fate)
      }
    },
    /** Resolves when the next GET of an object has arrived at any node. */
    holdRead: () => new Promise<{ id: string; release: Release }>((resolve) => readHolds.push(resolve)),
    /** What the end of a session does to the locks of a paused coordinator. */
    expireLocks: async () => {
      for (const name of (await tree.children(treePaths.nameLocks)) ?? [])
        await tree.remove(`${treePaths.nameLocks}/${name}`)
    },
    /** A coordinator with an S3 listener. It always draws `draw` to choose a shard. */
    open: async ({ draw = 0, limits = {} }: { draw?: number; limits?: Partial<CoordinatorLimits> } = {}) => {
      const link = new TreeLink(tree)
      const coordinator = await coordinate(cluster, {
        cluster: link.tree,
        random: () => draw,
        limits: {
          ...patientLimits,
          probeFailedEveryMs: 50,
          givenUpCopyRetryMs: 50,
          nameIndexMs: 30_000,
          ...limits,
        },
      })
      const { port } = await coordinator.listenS3({ host: '127.0.0.1', port: 0 })
      /** `line` is the method and the target within the bucket. */
      const ask = async (line: string, headers: Record<string, string> = {}, body?: string) => {
        const [method = '', target = ''] = line.split(' ')
        const response = await fetch(`http://127.0.0.1:${port}/photos/${target}`, {
          method,
          headers,
          body: body ?? null,
        })
        return {
          status: response.status,
          etag: response.headers.get('etag') ?? '',
          text: await response.text(),
        }
      }
      const status = async (...args: Parameters<typeof ask>) => (await ask(...args)).status
      return { coordinator, port, link, ask, status }
    },
  }
}

function isRead({ method, url }: IncomingMessage): boolean {
  return method === 'GET' && url?.startsWith('/-/b/photos/') === true
}

function isWrite({ method, url }: IncomingMessage): boolean {
  if (method === 'POST') return url?.includes('undelete') === true
  return (method === 'PUT' || method === 'DELETE') && url?.startsWith('/-/b/') === true
}

/** 'late': changes are reported only once the tree is read, as after a pause. */
type LinkState = 'connected' | 'late' | 'cut'

export class TreeLink {
  readonly tree: ClusterTree
  readonly #missed = new Set<() => void>()
  #state: LinkState = 'connected'

  constructor(tree: ClusterTree) {
    const member = (name: keyof ClusterTree) => {
      const value = tree[name]
      if (name === 'watchNode' || name === 'watchChildren')
        return (path: string, changed: () => void) =>
          tree[name](path, () => (this.#state === 'connected' ? changed() : this.#missed.add(changed)))
      if (typeof value !== 'function') return value
      return (...args: unknown[]): unknown => {
        if (this.#state === 'cut' && tree.state !== 'closed' && name !== 'onState')
          return Promise.reject(new ClusterError('TREE_AWAY', 'The link is cut'))
        if (args[0] === treePaths.bucketsMap) this.set('connected')
        return Reflect.apply(value, tree, args)
      }
    }
    this.tree = new Proxy(tree, { get: (_, name) => member(name as keyof ClusterTree) })
  }

  set(state: LinkState): void {
    this.#state = state
    if (state !== 'connected') return
    for (const changed of this.#missed) changed()
    this.#missed.clear()
  }
}
