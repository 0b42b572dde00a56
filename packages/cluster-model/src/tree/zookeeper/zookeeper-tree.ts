// The model of a cluster in ZooKeeper, below its own root.
import { ClusterError, codeOf, Secret } from '@backpack/protocol'
import { parseOptions, silentLog } from '@backpack/system'
import * as z from 'zod'
import { addressListSchema } from '../../schema/addresses.js'
import { clusterSecretSchema, type ShapeOf } from '../../schema/option-schemas.js'
import { loginOf, ZooKeeperAccess } from './access.js'
import { chooseZooKeeperClient } from './choose-client.js'
import { errorOf, type ZooKeeperClient } from './client.js'
import type { ClusterTree, OwnMachine, TreeNode, TreeState } from '../cluster-tree.js'
import { TreeListeners } from '../tree-listeners.js'
import { checkData, checkPath, checkPathBelowRoot, isPath } from '../tree-rules.js'
import { WatchRegistry } from './watch-registry.js'
import { type LinkOptions, type TreeLog, ZooKeeperLink } from './link.js'
import { ZooKeeperRequests } from './requests.js'

export interface ZooKeeperTreeOptions {
  /** `host:port,host:port`. */
  servers: string
  /** For example `/backpack`. */
  root: string
  /** The tree logs in with it. A cluster whose daemons have a secret admits nobody else. */
  clusterSecret?: string | undefined
  /** @internal For one more login, which restrict() does not admit. */
  formerSecret?: Secret | undefined
  /** Whether each missing part of the root is created. Default: true. */
  createsRoot?: boolean | undefined
  /** For a member: its machine and its absolute data directory. */
  member?: { readonly machine: OwnMachine; readonly directory: string } | undefined
  /** How long ephemeral nodes stay after their process died. The servers may change it. Default: 4,000. */
  sessionTimeoutMs?: number | undefined
  /** Only for open(). After that the tree looks for a connection until close(). Default: 10,000. */
  connectTimeoutMs?: number | undefined
  log?: TreeLog | undefined
  /** @internal Examines ZooKeeper after each loss of the connection, before anybody else can use it. The tree stays away until this returns true. */
  admits?: ((nodes: Pick<ClusterTree, 'get' | 'set'>) => Promise<boolean>) | undefined
}

const optionsSchema = z.strictObject({
  servers: addressListSchema,
  root: z.string().refine(isPath, 'must be a path such as /backpack'),
  clusterSecret: clusterSecretSchema.optional(),
  formerSecret: z.instanceof(Secret).optional(),
  createsRoot: z.boolean().default(true),
  member: z.custom<ZooKeeperTreeOptions['member']>().optional(),
  sessionTimeoutMs: z.int().min(100).max(600_000).default(4_000),
  connectTimeoutMs: z.int().min(1).max(600_000).default(10_000),
  log: z.custom<TreeLog>((value) => typeof value === 'object' && value !== null).default(silentLog),
  admits: z.custom<ZooKeeperTreeOptions['admits']>().optional(),
} satisfies ShapeOf<ZooKeeperTreeOptions>)

export class ZooKeeperTree implements ClusterTree {
  readonly directory?: string | undefined
  readonly machine?: OwnMachine | undefined
  readonly servers?: ClusterTree['servers']
  /** @internal */
  readonly access: ZooKeeperAccess | undefined
  /** Precedes each path at the server. '' when the root is that of ZooKeeper. */
  readonly #prefix: string
  readonly #listeners = new TreeListeners()
  readonly #watches = new WatchRegistry(this.#listeners, (path) => this.#absolute(path))
  readonly #link: ZooKeeperLink
  readonly #requests: ZooKeeperRequests

  private constructor(
    root: string,
    linkOptions: LinkOptions,
    { member, secret }: { member: ZooKeeperTreeOptions['member']; secret: Secret | undefined },
  ) {
    this.directory = member?.directory
    this.machine = member?.machine
    this.servers = linkOptions.servers
    this.#prefix = root === '/' ? '' : root
    this.#link = new ZooKeeperLink(linkOptions, {
      stateChanged: (state) => this.#listeners.ofState.call(state),
      connected: (client) => {
        this.#watches.connected(client)
        this.#requests.removeUnconfirmedNodes()
      },
      changed: (event, path) => {
        if (path === this.#prefix) this.#watches.changed(event, '/')
        else if (path.startsWith(`${this.#prefix}/`)) {
          this.#watches.changed(event, path.slice(this.#prefix.length))
        }
      },
    })
    this.#requests = new ZooKeeperRequests(this.#link)
    this.access = secret && new ZooKeeperAccess(this.#requests, root, secret)
  }

