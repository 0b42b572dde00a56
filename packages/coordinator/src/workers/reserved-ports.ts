// Occupies the ports of the workers while they start. That takes a second or more, in which the system could give a port that was
// chosen for 0 to another socket.
import { once } from 'node:events'
import { type AddressInfo, createServer, type Server } from 'node:net'
import type { ListenOptions } from '../api/common/open-port.js'

export class ReservedPorts implements AsyncDisposable {
  readonly #servers: Server[] = []
  #released: Promise<unknown> | undefined

  /** Chooses the port for 0, so that it outlasts the workers. Rejects with the error of listen(2). */
  async reserve<Address extends ListenOptions>(address: Address | undefined): Promise<Address | undefined> {
    if (address === undefined) return undefined
    const server = createServer((socket) => socket.destroy()).listen({
      host: address.host,
      port: address.port,
    })
    await once(server, 'listening')
    this.#servers.push(server)
    return { ...address, port: (server.address() as AddressInfo).port }
  }

  /** Resolves when the ports are free. Idempotent. */
  async release(): Promise<void> {
    await (this.#released ??= Promise.all(this.#servers.map((server) => once(server.close(), 'close'))))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release()
  }
}
