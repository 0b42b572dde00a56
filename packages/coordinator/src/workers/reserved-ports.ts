// Occupies the ports that were chosen for 0 while the workers start. That takes a second or more, in which the system could give them
// to other sockets.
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
    const { port } = server.address() as AddressInfo
    // A given port is only checked. If it accepted connections, a probe would take the server for ready.
    if (address.port === 0) this.#servers.push(server)
    else await once(server.close(), 'close')
    return { ...address, port }
  }

  /** Resolves when the ports are free. Idempotent. */
  async release(): Promise<void> {
    await (this.#released ??= Promise.all(this.#servers.map((server) => once(server.close(), 'close'))))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release()
  }
}
