// A proxy in front of a store that injects network faults.
import type { Socket } from 'node:net'
import { TcpProxy } from './tcp-proxy.js'

export interface NetworkFaults {
  /** Called for each connection: after how many bytes it is cut, counting both directions; undefined: never. */
  cutAfterBytes?: () => number | undefined
  /** Connections are accepted, but no data is forwarded. */
  silent?: boolean
  /** Changes what the store sends. */
  onResponse?: (chunk: Buffer) => Buffer
}

export class FaultProxy {
  faults: NetworkFaults = {}
  /** The data sent to the store. */
  toStoreBytes = 0
  #proxy: TcpProxy | undefined

  private constructor() {}

  static async start(storePort: () => number): Promise<FaultProxy> {
    const proxy = new FaultProxy()
    proxy.#proxy = await TcpProxy.start(storePort, (client, store) => proxy.#passOn(client, store))
    return proxy
  }

  get port(): number {
    return this.#proxy?.port ?? 0
  }

  /** Closes all connections. */
  cut(): void {
    this.#proxy?.cut()
  }

  #passOn(client: Socket, store: Socket): void {
    const { silent = false, cutAfterBytes } = this.faults
    if (silent) {
      client.resume()
      return
    }
    let leftBytes = cutAfterBytes?.() ?? Number.POSITIVE_INFINITY
    const passes = (bytes: number) => {
      leftBytes -= bytes
      if (leftBytes <= 0) client.resetAndDestroy()
      return leftBytes > 0
    }
    client.on('data', (chunk: Buffer) => {
      this.toStoreBytes += chunk.length
      if (passes(chunk.length) && !store.write(chunk)) client.pause()
    })
    store.on('data', (chunk: Buffer) => {
      const response = this.faults.onResponse?.(chunk) ?? chunk
      if (passes(chunk.length) && !client.write(response)) store.pause()
    })
    store.on('drain', () => client.resume())
    client.on('drain', () => store.resume())
  }
}
