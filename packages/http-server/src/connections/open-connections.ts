// The open connections of a listener, by client. When all slots are taken, it chooses an idle connection to evict.
import type { Socket } from 'node:net'
import { clientOfAddress } from '../fairness/client-of-address.js'
import { FairShares, type ShareLimits } from '../fairness/fair-shares.js'
import { connectionRoom } from './connection-room.js'

/** A connection is evicted only after it was silent for this many sweeps. Others may be about to send their next request. */
const silentSweepsMin = 2
/** If the descriptors set the limit, this part of their room is left to clients that have few connections. */
const spareRoomRatio = 1 / 16
/** Even a listener without room serves a few clients. */
const slotsMin = 4

export interface Connection {
  readonly client: string
  /** The socket that the HTTP server uses. At first it is the accepted socket. */
  socket: Socket
  /** How many bytes had gone through it in both directions at the last sweep. */
  movedBytes: number
  /** The number of consecutive sweeps at which `movedBytes` was unchanged. */
  silentSweeps: number
}

/** The limits of a listener that has descriptors for `room` connections. */
export function fitLimits(wanted: ShareLimits, room: number, elsewhere = 0): ShareLimits {
  const fitting = Math.floor(room * (1 - spareRoomRatio)) - elsewhere
  const max = Math.min(wanted.max, Math.max(slotsMin, fitting))
  const spare = Math.min(wanted.max * wanted.spareRatio, Math.max(0, room - elsewhere - max))
  return { max, spareRatio: spare / max }
}

export class OpenConnections {
  readonly #wanted: ShareLimits
  #limits: ShareLimits
  readonly #shares: FairShares
  readonly #isIdle: (socket: Socket) => boolean
  /** For each client, the connections that have been silent for longest come first. */
  readonly #byClient = new Map<string, Set<Connection>>()

  /** `isIdle` says whether no request is in flight on a connection. */
  constructor(limits: ShareLimits, isIdle: (socket: Socket) => boolean) {
    this.#wanted = this.#limits = limits
    this.#shares = new FairShares(limits)
    this.#isIdle = isIdle
    this.#fit()
  }

  /** The limit in effect. It is below the configured one if descriptors are short. */
  get max(): number {
    return this.#limits.max
  }

  get size(): number {
    return this.#shares.total
  }

  *[Symbol.iterator](): Generator<Connection> {
    for (const connections of this.#byClient.values()) yield* connections
  }

  /**
   * Assigns the connection a slot until it closes. If none is free, an idle connection is evicted. Returns undefined if the client has
   * used up its share and every connection that could be evicted is busy. `onFull` is called first if the limit is reached.
   */
  add(socket: Socket, onFull: () => void): Connection | undefined {
    const client = clientOfAddress(socket.remoteAddress)
    this.#fit()
    if (this.size >= this.max) onFull()
    while (this.size >= this.max && this.#evictIdle(client));
    if (!this.#shares.take(client)) return undefined
    connectionRoom.connections++
    const connection: Connection = { client, socket, movedBytes: 0, silentSweeps: 0 }
    const own = this.#byClient.get(client)
    if (own === undefined) this.#byClient.set(client, new Set([connection]))
    else own.add(connection)
    return connection
  }

  /** May be called more than once. */
  remove(connection: Connection): void {
    const { client } = connection
    const own = this.#byClient.get(client)
    if (own?.delete(connection) !== true) return
    if (own.size === 0) this.#byClient.delete(client)
    this.#shares.give(client)
    connectionRoom.connections--
  }

  /** Finds out which connections are silent. Call it periodically. While there are many free slots, it does nothing. */
  sweep(): void {
    if (2 * this.size < this.#limits.max) return
    for (const own of this.#byClient.values()) {
      for (const connection of [...own]) {
        const movedBytes = bytesThrough(connection.socket)
        if (movedBytes === connection.movedBytes) {
          connection.silentSweeps++
          continue
        }
        connection.movedBytes = movedBytes
        connection.silentSweeps = 0
        own.delete(connection)
        own.add(connection)
      }
    }
  }

  #fit(): void {
    this.#limits = fitLimits(this.#wanted, connectionRoom.size, connectionRoom.connections - this.size)
    this.#shares.resize(this.#limits)
  }

  /** Evicts a connection of the client that has the most. Clients that have fewer than the new connection's client keep theirs. */
  #evictIdle(newcomer: string): boolean {
    let most = this.#byClient.get(newcomer)?.size ?? 0
    let found: Connection | undefined
    for (const own of this.#byClient.values()) {
      if (own.size < most || (found !== undefined && own.size === most)) continue
      const idle = this.#firstIdle(own)
      if (idle === undefined) continue
      found = idle
      most = own.size
    }
    if (found === undefined) return false
    this.remove(found)
    found.socket.destroy()
    return true
  }

  #firstIdle(connections: ReadonlySet<Connection>): Connection | undefined {
    for (const connection of connections) {
      const { socket, movedBytes, silentSweeps } = connection
      // The others were active later.
      if (silentSweeps < silentSweepsMin) return undefined
      if (this.#isIdle(socket) && bytesThrough(socket) === movedBytes) return connection
    }
    return undefined
  }
}

function bytesThrough({ bytesRead, bytesWritten }: Socket): number {
  return bytesRead + bytesWritten
}