  /**
   * Resolves when there is a session and the root exists. Throws INVALID_OPTIONS, CLIENT_MISSING (the native client is required and
   * does not load), TREE_AWAY when no server responds within `connectTimeoutMs`, TREE_REFUSED if the cluster secret is missing or wrong.
   */
  static async open(options: ZooKeeperTreeOptions): Promise<ZooKeeperTree> {
    const {
      root,
      createsRoot,
      member,
      connectTimeoutMs,
      admits,
      clusterSecret,
      formerSecret,
      ...linkOptions
    } = parseOptions(optionsSchema, options, ClusterError)
    const secrets = [clusterSecret, formerSecret].flatMap((each) => each?.all ?? [])
    const distinct = new Map(secrets.map((each) => [each.reveal(), each]))
    const tree: ZooKeeperTree = new ZooKeeperTree(
      root,
      {
        ...linkOptions,
        choice: await chooseZooKeeperClient({
          isMember: member !== undefined,
          hasSecret: secrets.length > 0,
        }),
        logins: await Promise.all([...distinct.values()].map(loginOf)),
        admits: admits && ((client) => admits(tree.#nodesOf(client)).catch(() => false)),
      },
      { member, secret: clusterSecret },
    )
    try {
      await tree.#link.open(connectTimeoutMs)
      if (createsRoot) await tree.#makeRoot(root)
    } catch (error) {
      await tree.close()
      throw error
    }
    return tree
  }

  get state(): TreeState {
    return this.#link.state
  }

  async get(path: string): Promise<TreeNode | undefined> {
    checkPath(path)
    const node = await this.#requests.get(this.#absolute(path))
    if (node === undefined) return undefined
    const { data, stat, own } = node
    const found = { data, version: stat.version }
    return stat.ephemeralOwner === '0' ? found : { ...found, ephemeral: own ? 'own' : 'foreign' }
  }

  async set(path: string, data: Buffer, version: number): Promise<number> {
    checkPath(path)
    checkData(path, data)
    // A copy, because it may be sent later, and more than once.
    return this.#requests.set(this.#absolute(path), Buffer.from(data), version)
  }

  async create(path: string, data: Buffer, options: { readonly ephemeral?: boolean } = {}): Promise<void> {
    checkPathBelowRoot(path)
    checkData(path, data)
    const ephemeral = options.ephemeral === true
    if (this.access !== undefined)
      await this.access.create(this.#absolute(path), Buffer.from(data), ephemeral)
    else await this.#requests.create(this.#absolute(path), Buffer.from(data), { ephemeral })
  }

  async remove(path: string, version?: number): Promise<void> {
    checkPathBelowRoot(path)
    await this.#requests.remove(this.#absolute(path), version)
  }

  async children(path: string): Promise<string[] | undefined> {
    checkPath(path)
    return (await this.#requests.children(this.#absolute(path)))?.sort()
  }

  watchNode(path: string, changed: () => void): () => void {
    checkPath(path)
    return this.#watches.add('node', path, changed)
  }

  watchChildren(path: string, changed: () => void): () => void {
    checkPath(path)
    return this.#watches.add('children', path, changed)
  }

  onState(changed: (state: TreeState) => void): () => void {
    return this.#listeners.ofState.add(changed)
  }

  async close(): Promise<void> {
    await this.#link.close()
    this.#listeners.clear()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  /** For a client that the link does not offer yet. Each read sees all that was written before it, through any server. */
  #nodesOf(client: ZooKeeperClient): Pick<ClusterTree, 'get' | 'set'> {
    return {
      get: async (path) => {
        const synced = await client.sync()
        if (synced.outcome !== 'done') throw errorOf(synced, path)
        const response = await client.get(this.#absolute(path))
        if (response.outcome === 'missing') return undefined
        if (response.value === undefined) throw errorOf(response, path)
        return { data: response.value.data, version: response.value.stat.version }
      },
      set: async (path, data, version) => {
        const response = await client.set(this.#absolute(path), data, version)
        if (response.value === undefined) throw errorOf(response, path)
        return response.value.version
      },
    }
  }

  #absolute(path: string): string {
    return path === '/' ? this.#prefix || '/' : `${this.#prefix}${path}`
  }

  /** ZooKeeper checks the ACL of the parent before it reports that a node exists. So this creates only what is missing. */
  async #makeRoot(root: string): Promise<void> {
    if (root !== '/' && (await this.#requests.get(root)) === undefined) await this.#createWithParents(root)
  }

  async #createWithParents(path: string): Promise<void> {
    const create = () =>
      this.#requests.create(path, Buffer.alloc(0), { ephemeral: false }).catch((error: unknown) => {
        if (codeOf(error) !== 'NODE_EXISTS') throw error
      })
    try {
      await create()
    } catch (error) {
      if (codeOf(error) !== 'NODE_MISSING') throw error
      await this.#createWithParents(path.slice(0, path.lastIndexOf('/')))
      await create()
    }
  }
}
