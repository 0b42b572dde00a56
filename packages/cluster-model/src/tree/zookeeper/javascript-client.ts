// The ZooKeeper client for installations in which the npm package `zookeeper` does not load. It carries one session from server to
// server until the session expires or is closed.
import { randomInt } from 'node:crypto'
import type { HostAndPort } from '@backpack/protocol'
import { sleepUnlessAborted } from '@backpack/system'
import {
  aclOf,
  type ClientEvents,
  type ClientOptions,
  type CreateOptions,
  type ZooKeeperChildren,
  type ZooKeeperClient,
  type ZooKeeperNode,
  type ZooKeeperStat,
  type ZooKeeperResponse,
  responseOf,
} from './client.js'
import { connectionLoss, type Session, ZooKeeperConnection } from './connection.js'
import { type Field, type FrameReader, opcodes } from './wire.js'

const sessionExpired = -112
const ephemeralFlag = 1
const anyVersion = -1
const connectTimeoutMsMin = 1_000
const closeMsMax = 3_000
/** The wait after each server was tried once. It is random, so that the clients of a restarted server do not return together. */
const retryMs = { min: 50, max: 250 }

export class JavaScriptZooKeeperClient implements ZooKeeperClient {
  readonly restoresWatches = false
  readonly #session: Session
  readonly #logins: ClientOptions['logins']
  readonly #closing = new AbortController()
  readonly #running: Promise<void>
  #connection: ZooKeeperConnection | undefined

  /** Starts to connect. */
  constructor({ addresses, timeoutMs, logins }: ClientOptions, events: ClientEvents) {
    this.#logins = logins
    this.#session = { id: 0n, password: Buffer.alloc(16), timeoutMs, lastZxid: 0n }
    this.#running = this.#run(addresses.split(',').map(parseAddress), events)
  }

  get timeoutMs(): number {
    return this.#session.timeoutMs
  }

  get sessionId(): string {
    return this.#session.id.toString(16)
  }

  sync(): Promise<ZooKeeperResponse<void>> {
    return this.#request(opcodes.sync, ['/'], ignoreBody)
  }

  get(path: string): Promise<ZooKeeperResponse<ZooKeeperNode>> {
    return this.#request(opcodes.getData, [path, false], (frame) => ({
      data: frame.buffer(),
      stat: frame.stat(),
    }))
  }

  exists(path: string, { watch = false } = {}): Promise<ZooKeeperResponse<ZooKeeperStat>> {
    return this.#request(opcodes.exists, [path, watch], (frame) => frame.stat())
  }

  children(path: string, { watch = false } = {}): Promise<ZooKeeperResponse<ZooKeeperChildren>> {
    return this.#request(opcodes.getChildren2, [path, watch], (frame) => ({
      names: frame.strings(),
      stat: frame.stat(),
    }))
  }

  create(path: string, data: Buffer, { ephemeral, admits }: CreateOptions): Promise<ZooKeeperResponse<void>> {
    return this.#request(
      opcodes.create,
      [path, data, ...aclFields(admits), ephemeral ? ephemeralFlag : 0],
      ignoreBody,
    )
  }

  setAcl(path: string, admits: readonly string[]): Promise<ZooKeeperResponse<void>> {
    return this.#request(opcodes.setAcl, [path, ...aclFields(admits), anyVersion], ignoreBody)
  }

  set(path: string, data: Buffer, version: number): Promise<ZooKeeperResponse<ZooKeeperStat>> {
    return this.#request(opcodes.setData, [path, data, version], (frame) => frame.stat())
  }

  delete(path: string, version = anyVersion): Promise<ZooKeeperResponse<void>> {
    return this.#request(opcodes.delete, [path, version], ignoreBody)
  }

  async close(): Promise<void> {
    if (!this.#closing.signal.aborted) {
      const confirmed = this.#request(opcodes.closeSession, [], ignoreBody)
      this.#closing.abort()
      const deadline = setTimeout(() => this.#connection?.destroy(), closeMsMax)
      await confirmed
      clearTimeout(deadline)
      this.#connection?.destroy()
    }
    await this.#running
  }

  async #request<Value>(
    opcode: number,
    fields: readonly Field[],
    decode: (frame: FrameReader) => Value,
  ): Promise<ZooKeeperResponse<Value>> {
    if (this.#closing.signal.aborted || this.#connection === undefined) return responseOf(connectionLoss)
    return this.#connection.request(opcode, fields, decode)
  }

  async #run(servers: readonly HostAndPort[], events: ClientEvents): Promise<void> {
    const { signal } = this.#closing
    // A random start spreads the clients over the servers.
    const first = randomInt(servers.length)
    const order = [...servers.slice(first), ...servers.slice(0, first)]
    while (!signal.aborted) {
      for (const server of order) {
        this.#connection = new ZooKeeperConnection({
          server,
          session: this.#session,
          logins: this.#logins,
          // All servers are tried before the session expires.
          connectTimeoutMs: Math.max(connectTimeoutMsMin, this.timeoutMs / servers.length),
          connected: () => events.connected(),
          changed: (event, path) => {
            // The end of the session deletes its ephemeral nodes, which fires its own watches.
            if (!signal.aborted) events.changed(event, path)
          },
        })
        const end = await this.#connection.ended
        if (signal.aborted) return
        if (end === 'expired') return events.ended(sessionExpired)
        if (end === 'lost') events.lost()
      }
      await sleepUnlessAborted(randomInt(retryMs.min, retryMs.max), { signal })
    }
  }
}

function aclFields(admits: CreateOptions['admits']): Field[] {
  const acl = aclOf(admits)
  return [acl.length, ...acl.flatMap(({ perms, scheme, auth }) => [perms, scheme, auth])]
}

function parseAddress(address: string): HostAndPort {
  const colon = address.lastIndexOf(':')
  return { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) }
}

function ignoreBody(): void {}
