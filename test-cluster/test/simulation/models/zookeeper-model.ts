// A ZooKeeper ensemble in memory. It speaks the wire protocol, so the real client and the real tree run on top of it.
// zookeeper-model.slow.test.ts runs the contract of every tree against it.
import {
  encodeFrame,
  type Field,
  FrameReader,
  opcodes,
} from '../../../../packages/cluster-model/src/tree/zookeeper/wire.js'

interface Znode {
  readonly data: Buffer
  readonly czxid: bigint
  readonly version: number
  readonly cversion: number
  readonly owner: bigint
}

interface Session {
  readonly id: bigint
  readonly expiry: NodeJS.Timeout
  client: Client | undefined
}

export interface Peer {
  readonly name: string
  send(frame: Buffer): void
  close(): void
}

interface Client {
  readonly peer: Peer
  readonly watches: Set<string>
  session?: Session
  /** Set while its server has lost the majority: what that server still has. */
  staleNodes?: ReadonlyMap<string, Znode>
  /** Such a server completes no change, and responds in order. */
  isStuck?: boolean
}

const codes = { missing: -101, mismatch: -103, parentEphemeral: -108, exists: -110, notEmpty: -111 }
const events = { created: 1, deleted: 2, changed: 3, child: 4 }
const reads: readonly number[] = [opcodes.exists, opcodes.getData, opcodes.getChildren2]
const anyVersion = -1
const connectedState = 3

