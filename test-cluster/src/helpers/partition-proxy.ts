// A server behind a network partition in one direction or both. As with TCP, no data is lost: it arrives when the partition heals.
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

/** 'refused': connections are closed at once. The other modes are silent. */
export type Partition = 'none' | 'both ways' | 'requests lost' | 'answers lost' | 'refused'

interface Pair {
  readonly client: Socket
  readonly server: Socket
}

export class PartitionProxy {
  /** Sees each piece of a request before it is forwarded. A partition that it sets applies to this piece already. */
  onRequest: ((bytes: Buffer) => void) | undefined
  readonly #pairs = new Set<Pair>()
  #partition: Partition = 'none'
  readonly #listener = createServer({ noDelay: true })

  private constructor() {}

  /** Runs until close(). */
  static async start(serverPort: number): Promise<PartitionProxy> {
    const proxy = new PartitionProxy()
    proxy.#listener.on('connection', (client) => proxy.#accept(client, serverPort))
    await once(proxy.#listener.listen(0, '127.0.0.1'), 'listening')
    return proxy
  }

  get address(): string {
    return `127.0.0.1:${(this.#listener.address() as AddressInfo).port}`
  }

  set(partition: Partition): void {
    this.#partition = partition
    for (const pair of this.#pairs) this.#apply(pair)
  }

  close(): void {
    this.#listener.close()
    this.set('refused')
  }

  #accept(client: Socket, port: number): void {
    const pair = { client, server: connect({ port, host: '127.0.0.1', noDelay: true }) }
    this.#pairs.add(pair)
    for (const [socket, other] of [
      [pair.client, pair.server],
      [pair.server, pair.client],
    ] as const) {
      socket.on('error', () => undefined)
      socket.on('data', (bytes: Buffer) => {
        if (socket === client) this.onRequest?.(bytes)
        if (socket.isPaused()) socket.unshift(bytes)
        else other.write(bytes)
      })
      socket.on('close', () => {
        this.#pairs.delete(pair)
        other.destroy()
      })
    }
    this.#apply(pair)
  }

  #apply({ client, server }: Pair): void {
    const partition = this.#partition
    if (partition === 'refused') client.destroy()
    const isSilent = (lost: Partition) => partition === 'both ways' || partition === lost
    if (isSilent('requests lost')) client.pause()
    else client.resume()
    if (isSilent('answers lost')) server.pause()
    else server.resume()
  }
}
