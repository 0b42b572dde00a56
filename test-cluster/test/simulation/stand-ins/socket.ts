// In place of node:net in the ZooKeeper client: as much of a socket as that client uses.
import { ConnectionEnd } from '../runtime/network.js'

class Socket {
  destroyed = false
  bytesRead = 0
  readonly #end = new ConnectionEnd<Buffer>('zookeeper')
  readonly #chunks: Buffer[] = []
  #wake: () => void = () => undefined

  constructor() {
    this.#end.onClose = () => this.destroy()
    this.#end.onMessage = (chunk) => {
      this.bytesRead += chunk.length
      this.#chunks.push(chunk)
      this.#wake()
    }
  }

  write(bytes: Buffer): void {
    this.#end.send(bytes)
  }

  destroy(): void {
    this.destroyed = true
    this.#end.close()
    this.#wake()
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Buffer> {
    while (!this.destroyed) {
      if (this.#chunks.length === 0) await new Promise<void>((resolve) => (this.#wake = resolve))
      yield* this.#chunks.splice(0)
    }
  }
}

export const connect = (): Socket => new Socket()