export class ZooKeeperModel {
  /** Called for each change, with the name of the peer that made it. */
  onChange: (change: { peer: string; path: string; data: Buffer | undefined }) => void = () => undefined
  readonly #nodes = new Map<string, Znode>([
    ['/', { data: Buffer.alloc(0), czxid: 0n, version: 0, cversion: 0, owner: 0n }],
  ])
  readonly #sessions = new Map<bigint, Session>()
  readonly #clients = new Set<Client>()
  #zxid = 0n

  /** Returns what to call with each whole frame of the peer, including its length, and when the peer has closed the connection. */
  accept(peer: Peer): { receive(bytes: Buffer): void; closed(): void } {
    const client: Client = { peer, watches: new Set() }
    this.#clients.add(client)
    return {
      receive: (bytes) => {
        if (!this.#clients.has(client)) return
        if (client.session === undefined) this.#connect(client, new FrameReader(bytes.subarray(4)))
        else this.#respond(client, client.session, bytes)
      },
      closed: () => this.#clients.delete(client),
    }
  }

  dataOf(path: string): Buffer | undefined {
    return this.#nodes.get(path)?.data
  }

  expireSessionsOf(peerName: string): void {
    for (const session of [...this.#sessions.values()])
      if (session.client?.peer.name === peerName) this.#expire(session)
  }

  /** The server of this peer still serves reads, but learns of no change. The returned function makes it notice, and close its connections. */
  loseMajority(peerName: string): () => void {
    const clients = [...this.#clients].filter(({ peer, session }) => peer.name === peerName && session)
    for (const client of clients) client.staleNodes ??= new Map(this.#nodes)
    return () => clients.forEach((client) => this.#disconnect(client))
  }

  close(): void {
    for (const session of [...this.#sessions.values()]) this.#expire(session)
  }

  #connect(client: Client, frame: FrameReader): void {
    const [, , timeoutMs, id] = [frame.int(), frame.long(), frame.int(), frame.long()]
    const session = id === 0n ? this.#openSession(timeoutMs) : this.#sessions.get(id)
    client.peer.send(
      encodeFrame([0, session === undefined ? 0 : timeoutMs, session?.id ?? 0n, Buffer.alloc(16)]),
    )
    if (session === undefined) return this.#disconnect(client)
    this.#disconnect(session.client)
    session.expiry.refresh()
    session.client = client
    client.session = session
  }

  #openSession(timeoutMs: number): Session {
    const expiry = setTimeout(() => this.#expire(session), timeoutMs)
    const session: Session = { id: ++this.#zxid, expiry, client: undefined }
    this.#sessions.set(session.id, session)
    return session
  }

  #respond(client: Client, session: Session, bytes: Buffer): void {
    const frame = new FrameReader(bytes.subarray(4))
    const [xid, opcode] = [frame.int(), frame.int()]
    if (client.staleNodes === undefined) session.expiry.refresh()
    else client.isStuck ||= opcode !== opcodes.ping && !reads.includes(opcode)
    if (client.isStuck === true) return
    const isClosing = opcode === opcodes.closeSession
    if (isClosing) this.#removeEphemerals(session)
    // The last byte of a read says whether it sets a watch.
    const request = { opcode, frame, setsWatch: reads.includes(opcode) && bytes.at(-1) === 1 }
    const result = isClosing || opcode === opcodes.ping ? [] : this.#execute(client, request)
    client.peer.send(
      encodeFrame([xid, this.#zxid, ...(typeof result === 'number' ? [result] : [0, ...result])]),
    )
    if (isClosing) this.#expire(session)
  }

  /** Returns the fields of the response, or its error code. */
  #execute(
    client: Client,
    { opcode, frame, setsWatch }: { opcode: number; frame: FrameReader; setsWatch: boolean },
  ): Field[] | number {
    const path = frame.string()
    const nodes = client.staleNodes ?? this.#nodes
    const node = nodes.get(path)
    if (opcode === opcodes.sync) return [path]
    if (opcode === opcodes.create)
      return node === undefined ? this.#create(client, path, frame) : codes.exists
    if (setsWatch && (node !== undefined || opcode === opcodes.exists))
      client.watches.add(`${opcode === opcodes.getChildren2 ? 'children' : 'node'} ${path}`)
    if (node === undefined) return codes.missing
    if (opcode === opcodes.exists) return statOf(node)
    if (opcode === opcodes.getData) return [node.data, ...statOf(node)]
    if (opcode === opcodes.getChildren2) {
      const names = childrenOf(nodes, path)
      return [names.length, ...names, ...statOf(node)]
    }
    const data = opcode === opcodes.setData ? Buffer.from(frame.buffer()) : undefined
    if (![anyVersion, node.version].includes(frame.int())) return codes.mismatch
    if (data === undefined && childrenOf(nodes, path).length > 0) return codes.notEmpty
    const changed = data && { ...node, data, version: node.version + 1 }
    this.#change(client.peer.name, path, changed)
    return changed === undefined ? [] : statOf(changed)
  }

  #create({ peer, session }: Client, path: string, frame: FrameReader): Field[] | number {
    const data = Buffer.from(frame.buffer())
    for (let entries = frame.int(); entries > 0; entries--) void [frame.int(), frame.string(), frame.string()]
    const owner = frame.int() === 1 ? (session?.id ?? 0n) : 0n
    const parent = this.#nodes.get(parentOf(path))
    if (parent === undefined) return codes.missing
    if (parent.owner !== 0n) return codes.parentEphemeral
    this.#change(peer.name, path, { data, czxid: this.#zxid + 1n, version: 0, cversion: 0, owner })
    return [path]
  }

  #change(peer: string, path: string, node: Znode | undefined): void {
    const event = node === undefined ? 'deleted' : this.#nodes.has(path) ? 'changed' : 'created'
    this.#zxid++
    if (node === undefined) this.#nodes.delete(path)
    else this.#nodes.set(path, node)
    this.onChange({ peer, path, data: node?.data })
    this.#notify(path, events[event], event === 'deleted' ? ['node', 'children'] : ['node'])
    if (event === 'changed') return
    const parent = this.#nodes.get(parentOf(path)) as Znode
    this.#nodes.set(parentOf(path), { ...parent, cversion: parent.cversion + 1 })
    this.#notify(parentOf(path), events.child, ['children'])
  }

  #notify(path: string, event: number, kinds: readonly string[]): void {
    for (const { peer, watches, staleNodes } of this.#clients) {
      const isWatched = kinds.filter((kind) => watches.delete(`${kind} ${path}`)).length > 0
      if (isWatched && staleNodes === undefined)
        peer.send(encodeFrame([-1, 0n, 0, event, connectedState, path]))
    }
  }

  #expire(session: Session): void {
    clearTimeout(session.expiry)
    this.#sessions.delete(session.id)
    // A server without the majority does not learn of the expiry.
    if (session.client?.staleNodes === undefined) this.#disconnect(session.client)
    this.#removeEphemerals(session)
  }

  #removeEphemerals({ id }: Session): void {
    for (const [path, { owner }] of [...this.#nodes])
      if (owner === id) this.#change('zookeeper', path, undefined)
  }

  #disconnect(client: Client | undefined): void {
    if (client !== undefined && this.#clients.delete(client)) client.peer.close()
  }
}

function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')))
}

function childrenOf(nodes: ReadonlyMap<string, Znode>, path: string): string[] {
  return [...nodes.keys()].flatMap((each) =>
    each !== '/' && parentOf(each) === path ? each.slice(each.lastIndexOf('/') + 1) : [],
  )
}

/** The fields that the client does not read are 0. */
function statOf({ czxid, version, cversion, owner }: Znode): Field[] {
  return [czxid, 0n, 0n, 0n, version, cversion, 0, owner, 0, 0, 0n]
}
